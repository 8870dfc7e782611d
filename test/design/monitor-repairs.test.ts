/** A monitor shortens the repair of exactly those failures that make its probes fail in a simulation. */
import { expect, test } from '@jest/globals';
import { machinesOf, scenarioOf } from '../../design/index.ts';
import { crash, run, schedule } from '../../sim/index.ts';
import { counterOf, designOf } from './run-design.ts';

const MONITOR = 'watch: { is: monitor, probes: every 100ms, repairs: within 6m, calls: a }';
const failing = (part: string): string => part.replace(/ }$/, ', fails: every 99h }');
const designWith = (parts: readonly string[], monitors = [MONITOR], seconds = 4) =>
  designOf({ parts: ['users: { is: clients, rate: 1/s, calls: a }', ...monitors, ...parts.map(failing)], seconds });

/** Returns the components with an availability above 99.5% that can still fail. */
const repairedSooner = (parts: readonly string[], monitors?: string[]): readonly string[] =>
  machinesOf(designWith(parts, monitors)).flatMap(({ part, up }) => (up > 0.995 && up < 1 ? [part] : []));

/** The components whose first node, when down, makes probes fail in the fourth second. */
function detectedInSimulation(parts: readonly string[]): readonly string[] {
  const failures = (node: string, seconds: number): number => {
    const faults = schedule([crash({ node, at: '1s' })]);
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

const server = (name: string, fields = ''): string => `${name}: { is: server${fields === '' ? '' : `, ${fields}`} }`;

test.each<[string, string[], string[]]>([
  ['an unrelated server', [server('a'), server('b')], ['a']],
  [
    'a chain of required calls',
    [server('a', 'calls: b'), server('b', 'calls: c'), 'c: { is: database }'],
    ['a', 'b', 'c'],
  ],
  ['an optional call', [server('a', 'calls: { b: { optional: yes } }'), server('b', 'calls: c'), server('c')], ['a']],
  ['a call for writes', [server('a', 'calls: { b: { for: writes } }'), server('b')], ['a']],
  [
    'a queue',
    [server('a', 'calls: q'), 'q: { is: queue }', 'w: { is: workers, takes from: q, calls: c }', server('c')],
    ['a', 'q'],
  ],
  ['a load balancer', ['a: { is: balancer, calls: b }', server('b', 'copies: 2, calls: c'), server('c')], ['a', 'c']],
  ['a load balancer with one backend', ['a: { is: balancer, calls: b }', server('b')], ['a', 'b']],
  [
    'backends with their own dependencies',
    [
      'a: { is: balancer, calls: [b, c] }',
      server('b', 'calls: [d, e]'),
      server('c', 'calls: e'),
      server('d'),
      server('e'),
    ],
    ['a', 'e'],
  ],
  ['instances without a load balancer', [server('a', 'calls: b'), server('b', 'copies: 2')], ['a', 'b']],
  ['instances and retries', [server('a', 'calls: { b: { retries: 1 } }'), server('b', 'copies: 2')], ['a']],
  ['a rate limiter', ['a: { is: limiter, lets in: 100/s, calls: b }', server('b', 'copies: 2')], ['a', 'b']],
  ['a standby', [server('a', 'calls: b'), "b: { is: store, replicas: '1, sync' }"], ['a']],
  ['shards', [server('a', 'calls: b'), 'b: { is: store, shards: 3 }'], ['a', 'b']],
  [
    'a cache with a TTL',
    [server('a', 'calls: { b: { cached in: c } }'), 'b: { is: store }', 'c: { is: cache, expires: 500ms }'],
    ['a', 'b'],
  ],
  [
    'a cache without a TTL',
    [server('a', 'calls: { b: { cached in: c } }'), 'b: { is: store }', 'c: { is: cache }'],
    ['a'],
  ],
  ['a CDN', ['a: { is: cdn, expires: 500ms, calls: b }', server('b')], ['a', 'b']],
  ['a CDN with two origins', ['a: { is: cdn, expires: 500ms, calls: b }', server('b', 'copies: 2')], ['a']],
  [
    'an outbox service',
    ['a: { is: outbox service, tells: after commit, calls: [b, q] }', 'b: { is: database }', 'q: { is: queue }'],
    ['a', 'b'],
  ],
])('with %s @slow', (_case, parts, detected) => {
  expect(repairedSooner(parts)).toEqual(detected);
  expect(detectedInSimulation(parts)).toEqual(detected);
});

test('each monitor repairs only what it probes, and no sooner than it probes', () => {
  const monitors = [
    'fast: { is: monitor, repairs: within 6m, calls: b }',
    'rare: { is: monitor, probes: every 2h, repairs: within 6m, calls: a }',
  ];
  expect(repairedSooner([server('a'), 'b: { is: store, shards: 2 }'], monitors)).toEqual(['b', 'b']);
});
