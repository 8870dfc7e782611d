import type { StoredEvent } from './stored-event.ts';

/** A reducer that builds a state from events. */
export interface Fold<V> {
  /** Returns the state before the first event. */
  readonly initial: () => V;
  /** Applies an event by changing the state in place. */
  readonly apply: (value: V, event: StoredEvent) => void;
}
