/**
 * A subscriber's checkpoint in a global order whose positions can be filled late: the highest position seen, and the
 * gaps below it.
 *
 * It works like Axon's gap-aware tracking token. The subscriber keeps requesting a gap until its event arrives or no
 * transaction can still be open. A subscriber that only remembers the highest position misses events that commit later
 * at a lower position.
 */
import type { Micros } from '../../sim/index.ts';
import type { StoredEvent } from './stored-event.ts';

export interface SubscriptionPosition {
  /** The highest position seen so far, initially 0. */
  position: number;
  /** The lower positions that have no event yet, each with the timestamp of the event that revealed the gap. */
  gaps: Map<number, Micros>;
}

/** Advances the checkpoint past an event. Drops gaps that are more than `maxGapOffset` positions behind. */
export function advancePosition(
  followed: SubscriptionPosition,
  { position, at }: StoredEvent,
  maxGapOffset: number,
): void {
  if (followed.gaps.delete(position) || position <= followed.position) return;
  const earliest = position - maxGapOffset;
  for (let gap = Math.max(followed.position + 1, earliest); gap < position; gap++) followed.gaps.set(gap, at);
  for (const gap of followed.gaps.keys()) if (gap < earliest) followed.gaps.delete(gap);
  followed.position = position;
}

/** Drops the gaps that were revealed before `since`. Their transactions have committed by now or never will. */
export function dropOldGaps({ gaps }: SubscriptionPosition, since: Micros): void {
  for (const [gap, at] of gaps) if (at < since) gaps.delete(gap);
}

/** Returns whether a subscriber has processed the event at a position, or has stopped waiting for it. */
export const hasFollowed = (followed: SubscriptionPosition, position: number): boolean =>
  position <= followed.position && !followed.gaps.has(position);
