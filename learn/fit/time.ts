/**
 * Fits a YAML distribution to durations. Every candidate has the samples' mean, because the mean decides queueing. The
 * first whose quantiles agree with the samples is chosen, and a list of percentiles if none does.
 */
import { maths, type Micros } from '../../sim/index.ts';
import type { FittedTime } from '../base/estimate.ts';
import { ascending, mean, quantile, variance, type Samples } from '../base/statistics.ts';

interface Candidate {
  readonly text: string;
  /** The quantile at a fraction, of which `z` is the standard normal quantile. */
  readonly at: (fraction: number, z: number) => Micros;
}

const Z_99 = 2.3263;
/** The compared quantiles, each with its standard normal quantile. */
const COMPARED = [
  [0.05, -1.6449],
  [0.1, -1.2816],
  [0.25, -0.6745],
  [0.4, -0.2533],
  [0.5, 0],
  [0.6, 0.2533],
  [0.75, 0.6745],
  [0.9, 1.2816],
  [0.95, 1.6449],
  [0.99, Z_99],
  [0.999, 3.0902],
] as const;
/** A quantile may be off by this fraction of itself or of the mean, beyond its sampling error. */
const TOLERANCE = 0.02;
const STANDARD_ERRORS = 2.5;
/** The quantiles of a few samples reject hardly any shape, so an exponential also needs this coefficient of variation. */
const MIN_EXPONENTIAL_SPREAD = 0.7;
/** The percentiles that a list can have, and the largest number of them. */
const PERCENTILES = [0, 1, 2, ...Array.from({ length: 18 }, (_, i) => 5 + 5 * i), 93, 95, 97, 98, 99, 99.5, 99.9, 100];
const MAX_POINTS = 12;

/** Formats a duration with three significant digits. */
function timeText(time: Micros): string {
  const rounded = Math.round(Number(time.toPrecision(3)));
  return rounded >= 1_000_000 ? `${rounded / 1_000_000}s` : `${rounded / 1_000}ms`;
}

function candidates(sorted: Samples, centre: Micros): Candidate[] {
  const found: Candidate[] = [{ text: timeText(centre), at: () => centre }];
  if (centre < 1) return found;
  if (Math.sqrt(variance(sorted)) >= MIN_EXPONENTIAL_SPREAD * centre)
    found.push({ text: `exponential ${timeText(centre)}`, at: (fraction) => -centre * maths.ln(1 - fraction) });
  const half = Math.min(centre, Math.sqrt(3 * variance(sorted)));
  found.push({
    text: `between ${timeText(centre - half)} and ${timeText(centre + half)}`,
    at: (fraction) => centre + half * (2 * fraction - 1),
  });
  const lower = quantile(sorted, 0.25);
  const upper = quantile(sorted, 0.9);
  const sigma = lower > 0 ? maths.ln(upper / lower) / (0.6745 + 1.2816) : 0;
  const median = centre * maths.exp((-sigma * sigma) / 2);
  const at = (_: number, z: number): Micros => median * maths.exp(sigma * z);
  const p50 = timeText(median);
  const p99 = timeText(at(0.99, Z_99));
  if (median >= 10 && p50 !== p99) found.push({ text: `lognormal median ${p50} p99 ${p99}`, at });
  return found;
}

function agrees(candidate: Candidate, sorted: Samples, centre: Micros): boolean {
  return COMPARED.every(([fraction, z]) => {
    const spread = STANDARD_ERRORS * Math.sqrt((fraction * (1 - fraction)) / sorted.length);
    const value = candidate.at(fraction, z);
    const slack = Math.max(1, TOLERANCE * Math.max(value, centre));
    // Beyond the smallest and the largest sample, the samples set no limit.
    const isHighEnough = fraction < spread || value + slack >= quantile(sorted, fraction - spread);
    return isHighEnough && (fraction + spread > 1 || value - slack <= quantile(sorted, fraction + spread));
  });
}

/** Adds the percentile that interpolation misses most, until all are close. */
function choosePercentiles(sorted: Samples, centre: Micros): number[] {
  const valueAt = (percent: number): Micros => quantile(sorted, percent / 100);
  const chosen = [0, 50, 100];
  while (chosen.length < MAX_POINTS) {
    let worst = { miss: TOLERANCE, percent: 0, index: 0 };
    for (const percent of PERCENTILES) {
      const index = chosen.findIndex((one) => one >= percent);
      const from = chosen[index - 1] ?? 0;
      const to = chosen[index] ?? 100;
      if (percent === to || ((100 - percent) / 100) * sorted.length < 1) continue;
      const line = valueAt(from) + ((valueAt(to) - valueAt(from)) * (percent - from)) / (to - from);
      const miss = Math.abs(line - valueAt(percent)) / Math.max(valueAt(percent), centre / 2);
      if (miss > worst.miss) worst = { miss, percent, index };
    }
    if (worst.index === 0) break;
    chosen.splice(worst.index, 0, worst.percent);
  }
  return chosen;
}

function interpolatedMean(percents: readonly number[], values: readonly Micros[]): Micros {
  let sum = 0;
  for (let i = 1; i < values.length; i++)
    sum += ((values[i - 1] ?? 0) + (values[i] ?? 0)) * ((percents[i] ?? 0) - (percents[i - 1] ?? 0));
  return sum / 200;
}

/** Interpolation overstates a long tail. The tail is shortened to keep its own mean, and then all values are scaled. */
function percentilesText(sorted: Float64Array, centre: Micros): string {
  const percents = choosePercentiles(sorted, centre);
  const values = percents.map((percent) => quantile(sorted, percent / 100));
  const from = percents.findLast((percent) => percent <= 99) ?? 0;
  const start = quantile(sorted, from / 100);
  const excesses = values.map((value) => Math.max(0, value - start));
  const factor = mean(sorted.map((time) => Math.max(0, time - start))) / (interpolatedMean(percents, excesses) || 1);
  const shortened = values.map((value) => (value > start ? start + factor * (value - start) : value));
  const scale = centre / interpolatedMean(percents, shortened);
  return `percentiles ${percents.map((percent, i) => `p${percent} ${timeText(scale * (shortened[i] ?? 0))}`).join(' ')}`;
}

/** Returns the half-width of the mean's 95% confidence interval as a fraction, at most 0.9. */
function errorOfMean(samples: Samples, centre: Micros): number {
  const degrees = samples.length - 1;
  if (centre === 0) return 0;
  if (degrees === 0) return 0.9;
  const student = 1.96 + 2.4 / degrees + 8.3 / (degrees * degrees * degrees);
  return Math.min(0.9, (student * Math.sqrt(variance(samples) / samples.length)) / centre);
}

/** Returns the simplest distribution that has the mean and the shape of the samples. Negative samples count as 0. */
export function fitTime(samples: Samples): FittedTime {
  const sorted = ascending(samples).map((one) => Math.max(0, one));
  const centre = mean(sorted);
  const simple = candidates(sorted, centre).find((one) => centre < 1 || agrees(one, sorted, centre));
  return { text: simple?.text ?? percentilesText(sorted, centre), mean: centre, error: errorOfMean(sorted, centre) };
}
