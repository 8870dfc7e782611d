/** Converts the rate schedule of a client group to a rate shape, and counts the requests that it sends. */
import { maths, s, type Micros } from '../../sim/index.ts';
import { diurnal, piecewise, ramp, steps, type RateShape } from '../../models/client/rate-shape.ts';
import { endOf, isShaped, isSpike, type RateCycle, type RateStep } from '../core/rate-schedule.ts';
import { WARM_UP, type UseModels } from './site.ts';

type Point = readonly [at: Micros, rate: number];

/** A constant rate, a line between two points, or a cycle. */
type Curve = number | { readonly kind: 'line'; readonly from: Point; readonly to: Point } | Cycle;
type Cycle = RateCycle & { readonly max: number };

/** A curve that applies from a time until the next piece. */
type Piece = readonly [at: Micros, curve: Curve];

const phaseOf = ({ period, peakAt }: Cycle, t: Micros): number => (2 * maths.PI * ((t - peakAt) % period)) / period;

function rateAt(curve: Curve, t: Micros): number {
  if (typeof curve === 'number') return curve;
  if (curve.kind === 'cycle') return curve.min + ((curve.max - curve.min) * (1 + maths.cos(phaseOf(curve, t)))) / 2;
  const [start, first] = curve.from;
  const [end, last] = curve.to;
  return first + ((last - first) * (t - start)) / (end - start);
}

function piecesOf(schedule: readonly RateStep[]): readonly Piece[] {
  const base: Piece[] = [];
  for (const step of schedule.filter((one) => !isSpike(one))) {
    const [at, rate, change] = step;
    if (change?.kind === 'ramp') {
      const from: Point = [at, rateAt(base.at(-1)?.[1] ?? 0, at)];
      base.push([at, { kind: 'line', from, to: [endOf(step), rate] }], [endOf(step), rate]);
    } else base.push([at, change?.kind === 'cycle' ? { ...change, max: rate } : rate]);
  }
  // Of several entries for one time, a map keeps the last.
  const curves = new Map(base);
  const spikes = new Map<Micros, number | undefined>();
  for (const spike of schedule.filter(isSpike)) spikes.set(spike[0], spike[1]).set(endOf(spike), undefined);
  let curve: Curve = 0;
  let spikeRate: number | undefined = undefined;
  return [...new Set([...curves.keys(), ...spikes.keys()])]
    .toSorted((a, b) => a - b)
    .map((at) => {
      curve = curves.get(at) ?? curve;
      if (spikes.has(at)) spikeRate = spikes.get(at);
      return [at, spikeRate ?? curve];
    });
}

/** Returns the `rate` option of an open-loop workload. */
export function rateOption(schedule: readonly RateStep[], useModels: UseModels): number | RateShape {
  const use = useModels({ diurnal, piecewise, ramp, steps });
  if (!isShaped(schedule)) {
    const [[from, rate]] = schedule as readonly [RateStep];
    return schedule.length === 1 && from <= WARM_UP ? rate : use.steps(schedule as readonly Point[]);
  }
  const shapeOf = (curve: Curve): number | RateShape => {
    if (typeof curve === 'number') return curve;
    if (curve.kind === 'line') return use.ramp([curve.from, curve.to]);
    const { min, max, period, peakAt } = curve;
    return use.diurnal({ mean: (min + max) / 2, swing: (max - min) / (max + min), period, peakAt });
  };
  return use.piecewise(piecesOf(schedule).map(([at, curve]) => [at, shapeOf(curve)]));
}

function integral(curve: Curve, from: Micros, until: Micros): number {
  if (typeof curve === 'number' || curve.kind === 'line') return rateAt(curve, (from + until) / 2) * (until - from);
  const sine = (t: Micros): number => maths.cos(phaseOf(curve, t) - maths.PI / 2);
  const swing = ((sine(until) - sine(from)) * curve.period) / (2 * maths.PI);
  return ((curve.min + curve.max) * (until - from) + (curve.max - curve.min) * swing) / 2;
}

/** Returns a function that gives the expected number of requests between two times. */
export function requestCounter(schedule: readonly RateStep[]): (from: Micros, until: Micros) => number {
  const pieces = piecesOf(schedule);
  return (from, until) =>
    pieces.reduce((sum, [at, curve], i) => {
      const begin = Math.max(at, from);
      const end = Math.min(pieces[i + 1]?.[0] ?? until, until);
      return begin < end ? sum + integral(curve, begin, end) / s(1) : sum;
    }, 0);
}
