/** Tells a backlog that keeps growing from one that fluctuates, has settled at a higher level, or is draining. */
import { sum } from '../../base/collections.ts';
import { s, type Micros } from '../../base/time.ts';

/** The size of a backlog at one instant. */
export interface BacklogSample {
  readonly at: Micros;
  readonly size: number;
}

/** A smaller rise is the ordinary queueing of a busy system. */
const LEAST_RISE = 5;
/** The rise must exceed this many standard deviations of a random walk with the same steps. */
const SIGNIFICANCE = 2.5;
/** The rise of a trend must exceed this many standard deviations of the samples around it. */
const TREND_SIGNIFICANCE = 5;
const LEAST_SAMPLES = 5;

/**
 * Returns the growth per second of a backlog that still grows at the last sample, or undefined. The samples are evenly spaced and cover
 * the load. It tests the second half and the last quarter, so warm-up does not count and a late overload does.
 */
export function backlogGrowth(samples: readonly BacklogSample[]): number | undefined {
  const last = (share: number): readonly BacklogSample[] => samples.slice(Math.floor(samples.length * (1 - share)));
  return trendIn(last(3 / 4)) ?? growthIn(last(1 / 2)) ?? growthIn(last(1 / 4));
}

function growthIn(samples: readonly BacklogSample[]): number | undefined {
  if (samples.length < LEAST_SAMPLES) return undefined;
  const first = samples[0] as BacklogSample;
  const last = samples.at(-1) as BacklogSample;
  const rise = last.size - first.size;
  const steps = samples.slice(1).map(({ size }, i) => size - (samples[i] as BacklogSample).size);
  const variance = sum(steps.map((step) => square(step - rise / steps.length))) / (steps.length - 1);
  const isSignificant = rise >= LEAST_RISE && rise > SIGNIFICANCE * Math.sqrt(variance * steps.length);
  const isNearPeak = samples.every(({ size }) => size <= last.size + 2 * Math.sqrt(variance));
  return isSignificant && isNearPeak ? (rise * s(1)) / (last.at - first.at) : undefined;
}

/** A consumer that works in batches leaves a sawtooth, whose large steps hide its rise. A line through the samples shows it. */
function trendIn(samples: readonly BacklogSample[]): number | undefined {
  if (samples.length < 2 * LEAST_SAMPLES) return undefined;
  const { slope, residuals } = fittedLine(samples);
  const rise = slope * ((samples.at(-1) as BacklogSample).at - (samples[0] as BacklogSample).at);
  const deviation = Math.sqrt(mean(residuals.map(square)));
  const isSignificant = rise >= 2 * LEAST_RISE && rise > TREND_SIGNIFICANCE * deviation;
  const continues = fittedLine(samples.slice(samples.length >> 1)).slope > slope / 2;
  return isSignificant && continues && (residuals.at(-1) as number) > -2 * deviation ? slope * s(1) : undefined;
}

const square = (value: number): number => value * value;
const mean = (values: readonly number[]): number => sum(values) / values.length;

/** Fits a line by least squares. */
function fittedLine(samples: readonly BacklogSample[]): {
  readonly slope: number;
  readonly residuals: readonly number[];
} {
  const meanAt = mean(samples.map(({ at }) => at));
  const meanSize = mean(samples.map(({ size }) => size));
  const covariance = mean(samples.map(({ at, size }) => (at - meanAt) * (size - meanSize)));
  const slope = covariance / mean(samples.map(({ at }) => square(at - meanAt)));
  return { slope, residuals: samples.map(({ at, size }) => size - meanSize - slope * (at - meanAt)) };
}

export const perSecondText = (rate: number): string => `${Number(rate.toPrecision(rate < 10 ? 2 : 3))}/s`;

export const overloadText = (arrived: number, served: number, advice = 'add capacity, or lower the load'): string =>
  `${perSecondText(arrived)} arrive and ${perSecondText(served)} are served; ${advice}`;
