/**
 * PN-counter: a counter that supports increments and decrements. It uses one G-counter for each, because a merge would
 * undo a decrease of a single slot (INRIA RR-7506, 2011, specification 7). It cannot enforce a bound: two replicas that
 * each see 1 may both decrement.
 */
import { ConfigError } from '../../sim/index.ts';
import { advanced, joined } from '../versioning/version-vector.ts';
import type { Crdt } from './crdt.ts';
import { slotSum, type CounterChange, type GCounterState } from './g-counter.ts';

export interface PnCounterState {
  readonly added: GCounterState;
  readonly taken: GCounterState;
}

/**
 * Creates a PN-counter, a CRDT counter that supports increments and decrements. Its `apply` throws ConfigError if the
 * change is not an integer.
 */
export const pnCounter = (): Crdt<PnCounterState, CounterChange, number> => ({
  name: 'PN-counter',
  empty: () => ({ added: {}, taken: {} }),
  apply({ added, taken }, { by }, { replica }) {
    if (!Number.isSafeInteger(by)) throw new ConfigError('pnCounter.by', by, 'an integer');
    return by >= 0 ? { added: advanced(added, replica, by), taken } : { added, taken: advanced(taken, replica, -by) };
  },
  merge: (a, b) => ({ added: joined(a.added, b.added), taken: joined(a.taken, b.taken) }),
  value: ({ added, taken }) => slotSum(added) - slotSum(taken),
});
