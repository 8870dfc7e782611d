/** The components that a growing site adds: shards, a CDN, sessions and monitoring. */
import { expect, test } from '@jest/globals';
import { crash, run, s, schedule, type RunResult } from '../../sim/index.ts';
import { machinesOf, parseDesign, scenarioOf } from '../../design/index.ts';

const CLIENTS = 'users: { type: clients, rate: 100/s, reads: 50%, keys: 40, calls: first }';

function ran(parts: readonly string[], more: readonly string[] = [], dead: readonly string[] = []): RunResult {
  const source = [
    'question: x',
    'duration: 5s',
    'components:',
    ...[CLIENTS, ...parts].map((part) => `  ${part}`),
    ...more,
  ];
  const { design, problems } = parseDesign(source.join('\n'), 'growth');
  expect(problems).toEqual([]);
  const faults = schedule(dead.map((node) => crash({ node, at: s(2), for: s(2) })));
  return run(scenarioOf(design), { seed: '1', faults });
}

const total = ({ metrics }: RunResult, name: string): number =>
  metrics.counters.reduce((sum, one) => (one.name === name ? sum + one.value : sum), 0);

test('a sharded store keeps acknowledged writes, and serves the keys of one shard while the other is down', () => {
  const parts = ['first: { type: server, calls: data }', 'data: { type: kv store, shards: 2 }'];
  const promises = ['checks:', '  writes: never lost', '  reads: never stale'];
  const { status, verdicts } = ran(parts, promises);
  expect(status).toBe('held');
  expect(verdicts.map(({ check }) => check)).toEqual(expect.arrayContaining(['writes', 'reads']));
  const during = ran(parts, [], ['data-1']).operations.filter(({ invokedAt }) => invokedAt > s(2) && invokedAt < s(4));
  const keysOf = (ok: boolean): Set<unknown> =>
    new Set(during.flatMap(({ key, outcome }) => ((outcome === 'ok') === ok ? [key] : [])));
  expect(keysOf(true).size).toBeGreaterThan(5);
  expect(keysOf(false).size).toBeGreaterThan(5);
  expect([...keysOf(true)].filter((key) => keysOf(false).has(key))).toEqual([]);
});

test('a CDN fetches a popular key from the origin only once', () => {
  const result = ran([
    'first: { type: cdn, ttl: 1s, calls: site }',
    'site: { type: server, calls: data }',
    'data: { type: kv store }',
  ]);
  expect(result.operations.every(({ outcome }) => outcome === 'ok')).toBe(true);
  expect(total(result, 'hits')).toBeGreaterThan(20);
  const reads = result.operations.filter(({ f }) => f === 'read').length;
  expect(total(result, 'fetches')).toBe(reads - total(result, 'hits') - total(result, 'shared'));
});

test('users with in-memory sessions are logged out when their server fails', () => {
  const loggedOut = (sessions: string): number =>
    total(
      ran(
        ['first: { type: load balancer, calls: web }', `web: { type: server, instances: 2, sessions: ${sessions} }`],
        [],
        ['web.1'],
      ),
      'logged-out',
    );
  expect(loggedOut('in memory')).toBeGreaterThan(5);
  expect(loggedOut('shared')).toBe(0);
});

test('a restarted server has lost all sessions', () => {
  const result = ran(
    ['first: { type: load balancer, calls: web }', 'web: { type: server, sessions: in memory }'],
    [],
    ['web'],
  );
  const asked = new Set(result.operations.flatMap(({ key, invokedAt }) => (invokedAt > s(4) ? [key] : [])));
  expect(total(result, 'logged-out')).toBeGreaterThanOrEqual(asked.size - 1);
});

test('machines in different regions are in different locations, whatever the names of their zones', () => {
  const parts = ['a: { type: server, region: east }', 'b: { type: server, region: west, zones: [x, y], instances: 2 }'];
  const { design } = parseDesign(`question: x\ncomponents:\n  ${CLIENTS}\n  ${parts.join('\n  ')}\n`, 'x');
  expect(machinesOf(design).map(({ zones }) => zones)).toEqual([['east/'], ['west/x', 'west/y']]);
});

test('a call with `for: writes` is not made for reads', () => {
  const { operations, metrics } = ran([
    'first: { type: server, calls: { post: { for: writes } } }',
    'post: { type: server }',
  ]);
  const served = metrics.counters.find(({ scope, name }) => scope === 'post' && name === 'served')?.value;
  expect(served).toBe(operations.filter(({ f }) => f === 'write').length);
});

test('a monitor raises an alert only while the site is down', () => {
  const parts = ['first: { type: server }', 'watch: { type: monitor, probe interval: every 200ms, calls: first }'];
  expect(total(ran(parts), 'alerts')).toBe(0);
  expect(total(ran(parts, [], ['first']), 'alerts')).toBe(1);
});

test('clients cannot call a sharded store directly', () => {
  const source = `question: x\ncomponents:\n  ${CLIENTS}\n  first: { type: kv store, shards: 2 }\n`;
  expect(parseDesign(source, 'x').problems.map(({ path, message }) => `${path}: ${message}`)).toEqual([
    expect.stringMatching(/^components.users.calls.first: .*shards/),
  ]);
});
