import { describe, expect, test } from '@jest/globals';
import { runWithTraffic } from '../support/run-design.ts';

/** The two instances of `api` take both connections and fall idle. From 6 s on, `late` needs one. */
const design = (store: string, rest = '', call = '{ pool: 1 }') => `duration: 9s
components:
  users: { type: clients, rate: 10/s, until: 2s, calls: api }
  api: { type: server, instances: 2, calls: { db: ${call} } }
  late: { type: clients, rate: [0/s, 5/s from 6s], calls: db }
  db: { type: ${store}, max connections: 2 }
${rest}`;

function lateOutcomes(source: string) {
  const requests = runWithTraffic(source).operations.filter(({ client }) => client.startsWith('late'));
  return [...new Set(requests.map(({ outcome, error }) => error ?? outcome))];
}

describe.each(['postgres', 'kv store', 'postgres, replicas: 1'])('idle connections to a %s', (store) => {
  test.each(['', 'faults: [{ pause: api, at: 3s }]'])('lock out another caller %s', (rest) => {
    expect(lateOutcomes(design(store, rest))).toEqual(['too-many-connections']);
  });

  test('are not kept without a pool', () => {
    expect(lateOutcomes(design(store, '', '{}'))).toEqual(['ok']);
  });

  test.each([
    'faults: [{ crash: api.1, at: 3s }]',
    'faults: [{ crash: db, at: 3s, for: 100ms }]',
    'faults: [{ connection reset: api -> db, at: 3s }]',
    'actions: [{ scale: api, to: 1, at: 3s }]',
  ])('close after %s', (rest) => {
    expect(lateOutcomes(design(store, rest))).toEqual(['ok']);
  });
});

test('a new primary starts without idle connections', () => {
  expect(lateOutcomes(design('postgres, replicas: 1', 'actions: [{ failover: db, at: 3s }]'))).toEqual(['ok']);
});

test('a connection that is held during another call is not reused', () => {
  const rejected = (holding: string) =>
    runWithTraffic(`duration: 4s
components:
  users: { type: clients, rate: 40/s, calls: api }
  api: { type: server, calls: { db: { pool: 20 }, mail: { holding: ${holding} } } }
  mail: { type: server, latency: 200ms }
  db: { type: postgres, max connections: 4 }`).operations.some(({ error }) => error === 'too-many-connections');
  expect([rejected('db'), rejected('none')]).toEqual([true, false]);
});

test('a recorded run has the same digest', () => {
  expect(runWithTraffic(design('postgres'), { record: true }).digest).toBe(runWithTraffic(design('postgres')).digest);
});

test.each([
  [2, 'too-many-connections'],
  [1, 'ok'],
])('two workers that are scaled to %i leave another caller with: %s', (to, outcome) => {
  const source = design('postgres', `  jobs: { type: queue }\nactions: [{ scale: api, to: ${to}, at: 3s }]`)
    .replace('rate: 10/s, until: 2s, calls: api', 'rate: 30/s, until: 2s, reads: 0%, calls: jobs')
    .replace('type: server', 'type: workers, queue: jobs, latency: 40ms');
  expect(lateOutcomes(source)).toEqual([outcome]);
});
