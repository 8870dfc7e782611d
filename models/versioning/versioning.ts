/**
 * The interface of versioning policies, which decide whether one value of a key supersedes another or the two are
 * concurrent.
 *
 * A *cell* is everything that a replica stores for one key: one value or several concurrent *siblings*, plus the
 * metadata to compare them. A reader gets the values and an opaque *context*, and passes the context to its next write
 * to say which versions it replaces. Cells are immutable plain data: `write` and `merge` return new ones.
 *
 * Every policy obeys these laws: `merge` is commutative, associative and idempotent; `compare` is the corresponding
 * order (a is before b if their merge is b); and a write comes after the cell that it was applied to, and replaces the
 * versions in its context. `keepsConcurrent` says whether concurrent updates are both kept or one is silently lost.
 */

/** The causal order of one version relative to another. */
export type Order = 'equal' | 'before' | 'after' | 'concurrent';

/** The author and time of a write. */
export interface Writer {
  /**
   * The name under which the writer's updates are counted. It identifies a node, or a node during one period of holding
   * a key.
   */
  readonly actor: string;
  /** The writer's wall-clock time in microseconds. */
  readonly at: number;
}

/** The result of a read: the current values and the context for the next write. */
export interface Reading<Context = unknown> {
  /** The siblings' values, in the same order on all replicas. It is empty if the key was never written. */
  readonly values: readonly unknown[];
  readonly context: Context;
}

/** A policy that orders and merges the versions of a value. */
export interface Versioning<Cell = unknown, Context = unknown> {
  readonly name: string;
  /** Whether the policy keeps both of two concurrent updates. */
  readonly keepsConcurrent: boolean;
  /** The cell of a key that was never written. */
  readonly empty: Cell;
  /** A policy that keeps siblings can leave those out that `isKnown` rejects, so that a write does not replace them. */
  read(cell: Cell, isKnown?: (value: unknown) => boolean): Reading<Context>;
  /**
   * Returns the cell after a write by a client that had read `context`, or undefined if the policy rejects the write.
   */
  write(cell: Cell, value: unknown, context: Context, by: Writer): Cell | undefined;
  /** Merges two replicas' cells for the same key. */
  merge(a: Cell, b: Cell): Cell;
  compare(a: Cell, b: Cell): Order;
  /** Returns a short string that uniquely identifies a cell's contents, for hashing. */
  textOf(cell: Cell): string;
}

/** Returns the order of two versions, given whether each covers the other. */
export const orderOf = (firstCovers: boolean, secondCovers: boolean): Order =>
  firstCovers ? (secondCovers ? 'equal' : 'after') : secondCovers ? 'before' : 'concurrent';

/** Returns the order of two numbers or strings. */
export const ordered = (a: number | string, b: number | string): Order =>
  a === b ? 'equal' : a < b ? 'before' : 'after';
