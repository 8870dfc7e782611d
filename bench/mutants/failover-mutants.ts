/** Mutants of failover by an operator. */
import type { Mutant } from './mutant.ts';

const OPERATOR = 'models/replication/failover-operator.ts';
const SHIPPING = 'models/replication/log-shipping.ts';
const FRESHEST = { scenario: 'failover-semi-sync' } as const;
const INHERITS = 'a new primary has every acknowledged entry';

export const FAILOVER_MUTANTS: readonly Mutant[] = [
  {
    ...FRESHEST,
    name: 'semi-sync-off-by-one',
    bug: 'A primary acknowledges a write that is on one disk only, even its own.',
    file: SHIPPING,
    find: `reachedBy(Math.min(2, `,
    replace: `reachedBy(Math.min(1, `,
    property: INHERITS,
    profile: 'partitions',
  },
  {
    ...FRESHEST,
    name: 'fences-one-node-too-few',
    bug: 'The operator promotes a replica with one response too few.',
    file: OPERATOR,
    find: 'fenced.length < needed',
    replace: 'fenced.length + 1 < needed',
    property: INHERITS,
    profile: 'partitions',
  },
  {
    ...FRESHEST,
    name: 'stalest-promoted',
    bug: 'The operator takes the shorter log for the fresher one.',
    file: OPERATOR,
    find: 'one.last.index > best.last.index',
    replace: 'one.last.index < best.last.index',
    property: INHERITS,
    profile: 'crashes',
  },
  {
    ...FRESHEST,
    name: 'older-term-promoted',
    bug: 'The operator takes a log that ends in an earlier term for the fresher one.',
    file: OPERATOR,
    find: 'one.last.term > best.last.term ||',
    replace: 'one.last.term < best.last.term ||',
    property: INHERITS,
    profile: 'crashes',
  },
];
