/** A view together with its position in the log. A projection has one, and a second one during a rebuild. */
import { copyOf, type Micros } from '../../sim/index.ts';
import type { Fold } from './fold.ts';
import { advancePosition, hasFollowed, type SubscriptionPosition } from './subscription-position.ts';
import type { StoredEvent } from './stored-event.ts';

export interface TrackedView<V> {
  view: V;
  followed: SubscriptionPosition;
  /** Whether the view uses the `revised` rules. */
  isRevised?: true;
}

/** The view that is being rebuilt to replace the current one. */
export interface Rebuilt<V> extends TrackedView<V> {
  /** The time at which the rebuild started, on the node's wall clock. */
  readonly since: Micros;
}

export const fresh = <V>({ initial }: Fold<V>): TrackedView<V> => ({
  view: initial(),
  followed: { position: 0, gaps: new Map() },
});

/** Applies each event exactly once, even if it was fetched twice. */
export function applyEvents<V>(
  course: TrackedView<V>,
  events: readonly StoredEvent[],
  { apply }: Fold<V>,
  maxGapOffset: number,
): void {
  for (const event of events) {
    if (hasFollowed(course.followed, event.position)) continue;
    // Pass a copy, because a view may keep parts of an event and modify them later.
    apply(course.view, copyOf(event));
    advancePosition(course.followed, event, maxGapOffset);
  }
}

/**
 * Returns whether the first view has every event that the second has, so that switching to it keeps reads monotonic.
 */
export const hasCaughtUp = (
  { followed: { position, gaps } }: TrackedView<unknown>,
  { followed: other }: TrackedView<unknown>,
): boolean =>
  position >= other.position && [...gaps.keys()].every((gap) => gap > other.position || other.gaps.has(gap));
