/**
 * Deduplicates operations by idempotency key instead of session and sequence number, so a client can retry several
 * concurrent operations. The keys are part of the replicated state, so every server evicts the oldest key at the same
 * log entry.
 */
import { evictOldest } from '../base/evict-oldest.ts';

/** Maps each idempotency key to whether its operation changed anything, oldest first. */
export type IdempotencyKeys = Map<string, boolean>;

/** The number of idempotency keys retained. This is enough because retries arrive within seconds. */
const MOST = 10_000;

/** Runs `act` and records its result, unless the idempotency key `name` has been seen before. */
export function doOnce(operations: IdempotencyKeys, name: string, act: () => boolean): void {
  if (operations.has(name)) return;
  operations.set(name, act());
  evictOldest(operations, MOST);
}
