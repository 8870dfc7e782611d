/**
 * `cores` and `service time` limit the throughput of every component type that has them, and a `slow` fault reduces it.
 */
import { expect, test } from '@jest/globals';
import { COMPONENT_TYPES } from '../../design/language/component-types.ts';
import type { RunResult } from '../../sim/index.ts';
import { runLines } from '../support/run-design.ts';

/** Designs in which `x` is the bottleneck. `$` stands for its cores and service time. */
const DESIGNS: readonly (readonly [type: string, parts: readonly string[]])[] = [
  ['server', ['in: { type: load balancer, calls: x }', 'x: { type: server, $ }']],
  [
    'server',
    [
      'in: { type: load balancer, calls: x }',
      'x: { type: server, $ }',
      'next: { type: release, target: x, at: never }',
    ],
  ],
  ['store', ['in: { type: server, calls: x }', 'x: { type: kv store, $ }']],
  ['store', ['in: { type: server, calls: x }', 'x: { type: kv store, engine: lsm, $ }']],
  ['store', ['in: { type: server, calls: x }', "x: { type: kv store, replicas: '1, sync', $ }"]],
  ['database', ['in: { type: server, calls: x }', 'x: { type: sql database, $ }']],
  ['database', ['in: { type: server, calls: x }', "x: { type: sql database, replicas: '1, sync', $ }"]],
  ['leaderless kv store', ['in: { type: server, calls: x }', 'x: { type: quorum store, $ }']],
  ['consensus kv store', ['in: { type: server, calls: x }', 'x: { type: raft store, $ }']],
  ['cache', ['in: { type: server, calls: x }', 'x: { type: cache, $ }']],
  ['queue', ['in: { type: server, calls: x }', 'x: { type: queue, $ }']],
  ['workers', ['in: { type: queue }', 'x: { type: workers, queue: in, concurrency: 8, $ }']],
  [
    'workers',
    [
      'in: { type: queue }',
      'x: { type: workers, queue: in, concurrency: 8, inbox: yes, calls: db, $ }',
      'db: { type: sql database }',
    ],
  ],
  [
    'outbox service',
    [
      'in: { type: server, calls: x }',
      'x: { type: outbox service, publish: after commit, calls: [db, q], $ }',
      'db: { type: sql database }',
      'q: { type: queue }',
    ],
  ],
  ['endpoint', ['in: { type: webhook sender, calls: x }', 'x: { type: webhook receiver, $ }']],
  ['reactor', ['in: { type: event store }', 'x: { type: event handler, source: in, $ }']],
  ['card provider', ['in: { type: card ledger, calls: x }', 'x: { type: card provider, $ }']],
  ['courier', ['in: { type: server, calls: x }', 'x: { type: courier, $ }']],
];

/** The types that have a service time but no `cores`. */
const WITHOUT_CORES: typeof DESIGNS = [
  ['payments', ['in: { type: server, calls: x }', 'x: { type: payment service, $ }']],
  ['projection', ['in: { type: event store }', 'x: { type: projection, source: in, $ }']],
  ['processor', ['in: { type: partitioned log }', 'x: { type: log processor, source: in, $ }']],
];

const runWith = (parts: readonly string[], fields: string, faults: readonly string[] = []): RunResult =>
  runLines({
    parts: [
      'users: { type: clients, rate: 40/s, reads: 0%, keys: 1000, until: 3s, calls: in }',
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
  const [one, two] = [1, 2].map((cores) => busyCores(runWith(parts, `cores: ${cores}, service time: 100ms`))) as [
    number,
    number,
  ];
  expect(one).toBeGreaterThan(0.6);
  expect(one).toBeLessThanOrEqual(1);
  expect(two / one).toBeGreaterThan(1.8);
  expect(two).toBeLessThanOrEqual(2);
});

test.each([...DESIGNS, ...WITHOUT_CORES])('a slow fault multiplies the CPU time of a %s: %j', (_type, parts) => {
  const usual = busyCores(runWith(parts, 'service time: 1ms'));
  expect(busyCores(runWith(parts, 'service time: 1ms', ['slow: x, by: 3x, at: 0s'])) / usual).toBeCloseTo(3, 0);
});
