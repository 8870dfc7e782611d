/** The designs of the row `growth-designs`. Together they multiply every size of every component type by ten. */

/**
 * `keys` and `backlog` accumulate, so a run with ten times as many is ten times as long. Every other size is the field
 * of that name, and leaves the load as it is.
 */
type Size =
  | 'keys'
  | 'backlog'
  | 'instances'
  | 'shards'
  | 'partitions'
  | 'brokers'
  | 'replicas'
  | 'resolvers'
  | 'concurrency'
  | 'users';

interface Subject {
  readonly name: string;
  /** The YAML of each component. Clients call `a`. `<size n>` is n, or ten times n where that size grows. */
  readonly components: readonly string[];
  readonly checks?: string;
  /** The load of the clients, if it is not 100 requests per second. */
  readonly load?: string;
  /** A subject with a `backlog` is overloaded. */
  readonly accumulates?: 'keys' | 'backlog';
}

const API = 'a: { type: server, calls: b }';
const STORE = 'c: { type: kv store }';
const POOL = 'b: { type: server, instances: <instances 20> }';
const SLOW = 'service time: 30ms';
const TWO_KEYS = 'rate: 100/s, reads: 0%, keys: 2';
/** With few requests for each instance, its start and its final metrics would outweigh them. */
const BUSY = 'rate: 800/s';
const DATA = 'writes: never lost, reads: never stale';
const REPLICATED = `${DATA}, convergence: within 1s, primaries: at most one`;
const MESSAGES = 'messages: never lost, queue delay: p99 <= 5s';
const EFFECTS = 'effects: exactly once, queue delay: p99 <= 5s';

const keyed = (name: string, checks: string, ...components: string[]): Subject => ({
  name,
  checks,
  components,
  accumulates: 'keys',
});
const overloaded = (name: string, checks: string, ...components: string[]): Subject => ({
  name,
  checks,
  components,
  accumulates: 'backlog',
});

const TRAFFIC: readonly Subject[] = [
  { name: 'closed loop', load: 'users: <users 100>, think time: <users 1>s', components: ['a: { type: server }'] },
  overloaded('server', '', `a: { type: server, threads: 2, ${SLOW} }`),
  overloaded(
    'connection pool',
    '',
    'a: { type: server, calls: { b: { pool: 1 } } }',
    `b: { type: sql database, ${SLOW} }`,
  ),
  {
    name: 'round robin',
    load: BUSY,
    components: ['a: { type: load balancer, instances: <instances 1>, calls: b }', POOL],
  },
  {
    name: 'two choices',
    load: BUSY,
    components: ['a: { type: load balancer, policy: power of two choices, outlier detection: yes, calls: b }', POOL],
  },
  keyed(
    'release and monitor',
    '',
    'a: { type: load balancer, health check: 1s, calls: b }',
    'b: { type: server, instances: <instances 5> }',
    'c: { type: monitor, calls: a }',
    'd: { type: release, target: b, at: 2s }',
  ),
  keyed(
    'dns',
    '',
    'a: { type: dns, ttl: 1s, instances: <instances 1>, resolvers: <resolvers 100>, calls: b }',
    'b: { type: server }',
  ),
  keyed('cdn', '', 'a: { type: cdn, instances: <instances 5>, calls: b }', 'b: { type: server, calls: c }', STORE),
  keyed(
    'rate limiter',
    'rate limit: kept',
    'a: { type: rate limiter, rate: 5/min, per: key, instances: <instances 5>, calls: b }',
    'b: { type: server }',
  ),
  keyed(
    'cache',
    'reads: at most 5s stale',
    'a: { type: server, calls: { c: { cache: b } } }',
    'b: { type: cache, ttl: 1m, instances: <instances 5> }',
    STORE,
  ),
  overloaded(
    'write-back cache',
    'writes: never lost',
    API,
    'b: { type: cache, write policy: write back, calls: c }',
    'c: { type: kv store, service time: 60ms }',
  ),
];

const STORES: readonly Subject[] = [
  keyed('kv store', DATA, API, 'b: { type: kv store, shards: <shards 20> }'),
  keyed('lsm engine', DATA, API, 'b: { type: kv store, engine: lsm }'),
  keyed('replicated kv store', REPLICATED, API, 'b: { type: kv store, replicas: <replicas 1> }'),
  keyed(
    'sql database',
    `${DATA}, updates: never lost`,
    'a: { type: server, calls: { b: { update: lock } } }',
    'b: { type: sql database, shards: <shards 2> }',
  ),
  keyed(
    'replicated sql database',
    'replication lag: p99 <= 1s, read your writes: always, monotonic reads: always',
    API,
    'b: { type: sql database, replicas: <replicas 1> }',
  ),
  keyed('raft store', REPLICATED, API, 'b: { type: raft store, instances: <instances 2>, shards: <shards 1> }'),
  keyed(
    'quorum store',
    'writes: never lost, convergence: within 1s, concurrent writes: kept',
    API,
    'b: { type: quorum store, instances: <instances 4> }',
  ),
  keyed('cassandra', 'convergence: within 1s', API, 'b: { type: cassandra }'),
  keyed('paginator', 'pages: each row once', API, 'b: { type: sql database }', 'c: { type: paginator, source: b }'),
];

const WORK: readonly Subject[] = [
  overloaded('queue', MESSAGES, 'a: { type: queue }', `b: { type: workers, queue: a, ${SLOW} }`),
  {
    ...overloaded(
      'ordered queue',
      'message order: per key',
      'a: { type: queue, ordered: yes }',
      'b: { type: workers, queue: a, instances: 4, latency: 40ms }',
    ),
    load: TWO_KEYS,
  },
  overloaded(
    'priority queue',
    MESSAGES,
    'a: { type: queue, priorities: yes }',
    `b: { type: workers, queue: a, ${SLOW} }`,
    'c: { type: clients, rate: 100/s, priority: low, calls: a }',
  ),
  {
    name: 'workers',
    checks: MESSAGES,
    components: [
      'a: { type: queue }',
      'b: { type: workers, queue: a, instances: <instances 5>, concurrency: <concurrency 2> }',
    ],
  },
  overloaded(
    'lock service',
    'locks: mutual exclusion',
    'a: { type: queue }',
    `b: { type: workers, queue: a, lock: page, ${SLOW}, calls: [d, c] }`,
    STORE,
    'd: { type: lock service, instances: <instances 1> }',
  ),
  keyed(
    'shop',
    'payments: charged once, effects: exactly once',
    'a: { type: server, calls: [b, c, d] }',
    'b: { type: payment service }',
    'c: { type: courier }',
    'd: { type: warehouse, stock: 100000 }',
  ),
  keyed('cards', '', API, 'b: { type: card ledger, calls: c }', 'c: { type: card provider, settlement interval: 2s }'),
  overloaded(
    'outbox',
    EFFECTS,
    'a: { type: outbox service, instances: <instances 2>, calls: b }',
    'b: { type: sql database }',
    'c: { type: outbox relay, calls: [b, d] }',
    `d: { type: queue, ${SLOW} }`,
    'e: { type: workers, queue: d, inbox: yes, calls: f }',
    'f: { type: sql database }',
  ),
  {
    ...overloaded(
      'ordered webhooks',
      '',
      'a: { type: webhook sender, ordered: yes, calls: b }',
      `b: { type: webhook receiver, ${SLOW} }`,
    ),
    load: TWO_KEYS,
  },
  overloaded('webhooks', EFFECTS, 'a: { type: webhook sender, calls: b }', `b: { type: webhook receiver, ${SLOW} }`),
];

const EVENTS: readonly Subject[] = [
  overloaded(
    'event store',
    'writes: never lost, queue delay: p99 <= 5s',
    'a: { type: event store }',
    `b: { type: projection, source: a, ${SLOW} }`,
    `d: { type: event handler, source: a, ${SLOW}, calls: c }`,
    STORE,
  ),
  overloaded(
    'partitioned log',
    `messages: never lost, ${EFFECTS}`,
    'a: { type: partitioned log, partitions: <partitions 4>, brokers: <brokers 3> }',
    `b: { type: log processor, source: a, instances: <instances 1>, ${SLOW} }`,
  ),
  keyed(
    'stream',
    'windows: exactly once',
    'a: { type: stream }',
    'b: { type: window aggregator, source: a, size: <keys 1>s, instances: <instances 2> }',
  ),
];

const PLACEHOLDER = /<(\w+) (\d+)>/g;

export interface GrowingDesign {
  readonly name: string;
  readonly size: Size;
  /** Returns the YAML with `factor` times the size. With a factor of 1, clients send requests for `seconds`. */
  source(factor: number, seconds: number): string;
}

function growing(subject: Subject, size: Size): GrowingDesign {
  const { name, components, checks = '', accumulates } = subject;
  const { load = 'rate: 100/s, reads: 30%, keys: <keys 1000>, skew: uniform' } = subject;
  return {
    name,
    size,
    source: (factor, seconds) =>
      [
        'question: Does the cost of a request grow?',
        // Clients start a second late and stop a second early.
        `duration: ${2 + seconds * (size === accumulates ? factor : 1)}s`,
        `checks: { p99: 1s, ${checks} }`,
        'components:',
        ...[`users: { type: clients, ${load}, calls: a }`, ...components].map((line) => `  ${line}`),
      ]
        .join('\n')
        .replaceAll(PLACEHOLDER, (_, named: string, n: string) => {
          const grows = named === size || (named === 'keys' && size === 'backlog');
          return String(Number(n) * (grows ? factor : 1));
        }),
  };
}

export const GROWING_DESIGNS: readonly GrowingDesign[] = [...TRAFFIC, ...STORES, ...WORK, ...EVENTS].flatMap(
  (subject) => {
    const { accumulates, load, components } = subject;
    const named = [...[load, ...components].join().matchAll(PLACEHOLDER)].map(([, size]) => size as Size);
    return [...new Set(accumulates === undefined ? named : [accumulates, ...named])].map((size) =>
      growing(subject, size),
    );
  },
);
