/**
 * Versioning by version numbers: optimistic concurrency control by compare-and-set (Kung and Robinson, 1981; a
 * `version` column; HTTP's If-Match). A write names the version that it read, and is rejected if that is no longer
 * current. The writer then reads again and retries. No update is lost as long as *one* replica decides. If two replicas
 * each accept a write, they assign the same number, and merging drops one of the writes.
 */
import { ordered, type Order, type Versioning } from './versioning.ts';

/** A value and its version number. */
export interface NumberedCell {
  /** The version number, or 0 if the key was never written. */
  readonly number: number;
  /** The actor that wrote this version. */
  readonly actor: string;
  readonly value: unknown;
}

const NEVER_WRITTEN: NumberedCell = Object.freeze({ number: 0, actor: '', value: null });

/** Creates a versioning policy for optimistic concurrency control, which rejects outdated writes. */
export function versionNumbers(): Versioning<NumberedCell, number> {
  return {
    name: 'version-numbers',
    keepsConcurrent: false,
    empty: NEVER_WRITTEN,
    read: ({ number, value }) => ({ values: number === 0 ? [] : [value], context: number }),
    write: (cell, value, context, { actor }) =>
      context === cell.number ? { number: cell.number + 1, actor, value } : undefined,
    merge: (a, b) => (compare(a, b) === 'before' ? b : a),
    compare,
    textOf: ({ number, actor }) => `${number} ${actor}`,
  };
}

const compare = (a: NumberedCell, b: NumberedCell): Order =>
  a.number === b.number ? ordered(a.actor, b.actor) : ordered(a.number, b.number);
