/** Measures slowness that is correlated in time, as from a checkpoint, garbage collection or a noisy neighbour. */
import { sumOf } from '../base/collections.ts';
import { mean, variance } from '../base/statistics.ts';
import { byEndpoint, type Visits } from './visits.ts';

/** Each visit is compared with this many earlier ones, to find both short and long spells. */
const NEIGHBOURS = [2, 16];
const MIN_Z = 3;
/** Times count up to this multiple of their mean, so that no single visit decides. */
const OUTLIER = 5;
/** The number of batches, and Student's t for their 95% confidence interval. */
const BATCHES = { count: 10, student: 2.26 };
/** The number of consecutive visits whose mean is the current speed. */
const LOCAL = 20;

/** Returns each time as a multiple of its endpoint's mean. */
export function relative(visits: Visits, times: Float64Array): Float64Array {
  const means = byEndpoint(visits, times).map(mean);
  return times.map((time, i) => (Math.max(0, time) + 1) / (Math.max(0, means[visits.endpoint[i] as number] ?? 0) + 1));
}

/** Returns whether slow visits follow each other more often than chance explains. */
export function isCorrelated(visits: Visits, times: Float64Array): boolean {
  const capped = relative(visits, times).map((one) => Math.min(OUTLIER, one));
  const centre = mean(capped);
  const deviations = capped.map((one) => one - centre);
  return NEIGHBOURS.some((count) => {
    let sum = 0;
    let recent = 0;
    for (const [i, deviation] of deviations.entries()) {
      sum += deviation * recent;
      recent += deviation - (deviations[i - count] ?? 0);
    }
    return sum > MIN_Z * (variance(deviations) + 1e-6) * Math.sqrt(count * times.length);
  });
}

const batchesOf = (values: Float64Array, size: number): Float64Array[] =>
  Array.from({ length: Math.floor(values.length / size) }, (_, i) => values.subarray(i * size, (i + 1) * size));

/**
 * Returns the fraction by which spells make the mean work uncertain. A recording has far fewer spells than visits, so the
 * error comes from batch means. A saturated service also finishes fewer jobs during a spell, which moves its mean work
 * from the arithmetic to the harmonic mean over time.
 */
export function spellError(visits: Visits, work: Float64Array): number {
  if (work.length < 2 * LOCAL || !isCorrelated(visits, work)) return 0;
  const { arrive } = visits;
  const values = relative(visits, work);
  const order = [...arrive.keys()].sort((a, b) => (arrive[a] as number) - (arrive[b] as number));
  const series = Float64Array.from(order, (i) => values[i] as number);
  const means = batchesOf(series, Math.floor(series.length / BATCHES.count)).map(mean);
  const local = batchesOf(series, LOCAL);
  // The second factor removes the bias that sampling noise gives a reciprocal.
  const speed = sumOf(local, (one) => (1 / mean(one)) * (1 - variance(one) / LOCAL / (mean(one) * mean(one))));
  return Math.max(BATCHES.student * Math.sqrt(variance(means) / means.length), 1 - local.length / speed);
}
