/** Calls use a connection pool, so a lost packet delays only its own request. */
import { expect, test } from '@jest/globals';
import { ms, type RunResult } from '../../sim/index.ts';
import { requestsBetween, runLines, statusesOf, successRate } from '../support/run-design.ts';

function delayedShare(result: RunResult): number {
  const requests = requestsBetween(result);
  const late = requests.filter(({ invokedAt, completedAt }) => (completedAt ?? Infinity) - invokedAt > ms(100));
  return late.length / requests.length;
}

const tiers = (connections: string, link: string): readonly string[] => {
  const call = (from: string, to: string): string =>
    connections !== '' && link.includes(from) && link.includes(to) ? `{ ${to}: { connections: ${connections} } }` : to;
  return [
    `users: { type: clients, rate: 300/s, calls: ${call('users', 'front')} }`,
    `front: { type: load balancer, calls: ${call('front', 'web')} }`,
    `web: { type: server, cores: 4, calls: ${call('web', 'data')} }`,
    'data: { type: kv store }',
  ];
};

test.each(['users -> front', 'web -> front', 'web -> data', 'data -> web'])(
  'packet loss on %s delays only the affected requests, unless the connection is multiplexed',
  (link) => {
    const faults = [`loss: ${link}, probability: 2%, at: 0s`];
    const pooled = delayedShare(runLines({ parts: tiers('', link), faults }));
    expect(pooled).toBeGreaterThan(0.007);
    expect(pooled).toBeLessThan(0.035);
    expect(delayedShare(runLines({ parts: tiers('multiplexed', link), faults }))).toBeGreaterThan(0.3);
  },
);

test('variable network latency does not make a request wait for earlier ones', () => {
  const parts = ['users: { type: clients, rate: 500/s, calls: web }', 'web: { type: server, cores: 8 }'];
  const requests = requestsBetween(runLines({ parts, network: '{ latency: exponential 10ms }' }));
  const mean =
    requests.reduce((sum, { invokedAt, completedAt = NaN }) => sum + completedAt - invokedAt, 0) / requests.length;
  expect(mean / ms(21)).toBeCloseTo(1, 1);
});

test.each([
  'partition: [[users], [front]], at: 2s, for: 1s',
  'partition one way: web -> front, at: 2s, for: 1s',
  'clog: front -> web, at: 2s, for: 1s',
])('requests succeed as soon as %s ends', (fault) => {
  const more = ['connection reset: users -> front, at: 2500ms', 'crash: web, at: 2700ms, for: 50ms'];
  expect(successRate(runLines({ parts: tiers('', ''), faults: [fault, ...more] }), 3.05)).toBe(1);
});

test('replication and logs keep their guarantees under packet loss', () => {
  const parts = [
    'users: { type: clients, rate: 20/s, reads: 50%, keys: 3, until: 3s, calls: data }',
    "data: { type: kv store, replicas: '1, sync' }",
    'buyers: { type: clients, rate: 20/s, until: 3s, calls: orders }',
    'orders: { type: partitioned log }',
    'billing: { type: log processor, source: orders }',
  ];
  const faults = ["loss: '* -> *', probability: 2%, at: 1s, for: 2s"];
  const promises = ['writes: never lost', 'effects: exactly once'];
  expect(statusesOf(runLines({ parts, faults, promises, seconds: 8 }))).toEqual(['held']);
});
