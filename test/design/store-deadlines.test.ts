/** A store does not start work that its caller will have given up on. */
import { expect, test } from '@jest/globals';
import { runLines, successRate } from '../support/run-design.ts';

test.each([
  'kv store',
  'kv store, engine: lsm',
  'kv store, replicas: 1',
  'kv store, replicas: 1, read from: replicas, apply time: 0ms',
  'sql database',
  "sql database, replicas: '1, sync'",
])('an overloaded %s keeps its goodput with deadline propagation @slow', (store) => {
  const reads = store.includes('read from') ? 100 : 70;
  const runWith = (propagation: string) =>
    runLines({
      parts: [
        `users: { type: clients, rate: 80/s, reads: ${reads}%, calls: { api: { timeout: 1s } } }`,
        `api: { type: server, calls: { db: { timeout: 200ms, deadline propagation: ${propagation} } } }`,
        `db: { type: ${store}, cores: 1, service time: 25ms }`,
      ],
      promises: reads === 100 ? [] : ['writes: never lost', 'reads: never stale'],
    });
  const result = runWith('yes');
  // The store can serve half of the load.
  expect(successRate(result, 2)).toBeGreaterThan(0.3);
  expect(result.status).toBe('held');
  if (reads < 100) expect(successRate(runWith('no'), 2)).toBeLessThan(0.05);
});
