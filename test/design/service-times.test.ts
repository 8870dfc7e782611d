/**
 * `cores` and `service time` limit the throughput of every component type that has them, and a `slow` fault reduces it.
 */
import { expect, test } from '@jest/globals';
import { COMPONENT_TYPES } from '../../design/language/component-types.ts';
import type { RunResult } from '../../sim/index.ts';
import { runDesign } from './run-design.ts';

/** Designs in which `x` is the bottleneck. `$` stands for its cores and service time. */
const DESIGNS: readonly (readonly [type: string, parts: readonly string[]])[] = [
  ['server', ['in: { is: balancer, calls: x }', 'x: { is: server, $ }']],
  ['server', ['in: { is: balancer, calls: x }', 'x: { is: server, $ }', 'next: { is: release, of: x, at: never }']],
  ['store', ['in: { is: server, calls: x }', 'x: { is: store, $ }']],
  ['store', ['in: { is: server, calls: x }', 'x: { is: store, engine: lsm, $ }']],
  ['store', ['in: { is: server, calls: x }', "x: { is: store, replicas: '1, sync', $ }"]],
  ['database', ['in: { is: server, calls: x }', 'x: { is: database, $ }']],
  ['database', ['in: { is: server, calls: x }', "x: { is: database, replicas: '1, sync', $ }"]],
  ['leaderless kv store', ['in: { is: server, calls: x }', 'x: { is: quorum store, $ }']],
  ['consensus kv store', ['in: { is: server, calls: x }', 'x: { is: raft store, $ }']],
  ['cache', ['in: { is: server, calls: x }', 'x: { is: cache, $ }']],
  ['queue', ['in: { is: server, calls: x }', 'x: { is: queue, $ }']],
  ['workers', ['in: { is: queue }', 'x: { is: workers, takes from: in, at once: 8, $ }']],
  [
    'workers',
    [
      'in: { is: queue }',
      'x: { is: workers, takes from: in, at once: 8, inbox: yes, calls: db, $ }',
      'db: { is: database }',
    ],
  ],
  [
    'outbox service',
    [
      'in: { is: server, calls: x }',
      'x: { is: outbox service, tells: after commit, calls: [db, q], $ }',
      'db: { is: database }',
      'q: { is: queue }',
    ],
  ],
  ['endpoint', ['in: { is: webhooks, calls: x }', 'x: { is: endpoint, $ }']],
  ['reactor', ['in: { is: event store }', 'x: { is: reactor, follows: in, $ }']],
  ['card provider', ['in: { is: card ledger, calls: x }', 'x: { is: card provider, $ }']],
  ['courier', ['in: { is: server, calls: x }', 'x: { is: courier, $ }']],
];

/** The types that have a service time but no `cores`. */
const WITHOUT_CORES: typeof DESIGNS = [
  ['payments', ['in: { is: server, calls: x }', 'x: { is: payments, $ }']],
  ['projection', ['in: { is: event store }', 'x: { is: projection, follows: in, $ }']],
  ['processor', ['in: { is: log }', 'x: { is: processor, follows: in, $ }']],
];

const runWith = (parts: readonly string[], fields: string, faults: readonly string[] = []): RunResult =>
  runDesign({
    parts: [
      'users: { is: clients, rate: 40/s, reads: 0%, keys: 1000, until: 3s, calls: in }',
      ...parts.map((part) => part.replace('$', fields)),
    ],
    faults,
    seconds: 3,
  });

/** The mean number of busy cores of `x`, or of its busiest node. */
const busyCores = ({ metrics }: RunResult): number =>
  Math.max(
    ...metrics.gauges.map(({ scope, name, mean }) => (/^x(\.\d)?$/.test(scope) && name === 'cpu.busy' ? mean : 0)),
  );

test('the designs cover every type with a service time', () => {
  // The service time of a release applies to its server.
  const types = COMPONENT_TYPES.filter(
    ({ key, fields }) => key !== 'release' && fields.some(({ name }) => name === 'service time'),
  ).map(({ key }) => key);
  expect(new Set([...DESIGNS, ...WITHOUT_CORES].map(([type]) => type))).toEqual(new Set(types));
});

test.each(DESIGNS)('an overloaded %s keeps all its cores busy, and no more: %j', (_type, parts) => {
  const [one, two] = [1, 2].map((cores) => busyCores(runWith(parts, `cores: ${cores}, work: 100ms`))) as [
    number,
    number,
  ];
  expect(one).toBeGreaterThan(0.6);
  expect(one).toBeLessThanOrEqual(1);
  expect(two / one).toBeGreaterThan(1.8);
  expect(two).toBeLessThanOrEqual(2);
});

test.each([...DESIGNS, ...WITHOUT_CORES])('a slow fault multiplies the CPU time of a %s: %j', (_type, parts) => {
  const usual = busyCores(runWith(parts, 'work: 1ms'));
  expect(busyCores(runWith(parts, 'work: 1ms', ['slow: x, by: 3x, at: 0s'])) / usual).toBeCloseTo(3, 0);
});
