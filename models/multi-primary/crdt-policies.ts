/** Conflict policies based on CRDTs: a key holds a set or a counter that merges concurrent changes. */
import { reject } from '../../sim/index.ts';
import { orSet, type OrSetState } from '../crdt/or-set.ts';
import { pnCounter, type PnCounterState } from '../crdt/pn-counter.ts';
import type { ConflictPolicy } from './conflict-policy.ts';

/**
 * Creates a conflict policy that stores a CRDT set, in which an addition wins over a concurrent removal
 * (crdt/or-set.ts). It supports `add` and `remove`.
 */
export function mergedSet(): ConflictPolicy<OrSetState<string | number>> {
  const set = orSet<string | number>();
  return {
    ...set,
    name: 'merged set',
    apply(state, { change }, at) {
      if (change.f !== 'add' && change.f !== 'remove')
        throw reject('unsupported', `a merged set does not support ${change.f}`);
      return set.apply(state, change, at);
    },
    value: (state) => ({ value: set.value(state) }),
  };
}

/**
 * Creates a conflict policy that stores a CRDT counter, which sums the increments of all nodes (crdt/pn-counter.ts). It
 * supports `increment`.
 */
export function mergedCounter(): ConflictPolicy<PnCounterState> {
  const counter = pnCounter();
  return {
    ...counter,
    name: 'merged counter',
    apply(state, { change }, at) {
      if (change.f !== 'increment') throw reject('unsupported', `a merged counter does not support ${change.f}`);
      return counter.apply(state, change, at);
    },
    value: (state) => ({ value: counter.value(state) }),
  };
}
