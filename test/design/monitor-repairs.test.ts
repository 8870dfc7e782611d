/** A monitor shortens the repair of exactly those failures that make its probes fail in a simulation. */
import { expect, test } from '@jest/globals';
import { machinesOf, scenarioOf } from '../../design/index.ts';
import { kill, run, schedule } from '../../sim/index.ts';
import { counterOf, designOf } from '../support/short-timers.ts';

const MONITOR = 'watch: { type: monitor, probe interval: every 100ms, repair time: within 6m, calls: a }';
const failing = (part: string): string => part.replace(/ }$/, ', mtbf: every 99h }');
const designWith = (parts: readonly string[], monitors = [MONITOR], seconds = 4) =>
  designOf({ parts: ['users: { type: clients, rate: 1/s, calls: a }', ...monitors, ...parts.map(failing)], seconds });

/** Returns the components with an availability above 99.5% that can still fail. */
const repairedSooner = (parts: readonly string[], monitors?: string[]): readonly string[] =>
  machinesOf(designWith(parts, monitors)).flatMap(({ part, up }) => (up > 0.995 && up < 1 ? [part] : []));

/** The components whose first node, when down, makes probes fail in the fourth second. */
function detectedInSimulation(parts: readonly string[]): readonly string[] {
  const failures = (node: string, seconds: number): number => {
    const faults = schedule([kill({ node, at: '1s' })]);
    return counterOf(
      run(scenarioOf(designWith(parts, [MONITOR], seconds)), { seed: '1', faults }),
      'watch',
      'failures',
    );
  };
  return machinesOf(designWith(parts)).flatMap(({ part, nodes: [node = ''] }) =>
    part !== 'watch' && failures(node, 4) > failures(node, 3) ? [part] : [],
  );
}

const server = (name: string, fields = ''): string => `${name}: { type: server${fields === '' ? '' : `, ${fields}`} }`;

test.each<[string, string[], string[]]>([
  ['an unrelated server', [server('a'), server('b')], ['a']],
  [
    'a chain of required calls',
    [server('a', 'calls: b'), server('b', 'calls: c'), 'c: { type: sql database }'],
    ['a', 'b', 'c'],
  ],
  ['an optional call', [server('a', 'calls: { b: { optional: yes } }'), server('b', 'calls: c'), server('c')], ['a']],
  ['a call for writes', [server('a', 'calls: { b: { for: writes } }'), server('b')], ['a']],
  [
    'a queue',
    [server('a', 'calls: q'), 'q: { type: queue }', 'w: { type: workers, queue: q, calls: c }', server('c')],
    ['a', 'q'],
  ],
  [
    'a load balancer',
    ['a: { type: load balancer, calls: b }', server('b', 'instances: 2, calls: c'), server('c')],
    ['a', 'c'],
  ],
  ['a load balancer with one backend', ['a: { type: load balancer, calls: b }', server('b')], ['a', 'b']],
  [
    'backends with their own dependencies',
    [
      'a: { type: load balancer, calls: [b, c] }',
      server('b', 'calls: [d, e]'),
      server('c', 'calls: e'),
      server('d'),
      server('e'),
    ],
    ['a', 'd', 'e'],
  ],
  [
    'backends that outlier detection ejects for the errors of their dependencies',
    [
      'a: { type: load balancer, outlier detection: { max ejected: 50% }, calls: [b, c] }',
      server('b', 'calls: [d, e]'),
      server('c', 'calls: e'),
      server('d'),
      server('e'),
    ],
    ['a', 'e'],
  ],
  ['instances without a load balancer', [server('a', 'calls: b'), server('b', 'instances: 2')], ['a', 'b']],
  ['instances and retries', [server('a', 'calls: { b: { retries: 1 } }'), server('b', 'instances: 2')], ['a']],
  ['a rate limiter', ['a: { type: rate limiter, rate: 100/s, calls: b }', server('b', 'instances: 2')], ['a', 'b']],
  ['a standby', [server('a', 'calls: b'), "b: { type: kv store, replicas: '1, sync' }"], ['a']],
  ['shards', [server('a', 'calls: b'), 'b: { type: kv store, shards: 3 }'], ['a', 'b']],
  [
    'a cache with a TTL',
    [server('a', 'calls: { b: { cache: c } }'), 'b: { type: kv store }', 'c: { type: cache, ttl: 500ms }'],
    ['a', 'b'],
  ],
  [
    'a cache without a TTL',
    [server('a', 'calls: { b: { cache: c } }'), 'b: { type: kv store }', 'c: { type: cache }'],
    ['a'],
  ],
  ['a CDN', ['a: { type: cdn, ttl: 500ms, calls: b }', server('b')], ['a', 'b']],
  ['a CDN with two origins', ['a: { type: cdn, ttl: 500ms, calls: b }', server('b', 'instances: 2')], ['a']],
  [
    'an outbox service',
    [
      'a: { type: outbox service, publish: after commit, calls: [b, q] }',
      'b: { type: sql database }',
      'q: { type: queue }',
    ],
    ['a', 'b'],
  ],
])('with %s @slow', (_case, parts, detected) => {
  expect(repairedSooner(parts)).toEqual(detected);
  expect(detectedInSimulation(parts)).toEqual(detected);
});

test('each monitor repairs only what it probes, and no sooner than it probes', () => {
  const monitors = [
    'fast: { type: monitor, repair time: within 6m, calls: b }',
    'rare: { type: monitor, probe interval: every 2h, repair time: within 6m, calls: a }',
  ];
  expect(repairedSooner([server('a'), 'b: { type: kv store, shards: 2 }'], monitors)).toEqual(['b', 'b']);
});
