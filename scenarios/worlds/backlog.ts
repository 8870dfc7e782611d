/** Reads the work that still waits when a run ends, so that checks report it as pending instead of lost. */
import type { NodeRef, RunView } from '../../sim/index.ts';
import { eventsOf, hasFollowed } from '../../models/index.ts';
import type { EventStoreState, ReactorState, StoredEvent } from '../../models/index.ts';

/** Returns the events of `store` that the reactor has not finished handling, or undefined if either node is down. */
export function unhandledEvents(
  view: RunView,
  store: NodeRef | string,
  reactor: NodeRef | string,
): readonly StoredEvent[] | undefined {
  const state = view.state<ReactorState>(reactor);
  if (state === undefined) return undefined;
  const { followed, unfinished = [] } = state;
  return eventsOf(view.state<EventStoreState>(store))?.filter(
    ({ id, position }) => !hasFollowed(followed, position) || unfinished.includes(id),
  );
}
