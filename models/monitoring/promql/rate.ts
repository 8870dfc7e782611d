/**
 * The increase of a counter over a time range, given periodic samples and resets to 0 on restart.
 *
 * As in Prometheus, the increase between the first and last sample is extrapolated to the ends of the range if they are
 * close. Otherwise the series is assumed to start or end half an interval beyond its samples, and never to start below
 * 0. Integer counters can therefore give fractional results. Increments between the last scrape and a crash are lost.
 */
import type { Micros } from '../../../sim/index.ts';

export interface Points {
  readonly at: readonly Micros[];
  readonly values: readonly number[];
}

/** A gap of this many average intervals means that the series starts or ends within the range. */
const NEAR = 1.1;

/** Returns the increase over (from, to], or undefined if there are fewer than two samples. */
export function increaseOf({ at, values }: Points, from: Micros, to: Micros): number | undefined {
  const intervals = at.length - 1;
  if (intervals < 1) return undefined;
  const first = at[0] as Micros;
  const last = at[intervals] as Micros;
  const start = values[0] as number;
  const increase = values.reduce((sum, value, i) => sum + sinceLast(value, values[i - 1] ?? value), 0);
  const seen = last - first;
  const usual = seen / intervals;
  const beyond = (distance: number): number => (distance >= usual * NEAR ? usual / 2 : distance);
  const sinceZero = increase > 0 && start >= 0 ? (seen * start) / increase : Infinity;
  return (increase * (seen + Math.min(beyond(first - from), sinceZero) + beyond(to - last))) / seen;
}

/** Returns the increase between two samples, treating a decrease as a counter reset. */
const sinceLast = (value: number, before: number): number => (value < before ? value : value - before);
