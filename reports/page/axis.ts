/** The horizontal axis of the diagram: linear time, or event order. */
import { countAtMost, countBelow } from '../../sim/base/binary-search.ts';
import type { Micros } from '../../sim/base/time.ts';
import type { PageData } from '../html/page-data.ts';

/** A strictly increasing map from times to positions, and its inverse. Positions have no unit. */
export interface Axis {
  position(at: Micros): number;
  time(position: number): Micros;
  /** The long intervals without a step, which the axis compresses. */
  readonly folds: readonly (readonly [from: Micros, to: Micros])[];
}

export const LINEAR: Axis = { position: (at) => at, time: (position) => position, folds: [] };

/** An interval is marked as folded if it is this many times as long as the median interval. */
const FOLD_RATIO = 20;

/**
 * The anchors of this axis are the steps and their causes. The events between two anchors are evenly spaced, and their
 * total width is logarithmic in their number, so that neither idle time nor heartbeats push the steps together.
 */
export function eventAxis({ steps, highlighted, opening, end }: PageData, rowTimes: Float64Array): Axis {
  const stepTimes = steps.map(({ row, at }) => rowTimes[row - 1] ?? at);
  const causeTimes = highlighted.map((row) => rowTimes[row - 1] ?? 0).filter((at) => at > opening[0]);
  const anchors = ascending([...opening, ...stepTimes, ...causeTimes]);
  if (anchors.length < 2) return LINEAR;
  const times = ascending([0, end, ...anchors, ...rowTimes]);
  const intervals = Array.from(anchors.subarray(1), (to, i) => [anchors[i] as Micros, to] as const);
  const gaps = new Float64Array(times.length);
  for (const [from, to] of intervals) {
    const first = countBelow(times, from);
    const count = countBelow(times, to) - first;
    const width = (stepTimes.includes(to) ? 2 : 1) + Math.log10(count);
    gaps.fill(width / count, first + 1, first + 1 + count);
  }
  // The events before the first anchor and after the last get the mean gap.
  const inner = gaps.filter((gap) => gap > 0);
  const mean = inner.reduce((sum, gap) => sum + gap) / inner.length;
  let total = 0;
  const positions = gaps.map((gap) => (total += gap || mean));
  const lengths = intervals.map(([from, to]) => to - from).sort((a, b) => a - b);
  const median = lengths[(lengths.length - 1) >> 1] as Micros;
  return {
    position: (at) => interpolate(times, positions, at),
    time: (position) => interpolate(positions, times, position),
    folds: intervals.filter(([from, to]) => to - from > median * FOLD_RATIO),
  };
}

const ascending = (values: readonly number[]): Float64Array =>
  new Float64Array(values).sort().filter((value, i, all) => value !== all[i - 1]);

/** Evaluates the polyline through the points at `x`. Beyond its ends, it continues with its mean slope. */
function interpolate(xs: Float64Array, ys: Float64Array, x: number): number {
  const next = countAtMost(xs, x);
  const isInside = next > 0 && next < xs.length;
  const low = isInside ? next - 1 : 0;
  const high = isInside ? next : xs.length - 1;
  const share = (x - (xs[low] as number)) / ((xs[high] as number) - (xs[low] as number));
  return (ys[low] as number) * (1 - share) + (ys[high] as number) * share;
}
