/** The witnesses for top-level fields, faults, actions and checks. */
import { STEP_VERBS } from '../../../sim/faults/core/fault-step.ts';
import { usersOf } from './hosts.ts';
import { fault, LONG, SWITCH, under, type Witness, type Witnesses } from './witness.ts';
import { LOCKING, TIMES } from './witnesses.ts';

/** The system in which top-level fields, faults, actions and checks are tried. */
export const SYSTEM = `${usersOf('api')}, api: { type: server, instances: 2, calls: { db: {} } }, db: { type: kv store }`;

const faultFields = (type: string, fields: string, witnesses: Witnesses) =>
  under(`${type}: `, [fault(`${type}: ${fields}`, '1s')], witnesses);
const actionFields = (type: string, fields: string, given: string, witnesses: Witnesses = {}) =>
  under(`${type}: `, [given, `actions: [{ ${type}: ${fields}, at: 1200ms }]`], {
    at: ['1200ms, 1700ms'],
    ...witnesses,
  });
const PROBABILITY: Witnesses = { probability: ['5%, 90%'] };
const FACTOR: Witnesses = { by: ['2x, 9x'] };
const PERIODS: Witness = ['100ms, 300ms'];
const BANDWIDTH: Witnesses = { 'bytes per second': ['1 kB/s, 1 MB/s'] };
const WINDOWS = 'db: { type: stream }, counts: { type: window aggregator, source: db, size: 200ms }';
const NAMED =
  'users: { calls: name }, name: { type: dns, policy: weighted, ttl: 50ms, calls: [api, other] }, other: { type: server }';
const ALL_STEPS =
  'db: { replicas: 1 }, api: { error rate: 20%, calls: { db: { timeout: 50ms, circuit breaker: opens after 2 failures for 100ms } } }, watch: { type: monitor, probe interval: 100ms, calls: db }';
const step = (name: string, start: string): Witnesses =>
  under(`fault: ${name}`, [`faults: [{ pause: api.1, ${start}, ${name}: { receives: ask, nth: 5 } }]`], {
    '': ['{ receives: ask }, { receives: ask, nth: 30 }'],
    ...Object.fromEntries(
      STEP_VERBS.map((verb) => [
        `.${verb}`,
        [
          'unknown, "*"',
          ALL_STEPS,
          `faults: [{ pause: api.1, ${start}, ${name}: {} }, { crash: db.1, at: 1200ms, for: 900ms }]`,
        ] as const,
      ]),
    ),
    '.node': ['api.2, db'],
    '.role': ['server, store'],
    '.peer': ['users, api'],
    '.nth': ['1, 30'],
    '.since': ['1s, 1500ms'],
    '.delay': PERIODS,
    '.deadline': ['1us, 3s'],
  });

export const SECTION_WITNESSES: Witnesses = {
  duration: ['3s, 4s'],
  seed: ['a, b'],
  'network: latency': [TIMES],
  'reset on crash': [SWITCH, fault('crash: db', '1500ms')],
  'between zones': [TIMES, 'api: { zones: [a, b] }, db: { zones: a }'],
  'between regions': [TIMES, 'api: { region: [a, b] }, db: { region: a }'],

  ...under('fault: ', [fault('crash: db')], {
    at: ['1s, 1500ms'],
    for: PERIODS,
    permanent: [SWITCH, LONG, 'faults: [{ crash: db, at: 3s }], checks: { recovery: within 1s }'],
  }),
  ...step('after', 'for: 300ms'),
  ...step('until', 'at: 1s'),
  ...faultFields('crash loop', 'db, every: 400ms, down: 50ms', { every: PERIODS, down: PERIODS }),
  ...faultFields('slow', 'api', FACTOR),
  ...faultFields('flapping', '[[api], [db]], up: 100ms, down: 100ms', { up: PERIODS, down: PERIODS }),
  ...faultFields('link delay', 'api -> db', FACTOR),
  ...faultFields('jitter', 'api -> db', { extra: PERIODS }),
  ...faultFields('loss', 'api -> db', PROBABILITY),
  ...faultFields('duplicate', 'api -> db', PROBABILITY),
  ...faultFields('reorder', 'api -> db, probability: 50%', { ...PROBABILITY, window: PERIODS }),
  ...faultFields('bandwidth', 'api -> db', BANDWIDTH),
  ...faultFields('node bandwidth', 'db', BANDWIDTH),
  ...faultFields('clock offset', 'db', { by: ['-1s, 1s', WINDOWS] }),
  ...faultFields('clock step', 'db', { by: ['-1s, 1s', WINDOWS] }),
  ...faultFields('clock drift', 'db', { ppm: ['10, 400000', WINDOWS] }),
  ...faultFields('clock freeze', 'db', { clock: ['wall, monotonic', WINDOWS] }),
  ...faultFields('disk slow', 'db', FACTOR),
  ...under(
    'bit rot: ',
    ['faults: [{ bit rot: db, at: 1500ms }, { restart: db, at: 1510ms }], users: { keys: 50 }', LONG],
    { probability: ['0.01%, 100%'] },
  ),
  ...faultFields('correlated', 'api', { mode: ['crash, pause'], stagger: PERIODS }),
  ...faultFields('noisy neighbour', 'api, by: 5x, quiet: 100ms', { ...FACTOR, busy: PERIODS, quiet: PERIODS }),
  ...faultFields('breakdowns', 'api, mtbf: 200ms, mttr: 100ms', { mtbf: PERIODS, mttr: PERIODS, together: [SWITCH] }),
  ...faultFields('traffic spike', 'users', FACTOR),
  ...faultFields('hot key', 'users, share: 50%', { key: ['k2, k3'], share: ['10%, 90%'] }),
  ...faultFields('bad version', 'api, error rate: 10%, crash after: 200ms', {
    ...FACTOR,
    'error rate': ['10%, 90%'],
    'crash after': PERIODS,
    down: PERIODS,
    stagger: PERIODS,
  }),
  ...faultFields('brown out', 'api', PROBABILITY),

  ...actionFields('set limit', 'api, to: 1/s', 'api: { type: rate limiter, instances: null, rate: 50/s }', {
    to: ['1/s, 20/s'],
  }),
  ...actionFields('scale', 'api, to: 1', '', { to: ['0, 1'] }),
  ...actionFields(
    'rollback',
    'next',
    'next: { type: release, target: api, at: 1s, startup time: 10ms, error rate: 50% }',
  ),
  ...actionFields('flush', 'hot', 'hot: { type: cache }, api: { calls: [hot, db] }, users: { reads: 100% }'),
  ...actionFields('failover', 'db', 'db: { replicas: 2 }', { to: ['db.2, db.3'] }),
  ...actionFields('drain', 'name, from: api', NAMED, { from: ['api, other'], for: PERIODS }),
  ...actionFields('shift traffic', 'name, to: api', NAMED, { to: ['api, other'], for: PERIODS }),

  ...under('checks: ', [], {
    latency: ['50% within 1us, 50% within 1s'],
    ...Object.fromEntries(['p50', 'p90', 'p95', 'p99', 'p999'].map((name) => [name, ['1us, 1s'] as const])),
    availability: ['10%, 99%', fault('crash: db')],
    'error rate': ['1%, 90%', fault('crash: db')],
    recovery: [
      'within 1s, within 6s',
      'duration: 12s, api: { startup time: 3s }, faults: [{ crash: api, at: 4s, for: 100ms }]',
    ],
    'queue delay': [
      '50% within 1us, 50% within 1s',
      'db: { type: queue }, crew: { type: workers, queue: db, service time: 60ms }',
    ],
    'completion time': [
      '50% within 1us, 50% within 1s',
      'db: { type: queue }, crew: { type: workers, queue: db, service time: 60ms }',
    ],
    'replication lag': ['50% within 1us, 50% within 1s', 'db: { replicas: 1 }'],
    metrics: ['goodput >= 1, goodput >= 9000'],
    writes: ['null, never lost'],
    reads: ['null, never stale'],
    'read your writes': ['null, always'],
    'monotonic reads': ['null, always'],
    convergence: ['100ms, 1s', 'db: { replicas: 1, replication lag: 400ms }'],
    updates: ['null, never lost'],
    'lost updates': ['null, none'],
    primaries: ['null, at most one', 'db: { replicas: 1 }'],
    'concurrent writes': ['null, kept', 'db: { type: quorum store }'],
    'rate limit': ['at most 1/s, kept', 'api: { type: rate limiter, instances: null, rate: 50/s }'],
    'message order': ['null, per key', 'db: { type: queue }'],
    messages: ['null, never lost', 'db: { type: queue }'],
    payments: ['null, charged once', 'db: { type: payment service }'],
    effects: ['null, exactly once', 'db: { type: courier }'],
    windows: ['null, exactly once', WINDOWS],
    pages: ['null, each row once', 'db: { type: sql database }, pages: { type: paginator, source: db }'],
    locks: ['null, mutual exclusion', `crew: { type: workers, lock: page, ${LOCKING} }`],
  }),
};
