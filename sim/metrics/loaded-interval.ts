/** The part of a run in which clients offered load. Rates are measured over it, so that idle time at the start and the end does not dilute them. */
import type { Micros } from '../base/time.ts';
import { latencyStart } from './latency-start.ts';

type Request = Parameters<typeof latencyStart>[0] & { readonly completedAt: Micros; readonly afterLoad?: true };

/** Evenly spaced requests that were due but never sent. */
interface Unsent {
  readonly first: Micros;
  readonly every: Micros;
  readonly count: number;
}

/** The number of requests, the first and last time at which one was due, and the last completion. */
export interface RequestSpan {
  readonly count: number;
  readonly firstStart: Micros;
  readonly lastStart: Micros;
  readonly lastEnd: Micros;
}

interface Interval {
  readonly fromUs: Micros;
  readonly toUs: Micros;
}

/**
 * Returns the interval from the first intended start to one mean gap after the last, so that n requests have n gaps.
 * Requests after the load count only if there are no others.
 */
export function loadedInterval(requests: readonly Request[], unsent: readonly Unsent[], end: Micros): Interval {
  const load = requests.filter(({ afterLoad }) => afterLoad !== true);
  const operations = load.length > 0 ? load : requests;
  const span = {
    count: operations.length,
    firstStart: operations.reduce((first, one) => Math.min(first, latencyStart(one)), end),
    lastStart: operations.reduce((last, one) => Math.max(last, latencyStart(one)), 0),
    lastEnd: operations.reduce((last, { completedAt }) => Math.max(last, completedAt), 0),
  };
  return loadedIntervalOf([span], unsent, end);
}

/** Like `loadedInterval`, for requests that have been reduced to spans. */
export function loadedIntervalOf(spans: readonly RequestSpan[], unsent: readonly Unsent[], end: Micros): Interval {
  const lastUnsent = unsent.map(({ first, every, count }) => first + every * (count - 1));
  const earliest = [...spans.map(({ firstStart }) => firstStart), ...lastUnsent].reduce((a, b) => Math.min(a, b), end);
  const last = [...spans.map(({ lastStart }) => lastStart), ...lastUnsent].reduce((a, b) => Math.max(a, b), 0);
  const fromUs = Math.max(0, earliest);
  const gaps = [...spans, ...unsent].reduce((sum, { count }) => sum + count, -1);
  // Requests that all start at one instant are a load until the last one completes.
  const toUs =
    last > fromUs
      ? last + Math.round((last - fromUs) / gaps)
      : spans.reduce((latest, { lastEnd }) => Math.max(latest, lastEnd), 0);
  return { fromUs, toUs: Math.min(end, toUs) };
}
