/** The part of a run in which clients offered load. Rates are measured over it, so that idle time at the start and the end does not dilute them. */
import type { Micros } from '../base/time.ts';
import { latencyStart } from './latency-start.ts';

type Request = Parameters<typeof latencyStart>[0] & { readonly completedAt: Micros };

/** Evenly spaced requests that were due but never sent. */
interface Unsent {
  readonly first: Micros;
  readonly every: Micros;
  readonly count: number;
}

/**
 * Returns the interval from the first intended start to one mean gap after the last, so that n requests have n gaps.
 */
export function loadedInterval(
  operations: readonly Request[],
  unsent: readonly Unsent[],
  end: Micros,
): { readonly fromUs: Micros; readonly toUs: Micros } {
  const starts = [
    ...operations.map(latencyStart),
    ...unsent.map(({ first, every, count }) => first + every * (count - 1)),
  ];
  const fromUs = Math.max(
    0,
    starts.reduce((first, at) => Math.min(first, at), end),
  );
  const last = starts.reduce((latest, at) => Math.max(latest, at), 0);
  const gaps = unsent.reduce((sum, { count }) => sum + count, operations.length - 1);
  // Requests that all start at one instant are a load until the last one completes.
  const toUs =
    last > fromUs
      ? last + Math.round((last - fromUs) / gaps)
      : operations.reduce((latest, { completedAt }) => Math.max(latest, completedAt), 0);
  return { fromUs, toUs: Math.min(end, toUs) };
}
