/**
 * For each field, two values and the circumstances in which they must lead to different measurements. A key is the name
 * of a field, or `owner: field` if an owner needs its own entry. The component is named `it`, and `null` omits a field.
 */
import { LOG_WITNESSES } from './log-witnesses.ts';
import { QUORUM_WITNESSES } from './quorum-witnesses.ts';
import { TEXTBOOK_WITNESSES } from './textbook-witnesses.ts';
import { CACHED, fault, LONG, SWITCH, under, type Witness, type Witnesses } from './witness.ts';

export const TIMES = '10ms, 300ms';
const REQUESTS = 'none, all';
const BUSY = 'it: { service time: 60ms }';
const CRASH = fault('crash: it');
const CLOCK_AHEAD = fault('clock offset: it, by: 60s');
const RESTARTS = fault('crash loop: it, every: 200ms, down: 10ms', '1s');
const REPLICATED = 'it: { replicas: 1 }';
const SCALED_IN = 'it: { instances: 2, latency: 200ms }, actions: [{ scale: it, to: 1, at: 1200ms }]';
const OUT_OF_MEMORY = 'it: { service time: 60ms, memory: 3Mi, memory per request: 1Mi }';
const SIDE_CALL = 'it: { calls: { side: {} } }, side: { type: server }';
const ENDPOINTS = 'it-next: { endpoints: { a: {}, b: { service time: 30ms } } }';
const RETRIED = 'users: { calls: { it: { timeout: 20ms, retries: 2 } } }';
const FAILING_JOBS = 'it: { visibility timeout: 100ms }, it-workers: { error rate: 50% }';
const TWO_SITES = 'it: { calls: { other: {} } }, other: { type: server }';
const DNS_CHECKS = [LONG, 'it: { health check: { every: 100ms } }', fault('pause: it-next.1', '1500ms')];
const BALANCER_CHECKS = ['it: { health check: 50ms, outlier detection: no }', fault('pause: it-next.1')];
const CONCURRENT_EVENTS = 'rate: 400/s, reads: 10%, keys: 20';
export const LOCKING = 'calls: { locks: {}, files: {} } }, locks: { type: lock service }, files: { type: kv store';
export const PAUSED_HOLDER = `users: null, duration: 4s, faults: [{ pause: crew.1, at: 1500ms, for: 1s }, { pause: crew.2, at: 500ms, for: 1s }],
  crew: { type: workers, instances: 2, lock: page, service time: 600ms, calls: [locks, it] }, locks: { type: lock service, lease: 700ms }`;

const source = (type: string): Witness => ['it-source, other', `other: { type: ${type} }`];
const probe = (name: string): Witnesses =>
  under(
    name,
    [LONG, `it: { instances: 2, ${name}: { every: 100ms, timeout: 50ms } }`, fault('slow: it.1, by: 20x', '1s')],
    {
      '': ['null, { every: 100ms }'],
      '.every': ['100ms, 1s'],
      '.timeout': ['50ms, 5s'],
      '.failure threshold': ['1, 100'],
      '.initial delay': ['0s, 4s', fault('crash: it.1')],
      '.through': ['null, side', SIDE_CALL],
      '.queued': [SWITCH],
    },
  );

export const COMPONENT_WITNESSES: Witnesses = {
  ...TEXTBOOK_WITNESSES,
  ...QUORUM_WITNESSES,
  ...LOG_WITNESSES,
  zones: ['a, b', 'other: { type: server, zones: b }', fault('zone outage: b', '1s')],
  region: ['a, b', 'other: { type: server, region: b }', fault('region outage: b', '1s')],
  'raft store: heartbeat interval': ['20ms, 200ms'],
  mtbf: ['1h, 100h'],
  mttr: ['1m, 2h', 'it: { mtbf: 10h }'],
  cost: ['2, 7'],
  instances: ['1, 3', 'it: { cost: 0 }'],
  cores: ['1, 3', 'it: { service time: 60ms, cost: 0 }'],
  'service time': [TIMES],
  latency: [TIMES],
  'error rate': ['10%, 60%'],
  timeout: ['300us, 2s'],
  concurrency: ['1, 8', 'it: { service time: 60ms, cores: 8 }'],
  with: ['{ errorRate: 0 }, { errorRate: 0.5 }'],

  ...under('cache: ', [CACHED], {
    capacity: ['1, 100'],
    ttl: [TIMES],
    'hit rate': ['10%, 90%'],
    'working set': ['1, 1000', 'it: { hit rate: 90% }', LONG, CRASH],
    'single flight': [SWITCH, 'users: { keys: 1 }'],
    'lock timeout': ['100us, 10s', 'it: { leases: yes }'],
  }),
  'settlement interval': ['300ms, 1s'],
  'cdn: capacity': ['1, 100'],
  'cdn: ttl': [TIMES],

  rate: ['5/s, 30/s'],
  ...under('rate.', ['it: { rate: { min: 5/s, max: 50/s, period: 2s } }'], {
    min: ['1/s, 40/s'],
    max: ['10/s, 60/s'],
    period: ['1s, 3s'],
    'peak at': ['1s, 2s'],
    from: ['0s, 1500ms'],
  }),
  users: ['2, 9', 'it: { rate: null }'],
  'think time': [TIMES, 'it: { rate: null, users: 2 }'],
  until: ['1500ms, 2s'],
  reads: ['10%, 90%', 'it: { calls: jobs }, jobs: { type: queue }'],
  keys: ['1, 50'],
  skew: ['0, 3'],
  priority: [
    'critical, low',
    'it-next: { service time: 100ms, load shedding: yes }',
    'others: { type: clients, rate: 40/s, priority: normal, calls: it-next }',
  ],
  endpoint: ['a, b', ENDPOINTS],
  'clients: endpoints': ['{ a: 10%, b: 90% }, { a: 90%, b: 10% }', ENDPOINTS],

  ...under('dns: ', [], {
    policy: ['failover, weighted', TWO_SITES],
    weights: ['{ other: 90%, it-next: 10% }, { other: 10%, it-next: 90% }', TWO_SITES, 'it: { policy: weighted }'],
    ttl: [TIMES],
    resolvers: ['1, 20'],
    'query timeout': ['50ms, 2s', 'it: { ttl: 100ms }', fault('pause: it', '1s')],
    'serve stale': ['0s, 10s', CRASH],
    'ignore ttl': ['null, 100%'],
    'ignore ttl.share': ['10%, 100%'],
    'ignore ttl.for': ['300ms, 1h', 'it: { ignore ttl: { share: 100% } }'],
  }),
  ...under('dns: health check', DNS_CHECKS, {
    '': ['null, 100ms'],
    '.every': ['100ms, 1s'],
    '.timeout': ['50ms, 2s'],
    '.failure threshold': ['1, 30'],
    '.success threshold': ['1, 30'],
    '.deep': [SWITCH],
  }),
  ...under('fail back', DNS_CHECKS, {
    '': ['null, 2s'],
    '.after': ['0s, 2s'],
    '.over': ['0s, 10s'],
    '.max lag': [
      '1ms, 10s',
      'it-next: { region: [b, a], calls: db }, db: { type: kv store, region: [a, b], replicas: 1, replication lag: 1s }',
    ],
  }),

  source: source('event store'),
  'event type': ['asked, other'],
  emits: ['null, done'],
  checkpoint: ['after, before', BUSY, CRASH],
  'sequence numbers': [
    'at insert, at commit',
    `users: { ${CONCURRENT_EVENTS} }, view: { type: projection, source: it, gaps: skipped }`,
  ],
  gaps: ['tracked, skipped', `writers: { ${CONCURRENT_EVENTS} }`],

  shards: ['1, 3', 'it: { cost: 0 }, users: { calls: api }, api: { type: server, calls: it }'],
  replicas: ['"1, async", "1, sync"'],
  'read from': ['primary, replicas', REPLICATED],
  failover: ['300ms, 2s', REPLICATED, fault('crash: it.1', '1s')],
  'semi sync timeout': ['100ms, 1s', 'it: { replicas: "1, semi-sync" }', fault('pause: it.2', '1500ms')],
  'replica timeout': ['200ms, 1s', 'it: { replicas: "1, sync" }', fault('pause: it.2', '1500ms')],
  'request timeout': ['50ms, 2s', 'it: { replicas: "1, sync" }', fault('pause: it.2', '1500ms')],
  'raft store: request timeout': ['50ms, 2s', fault('pause: [it.2, it.3]', '1s')],
  'idle transaction timeout': ['1ms, 5s', 'network: { latency: 5ms }', 'pages: { type: paginator, source: it }'],
  'source timeout': ['100ms, 5s', LONG, fault('crash: it-source', '1s')],
  'projection: lag': ['0s, 300ms', `writers: { ${CONCURRENT_EVENTS} }`],
  strict: [SWITCH, 'it: { replicas: "1, sync" }', fault('crash: it.2', '1500ms')],
  'replication lag': [TIMES, REPLICATED, 'it: { read from: replicas }'],
  'primary after write': ['null, 1s', REPLICATED, 'it: { read from: replicas }'],
  'wait point': [
    'after sync, after commit',
    'it: { replicas: "1, semi-sync", semi sync timeout: 5s }, users: { keys: 1 }',
    fault('pause: it.2', '1s'),
  ],
  'apply time': [TIMES, REPLICATED],
  'max connections': ['1, 50', BUSY],
  engine: ['lsm, btree'],
  fencing: [SWITCH, PAUSED_HOLDER],
  isolation: [
    'read committed, serializable',
    'it: { service time: 10ms }, users: { keys: 1, calls: shop }, jobs: { type: queue }',
    'shop: { type: outbox service, publish: after commit, calls: [it, jobs] }',
  ],

  prefer: ['null, same region', 'it: { region: a }, it-next: { region: [a, b] }'],
  policy: ['round robin, random'],
  backup: ['null, spare', 'it: { calls: { spare: {} } }, spare: { type: server }'],
  embedded: [SWITCH],
  retries: ['0, 2', 'it-next: { service time: 100ms, max queue: 0 }'],
  'retry on': ['unreachable, read errors', 'it-next: { error rate: 50% }'],
  ...under('retry on.', ['it: { timeout: 200ms, outlier detection: no }'], {
    'no connection': [REQUESTS, fault('kill: it-next.1', '1s')],
    reset: [REQUESTS, 'it-next: { latency: 150ms }', fault('kill: it-next.1')],
    timeout: [REQUESTS, fault('pause: it-next.1', '1s')],
    rejection: [REQUESTS, 'it-next: { service time: 100ms, max queue: 0 }'],
    'error response': [REQUESTS, 'it-next: { error rate: 50% }'],
  }),
  'total timeout': ['50ms, 2s', fault('pause: it-next.1', '1s')],
  'connect timeout': ['50ms, 500ms', fault('crash: it-next.1', '1s')],
  'health check': ['50ms, 500ms'],
  ...under('', BALANCER_CHECKS, {
    'health check timeout': ['20ms, 1s'],
    'unhealthy threshold': ['1, 20'],
    'healthy threshold': ['1, 20'],
    'panic threshold': ['0%, 10%', fault('pause: it-next')],
    'slow start': ['10ms, 10s'],
  }),
  ...under(
    'outlier detection',
    [
      'it: { outlier detection: { consecutive errors: 1, max ejected: 50%, interval: 50ms } }',
      fault('crash: [it-next.1, it-next.2]'),
    ],
    {
      '': ['no, { consecutive errors: 1, max ejected: 50% }'],
      '.consecutive errors': ['1, 50'],
      '.ejection time': ['50ms, 10s'],
      '.max ejected': ['50%, 100%'],
      '.always eject one': [SWITCH, 'it: { outlier detection: { max ejected: 10% } }'],
      '.interval': ['50ms, 10s', 'it: { outlier detection: { ejection time: 50ms } }'],
      '.health check ends ejection': [SWITCH, 'it: { health check: 100ms }'],
      '.success rate': [
        SWITCH,
        'duration: 4s, users: { rate: 600/s }, it-next: { instances: 5, service time: 1ms }',
        'it: { outlier detection: { consecutive errors: 999, interval: 2500ms } }',
        fault('crash: it-next.1'),
      ],
    },
  ),

  lease: [
    '100ms, 2s',
    'crew: { type: workers, lock: page, service time: 50ms, calls: [it, files] }, files: { type: kv store }',
  ],
  'log processor: source': source('partitioned log'),
  commit: ['before, after'],
  partitions: ['1, 3'],
  'probe interval': ['100ms, 1s'],
  'repair time': ['1m, 10m', 'it-next: { mtbf: 10h }'],
  mode: ['polling, cdc'],
  'poll interval': ['50ms, 500ms'],
  publish: ['after commit, before commit'],
  'paginator: source': source('sql database'),
  pagination: ['cursor, offset', 'users: { keys: 1000, rate: 100/s }'],
  'page size': ['1, 10'],
  'idempotency keys': ['durable, ignored', BUSY, RETRIED],

  'visibility timeout': [TIMES, FAILING_JOBS],
  'max attempts': ['1, 4', FAILING_JOBS],
  'dead letter queue': ['null, other', FAILING_JOBS, 'it: { max attempts: 1 }, other: { type: queue }'],
  priorities: [
    SWITCH,
    'it-workers: { service time: 60ms }, batch: { type: clients, rate: 20/s, priority: low, calls: it }',
  ],
  deduplication: [SWITCH, RETRIED, fault('pause: it')],
  'kv store: deduplication': [
    SWITCH,
    'users: { keys: 1, calls: { it: { timeout: 100ms, retries: 9 } } }, checks: { reads: never stale }',
    fault('clog: it -> users'),
  ],
  replicated: [SWITCH, 'it: { mtbf: 10h }'],
  'max length': ['1, 100', 'it-workers: { service time: 60ms }'],

  target: ['it-next, other', 'other: { type: server }'],
  at: ['1s, 1500ms'],
  strategy: ['rolling, all at once'],
  'rollback on': [
    'null, watch',
    'it: { error rate: 100%, strategy: all at once }, watch: { type: monitor, probe interval: 100ms, calls: it-next }',
  ],
  slowdown: ['2x, 9x'],
  'release: startup time': [TIMES],
  'max surge': ['1, 3', LONG],
  'max unavailable': ['0, 2', LONG],

  threads: ['1, 9', 'it: { service time: 60ms, cores: 4 }'],
  parallel: [SWITCH, 'it: { calls: { side: { times: 2 } } }, side: { type: server }'],
  ...under('endpoints', ['users: { endpoint: home }'], {
    '': ['{ home: {} }, { home: { service time: 50ms } }'],
    '.home.service time': [TIMES],
    '.home.latency': [TIMES],
    '.home.rejection rate': ['10%, 60%'],
    '.home.error rate': ['10%, 60%'],
  }),
  sessions: [
    'shared, in memory',
    'it: { instances: 2 }, users: { calls: front }, front: { type: load balancer, calls: it }',
  ],
  'max queue': ['1, 50', BUSY],
  'queue discipline': ['fifo, lifo', BUSY],
  'queue timeout': [TIMES, BUSY],
  'max concurrency': ['2, 50', BUSY],
  'load shedding': ['2, 50', BUSY],
  memory: ['2Mi, 1Gi', OUT_OF_MEMORY],
  'memory per request': ['1Ki, 1Mi', OUT_OF_MEMORY],
  'restart backoff': [TIMES, LONG, OUT_OF_MEMORY],
  'first restart': ['immediate, after backoff', OUT_OF_MEMORY],
  'startup time': [TIMES, CRASH],
  'warm up': ['2x for 1s, 9x for 1s', 'it: { startup time: 10ms }', CRASH],
  drain: [TIMES, SCALED_IN],
  'grace period': [TIMES, SCALED_IN],
  'endpoint delay': [TIMES, SCALED_IN],
  ...under('autoscale', [LONG, BUSY, 'it: { cost: 0, autoscale: { max: 6, every: 500ms } }'], {
    '': ['null, { max: 4, every: 500ms }'],
    '.min': ['1, 3'],
    '.max': ['1, 4'],
    '.cpu': ['20%, 95%'],
    '.concurrency': ['1, 100'],
    '.scale up step': ['1, 5', 'it: { autoscale: { cpu: 10% } }'],
    '.replace down instances': [SWITCH, 'it: { service time: 1ms, autoscale: { min: 1 } }', fault('crash: it.1', '4s')],
    '.every': ['500ms, 2s'],
    '.stabilisation window': ['0s, 1m', 'it: { instances: 4, service time: 1ms }'],
  }),
  'workers: autoscale.scale up step': [
    '1, 5',
    LONG,
    BUSY,
    'it: { autoscale: { max: 6, every: 500ms, queue depth: 1 } }',
  ],
  'workers: autoscale.replace down instances': [
    SWITCH,
    LONG,
    'it: { autoscale: { max: 6, every: 500ms, queue depth: 1000 } }',
    fault('crash: it.1', '4s'),
  ],
  'autoscale.queue depth': ['1, 1000', LONG, BUSY, 'it: { autoscale: { max: 6, every: 500ms } }'],
  ...probe('readiness probe'),
  ...probe('liveness probe'),

  'checkpoint interval': ['100ms, 1s'],
  'idle timeout': ['50ms, 2s'],
  stock: ['2, 100'],
  ack: ['after storing, immediately'],
  'webhook receiver: inbox': [SWITCH, RETRIED, fault('pause: it')],
  ordered: [SWITCH, 'it-next: { latency: 200ms }'],
  ...under('window aggregator: ', ['it: { emit: immediately }'], {
    source: source('stream'),
    size: ['100ms, 500ms'],
    slide: ['50ms, 100ms'],
    sessions: [SWITCH],
    'allowed lateness': ['0s, 2s', fault('clock step: it-source, by: -1s')],
    emit: ['on checkpoint, immediately'],
  }),
  'workers: startup time': [TIMES, BUSY, 'actions: [{ scale: it, to: 3, at: 1200ms }]'],
  'workers: grace period': [TIMES, 'it: { instances: 2, latency: 200ms }, actions: [{ scale: it, to: 0, at: 1200ms }]'],
  'extend visibility': ['no, 50ms', 'it: { latency: 300ms }, it-source: { visibility timeout: 200ms }'],
  queue: source('queue'),
  inbox: [SWITCH, 'it: { calls: { db: {} } }, db: { type: sql database }', RESTARTS],
  'cache: clock': ['monotonic, wall', CACHED, 'it: { ttl: 10s }, users: { reads: 100% }', CLOCK_AHEAD],
  'queue: clock': ['monotonic, wall', 'it-workers: { service time: 300ms, concurrency: 20 }', CLOCK_AHEAD],
  'lock service: clock': [
    'monotonic, wall',
    `users: null, it: { instances: 1 }, files: { type: kv store },
      crew: { type: workers, instances: 2, lock: page, service time: 600ms, calls: [it, files] }`,
    CLOCK_AHEAD,
  ],
  lock: ['null, page', `it: { ${LOCKING} }`],
  'poison messages': ['10%, 60%'],
};

const SLOW = fault('slow: to, by: 150ms', '1s');
/** `$last` is the callee, or its backend if it has one. */
const LATE = ['call: { timeout: 30ms }', fault('slow: $last, by: 1000x', '1s')];
const DOWN = fault('kill: to');

/** The callee is named `to`. `call` stands for the call itself, and `before` for a call to `side` that precedes it. */
export const CALL_WITNESSES: Witnesses = {
  timeout: ['50ms, 2s', SLOW],
  retries: ['0, 2', fault('brown out: to, probability: 50%')],
  backoff: [TIMES, 'call: { retries: 2 }', DOWN],
  'circuit breaker': ['opens after 1 failures for 5s, opens after 99 failures for 5s', DOWN],
  ...under('circuit breaker.', ['call: { circuit breaker: { window: 4 } }', DOWN], {
    'failure rate': ['10%, 100%'],
    window: ['2, 99'],
    'open for': [TIMES],
  }),
  optional: [SWITCH, DOWN],
  for: ['reads, writes'],
  as: ['null, read', 'call: { cache: hot }, hot: { type: cache }'],
  update: ['null, unprotected'],
  'expected rejection': ['null, sold out', 'to: { stock: 3 }'],
  cache: ['null, hot', 'hot: { type: cache }'],
  'cache timeout': ['100us, 1s', 'call: { cache: hot }, hot: { type: cache }'],
  connections: ['pooled, multiplexed', 'faults: [{ loss: [it, to], probability: 30%, at: 1s, for: 1s }]'],
  'read from': ['primary, replicas', 'to: { replicas: 1 }'],
  prefer: ['null, same region', 'it: { region: a }, to: { region: [a, b] }'],
  routing: ['round robin, random'],
  'retry budget': ['1%, 100%', 'call: { retries: 9, backoff: 1ms }', DOWN],
  'retry budget.min concurrent': ['0, 9', 'call: { retries: 9, backoff: 1ms }', DOWN],
  'retry budget.concurrent': [
    '0%, 100%',
    'call: { retries: 9, backoff: 1ms, retry budget: { min concurrent: 0 } }',
    DOWN,
  ],
  hedge: ['20ms, 2s', SLOW],
  pool: ['1, 20', SLOW],
  'pool timeout': [TIMES, 'call: { pool: 1 }', SLOW],
  bulkhead: ['1, 20', SLOW],
  'deadline propagation': [SWITCH, ...LATE],
  cancellation: [SWITCH, ...LATE],
  holding: ['null, side', 'before: { pool: 1 }', SLOW],
  fallback: ['null, empty', DOWN],
  share: ['20%, 80%'],
  times: ['2, 3'],
  endpoint: ['a, b'],
  parallel: [SWITCH, 'before: {}'],
  async: [SWITCH],
  'network delay': [TIMES],
};
