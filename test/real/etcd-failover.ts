/** Measures the failover of a simulated Raft store. */
import { s } from '../../sim/index.ts';
import { requestsBetween, runLines } from '../support/run-design.ts';

export const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];

export const runStore = (type, faults, seed = 'a') =>
  runLines(
    {
      parts: ['users: { type: clients, rate: 30/s, reads: 50%, calls: db }', `db: { type: ${type} }`],
      faults,
      promises: ['writes: never lost'],
      seconds: 7,
    },
    seed,
  );

/** Returns the time from killing the first node, which leads, to the next request that succeeds. */
export const failoverOf = (type, seed) =>
  requestsBetween(runStore(type, ['kill: db.1, at: 2s'], seed), 2).find(({ outcome }) => outcome === 'ok').completedAt -
  s(2);
