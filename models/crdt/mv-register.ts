/**
 * MV-register: a multi-value register that keeps the values of concurrent writes ("siblings") until a write that has
 * seen them replaces them.
 *
 * Each write carries a context: the version vector that its client read. Plain version vectors would treat two clients
 * that write through one replica with the same context as sequential, and lose the first write. This type therefore
 * uses dotted version vectors (versioning/dotted-version-vectors.ts), whose merge is its join.
 */
import { dottedVersionVectors, type DottedCell } from '../versioning/dotted-version-vectors.ts';
import type { VersionVector } from '../versioning/version-vector.ts';
import type { Crdt } from './crdt.ts';

/** A write to a multi-value register. */
export interface MvChange<T> {
  readonly value: T;
  /**
   * The context that the writer read. The write replaces the siblings that it covers. It may be ahead of the receiving
   * replica.
   */
  readonly context: VersionVector;
}

/** The values of the siblings, and the context that a client sends with its next write. */
export interface Siblings<T> {
  readonly values: readonly T[];
  readonly context: VersionVector;
}

/** Creates a multi-value register, a CRDT that keeps the values of concurrent writes as siblings. */
export function mvRegister<T>(): Crdt<DottedCell, MvChange<T>, Siblings<T>> {
  const { empty, write, merge, read } = dottedVersionVectors();
  return {
    name: 'MV-register',
    empty: () => empty,
    apply: (state, { value, context }, { replica, wall }) =>
      write(state, value, context, { actor: replica, at: wall }) ?? state,
    merge,
    value: (state) => read(state) as Siblings<T>,
  };
}
