/** A primary that restarts before a failover is due serves again. */
import { expect, test } from '@jest/globals';
import { runDesign, statuses } from '../support/short-timers.ts';

const outcome = (store, faults) =>
  statuses(
    runDesign(`question: Does the primary resume?
duration: 9s
components:
  users: { type: clients, rate: 20/s, reads: 40%, calls: orders }
  orders: { ${store} }
faults: [${faults}]
checks: [recovery within 2s, writes never lost]`),
  );

const MANUAL = 'type: kv store, replicas: 1, failover: never';
const RESTART = '{ restart: orders.1, at: 2s }';

test.each([
  ['type: sql database, replicas: 1, replication lag: 1s, failover: 30s', RESTART],
  ['type: kv store, replicas: "2, sync", failover: never', '{ crash: orders.1, at: 2s, for: 2s }'],
  ['type: sql database, replicas: "2, semi-sync", failover: 1m', '{ crash: orders, at: 2s, for: 1s }'],
  [`${MANUAL}, regions: [a, b]`, '{ crash: orders.1, at: 2s, for: 2s }'],
  [MANUAL, `{ crash: orders.2, at: 1500ms }, ${RESTART}`],
  [MANUAL, '{ restart: [orders.1, orders.operator], at: 2s }, { restart: [orders.1, orders.operator], at: 4s }'],
])('%s resumes after %s', (store, faults) => {
  expect(outcome(store, faults)).toEqual({ recovery: 'held', writes: 'held' });
});

test.each(['orders.2', 'orders.operator'])('a restart of %s does not replace a primary that stays down', (node) => {
  expect(outcome(MANUAL, `{ crash: orders.1, at: 2s }, { restart: ${node}, at: 3s }`).recovery).toBe('violated');
});
