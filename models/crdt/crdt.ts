/**
 * The interface of state-based CRDTs (CvRDTs; Shapiro, Preguiça, Baquero and Zawirski, "Conflict-free replicated data
 * types", SSS 2011). States form a join semilattice, `merge` returns the least upper bound, and an update only moves a
 * state up. Replicas that have merged the same updates are therefore in the same state, regardless of order and
 * duplicates.
 *
 * States are immutable plain data: `apply` and `merge` return new states, which may share structure with their
 * arguments.
 */

/** The replica and time at which an update is made. */
export interface Origin {
  /** The replica's unique name. A replica that has lost updates which others may have received must take a new name. */
  readonly replica: string;
  /** The replica's wall-clock time in microseconds. Only last-write-wins types use it. */
  readonly wall: number;
}

/** A state-based CRDT with state type `S`, change type `C` and value type `V`. */
export interface Crdt<S, C, V> {
  readonly name: string;
  /** Returns the initial state. */
  empty(): S;
  /** Applies a local change and returns the new state, which is at or above `state` in the lattice. */
  apply(state: S, change: C, at: Origin): S;
  /** Merges two states into their least upper bound. */
  merge(a: S, b: S): S;
  /** Returns the value that clients see. */
  value(state: S): V;
}
