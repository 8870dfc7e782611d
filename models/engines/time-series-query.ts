/** Queries on a time series: counter increase, rate and downsampling. All functions expect samples in time order. */
import { checkOptions, numberWithin, wholeNumber, type OptionFields } from '../../sim/index.ts';
import type { Sample } from './time-series-chunk.ts';

/** A time range from `from` (exclusive) to `to` (inclusive), so that adjacent windows share no sample. */
export interface RateWindow {
  readonly from: number;
  readonly to: number;
}

const RATE_WINDOW: OptionFields<RateWindow> = { from: 'a time in milliseconds', to: 'a time in milliseconds' };

/**
 * Returns the increase of a counter within a window, like Prometheus' `increase`, or undefined if the window has fewer
 * than two samples.
 *
 * A drop in value counts as a counter reset to 0. The result is extrapolated to each end of the window if that end is
 * within about one sample interval, and otherwise by half an interval. It is never extrapolated to a point where the
 * counter would be negative.
 */
export function counterIncrease(samples: readonly Sample[], window: RateWindow): number | undefined {
  checkOptions(window, RATE_WINDOW, 'counterIncrease');
  const { from, to } = window;
  numberWithin(to, 'counterIncrease.to', { above: from });
  const within = samples.filter(([time]) => time > from && time <= to);
  const first = within[0];
  const last = within.at(-1);
  if (first === undefined || last === undefined || within.length < 2) return undefined;
  let grown = 0;
  for (const [i, [, value]] of within.entries()) {
    const before = within[i - 1]?.[1] ?? value;
    grown += value < before ? value : value - before;
  }
  const covered = last[0] - first[0];
  const distance = covered / (within.length - 1);
  const extended = (gap: number): number => (gap < distance * 1.1 ? gap : distance / 2);
  const sinceZero = grown > 0 && first[1] >= 0 ? (covered * first[1]) / grown : Infinity;
  return (grown * (covered + Math.min(extended(first[0] - from), sinceZero) + extended(to - last[0]))) / covered;
}

/** Returns the per-second rate of a counter within a window, like Prometheus' `rate`. See `counterIncrease`. */
export function counterRate(samples: readonly Sample[], window: RateWindow): number | undefined {
  const grown = counterIncrease(samples, window);
  return grown === undefined ? undefined : (grown * 1_000) / (window.to - window.from);
}

/** The aggregate of the samples in one downsampling step. */
export interface SampleSummary {
  /** The start time of the step. */
  readonly from: number;
  readonly count: number;
  readonly sum: number;
  readonly min: number;
  readonly max: number;
  /** The newest value in the step, which is useful for counters. */
  readonly last: number;
}

/** Downsamples a series to one summary per non-empty step. Steps start at multiples of `step` milliseconds. */
export function downsample(samples: readonly Sample[], step: number): readonly SampleSummary[] {
  wholeNumber(step, 'downsampled.step');
  const summaries: SampleSummary[] = [];
  for (const [time, value] of samples) {
    const from = time - (time % step);
    const before = summaries.at(-1);
    if (before?.from !== from) summaries.push({ from, count: 1, sum: value, min: value, max: value, last: value });
    else
      summaries[summaries.length - 1] = {
        from,
        count: before.count + 1,
        sum: before.sum + value,
        min: Math.min(before.min, value),
        max: Math.max(before.max, value),
        last: value,
      };
  }
  return summaries;
}
