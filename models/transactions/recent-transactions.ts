/**
 * Tracks recently finished transactions for invariant checks. It keeps the last few, and all from the current instant,
 * so that a check sees every one.
 */

export interface RecentTransaction {
  readonly id: string;
  /** The time at which the transaction ended, on the node's monotonic clock. */
  readonly at: number;
}

const FEW = 2;

export function recordRecent(lately: RecentTransaction[], id: string, at: number): void {
  lately.push({ id, at });
  while (lately.length > FEW && lately[0]?.at !== at) lately.shift();
}
