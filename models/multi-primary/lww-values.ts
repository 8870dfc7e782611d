/**
 * Last write wins: a key's whole value is an LWW-register (crdt/lww-register.ts). This includes sets and numbers: a
 * node applies a change to its current value and timestamps the result, so one of two concurrent changes is lost. Many
 * stores use this policy by default. It guarantees only convergence.
 */
import { reject } from '../../sim/index.ts';
import { lwwRegister, type LwwState } from '../crdt/lww-register.ts';
import { applyChange } from '../replication/apply-change.ts';
import type { StoredValue } from '../replication/command.ts';
import type { ConflictPolicy } from './conflict-policy.ts';

/**
 * Creates a last-write-wins conflict policy. It supports every change except compare-and-set, which no single node can
 * decide.
 */
export function lwwValues(): ConflictPolicy<LwwState<StoredValue>> {
  const register = lwwRegister<StoredValue>();
  return {
    ...register,
    name: 'last write wins',
    apply(state, { change }, at) {
      const value = change.f === 'cas' ? undefined : applyChange(state.value, change);
      if (value === undefined) throw reject('unsupported', `last write wins does not support ${change.f}`);
      return register.apply(state, { value }, at);
    },
    value: ({ value }) => ({ value }),
  };
}
