/**
 * G-counter: a grow-only counter. Each replica increments its own slot. Merging takes the maximum of each slot, and the
 * value is the sum of the slots (Shapiro et al., "A comprehensive study of convergent and commutative replicated data
 * types", INRIA RR-7506, 2011, specification 6).
 */
import { ConfigError } from '../../sim/index.ts';
import { advanced, joined, type VersionVector } from '../versioning/version-vector.ts';
import type { Crdt } from './crdt.ts';

/** The count of each replica. It is a version vector whose entries may grow by more than one per update. */
export type GCounterState = VersionVector;

/** An update to a counter. */
export interface CounterChange {
  /** The integer to add. For a G-counter it must not be negative. */
  readonly by: number;
}

export const slotSum = (slots: GCounterState): number => Object.values(slots).reduce((sum, slot) => sum + slot, 0);

/**
 * Creates a G-counter, a CRDT counter that can only grow. Its `apply` throws ConfigError if the increment is negative
 * or not an integer.
 */
export const gCounter = (): Crdt<GCounterState, CounterChange, number> => ({
  name: 'G-counter',
  empty: () => ({}),
  apply(state, { by }, { replica }) {
    if (!Number.isSafeInteger(by) || by < 0) throw new ConfigError('gCounter.by', by, 'a non-negative integer');
    return advanced(state, replica, by);
  },
  merge: joined,
  value: slotSum,
});
