/** Writes a fitted distribution with as few percentiles and digits as keep it the same for a simulation. */
import type { DistributionSpec, Micros } from '../../sim/index.ts';
import { distribution } from '../../design/core/value-types.ts';
import type { FittedTime } from '../base/estimate.ts';
import { timeText } from './values.ts';

type Point = readonly [fraction: number, time: Micros];
type Points = readonly Point[];

/** Queues amplify an error in the mean, so its limit is the tightest. */
const TOLERANCE = { mean: 0.005, meanSquare: 0.03, reported: 0.01, other: 0.1 };
const REPORTED = [0.5, 0.95, 0.99];

function quantileOf(points: Points, fraction: number): Micros {
  const next = points.findIndex(([at], i) => i > 0 && at >= fraction);
  const [from, low] = points[next - 1] as Point;
  const [to, high] = points[next] as Point;
  return low + ((high - low) * (fraction - from)) / (to - from);
}

function momentsOf(points: Points): readonly [mean: number, meanSquare: number] {
  let mean = 0;
  let meanSquare = 0;
  for (const [i, [to, high]] of points.slice(1).entries()) {
    const [from, low] = points[i] as Point;
    mean += ((to - from) * (low + high)) / 2;
    meanSquare += ((to - from) * (low * low + low * high + high * high)) / 3;
  }
  return [mean, meanSquare];
}

/** Returns the largest difference as a multiple of its tolerance. Times below the mean are compared with the mean. */
function distance(original: Points, points: Points): number {
  if (points.some(([, time], i) => time < (points[i - 1]?.[1] ?? 0))) return Infinity;
  const [mean, meanSquare] = momentsOf(original);
  const own = momentsOf(points);
  const missAt = (fraction: number, least: Micros): number => {
    const time = quantileOf(original, fraction);
    return Math.abs(quantileOf(points, fraction) - time) / Math.max(time, least);
  };
  return Math.max(
    Math.abs(own[0] / mean - 1) / TOLERANCE.mean,
    Math.abs(own[1] / meanSquare - 1) / TOLERANCE.meanSquare,
    ...REPORTED.map((fraction) => missAt(fraction, 1) / TOLERANCE.reported),
    ...original.map(([fraction]) => missAt(fraction, mean) / TOLERANCE.other),
  );
}

const withoutOnePoint = (points: Points): readonly Points[] =>
  points.slice(1, -1).map((_, i) => points.toSpliced(i + 1, 1));

const withOneRounded = (points: Points): readonly Points[] =>
  points.flatMap(([fraction, time], i) => {
    const rounded = Number(time.toPrecision(2));
    return rounded === time ? [] : [points.with(i, [fraction, rounded])];
  });

/** Makes the least harmful change until none is within the tolerances. Rounding can allow a further point to go. */
function simplified(original: Points): Points {
  const closest = (candidates: readonly Points[]): Points | undefined =>
    candidates
      .map((points) => ({ points, miss: distance(original, points) }))
      .filter(({ miss }) => miss <= 1)
      .toSorted((a, b) => a.miss - b.miss)[0]?.points;
  for (let points = original; ;) {
    const next = closest(withoutOnePoint(points)) ?? closest(withOneRounded(points));
    if (next === undefined) return points;
    points = next;
  }
}

/** Shortens a list of percentiles. Other distributions are short already. */
export function shortDistribution(text: string): string {
  const spec = distribution.parse(text) as DistributionSpec | undefined;
  if (spec?.kind !== 'empirical') return text;
  const points = simplified(spec.points.map(([fraction, time]): Point => [fraction, Number(time)]));
  const texts = points.map(([fraction, time]) => `p${Number((100 * fraction).toPrecision(12))} ${timeText(time, 12)}`);
  return `percentiles ${texts.join(' ')}`;
}

/** An error below half a percent is left out. */
export function fittedText({ text, error }: FittedTime): string {
  const percent = Math.round(100 * error);
  return `${shortDistribution(text)}${percent === 0 ? '' : ` ±${percent}%`}`;
}
