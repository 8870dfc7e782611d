/** Optional fields that change no verdict of a lightly loaded design without faults. The generator mixes them at random. */
export type Fields = Record<string, unknown>;

/** At most one entry of each group is used. */
export type Groups = readonly (readonly Fields[])[];

const SCALING = { 'scale up step': 4, 'replace down instances': true };
const probe = { every: '1s', timeout: '500ms', 'failure threshold': 2, 'initial delay': '1s', queued: 'no' };
const CAUSES = { 'no connection': 'all', reset: 'reads', timeout: 'reads', rejection: 'all', 'error response': 'none' };
const connections = [{ 'max connections': 500 }];

/** By the stored key of the type. */
export const COMPONENT_SETTINGS: Readonly<Record<string, Groups>> = {
  server: [
    [{ threads: 64 }, { 'max queue': 200 }, { threads: 64, 'max queue': 200 }],
    ['lifo', 'adaptive lifo', 'codel', 'priority'].map((order) => ({ 'queue discipline': order })),
    [{ 'queue timeout': '800ms' }],
    [{ 'max concurrency': 200 }, { 'max concurrency': 'adaptive' }],
    [{ 'load shedding': 200 }, { 'load shedding': 'yes' }],
    [{ latency: 'exponential 2ms' }, { 'error rate': '0%' }, { 'rejection rate': '0%' }],
    [{ parallel: 'yes' }],
    [{ memory: '1Gi', 'memory per request': '1Mi', 'restart backoff': '1s', 'first restart': 'after backoff' }],
    [{ 'startup time': '200ms' }, { 'warm up': '2x for 1s' }],
    [
      { autoscale: { min: 2, max: 4, cpu: '1%', every: '1s', ...SCALING } },
      {
        autoscale: { max: 3, concurrency: 5, every: '1s', 'stabilisation window': '1s' },
        drain: '1s',
        'endpoint delay': '200ms',
        'grace period': '2s',
      },
    ],
    [{ 'readiness probe': probe }, { 'readiness probe': '500ms' }],
    [{ 'liveness probe': probe }, { 'liveness probe': 'yes' }],
  ],
  'load balancer': [
    [
      { 'health check': '1s' },
      { 'health check': '500ms', 'health check timeout': '400ms', 'unhealthy threshold': 3, 'healthy threshold': 1 },
    ],
    [
      { 'outlier detection': 'no' },
      {
        'outlier detection': {
          'consecutive errors': 3,
          'ejection time': '1s',
          'max ejected': '50%',
          'always eject one': true,
          'success rate': false,
          interval: '1s',
          'health check ends ejection': false,
        },
      },
    ],
    [{ 'panic threshold': '50%' }, { 'slow start': '2s' }],
    [{ timeout: '2s' }, { retries: 1 }, { 'total timeout': '5s' }],
    [{ 'retry on': 'errors' }, { 'retry on': CAUSES }, { 'connect timeout': '500ms' }],
  ],
  clients: [
    [{ skew: 'uniform' }, { skew: 1.5 }],
    [{ priority: 'low' }, { priority: 1 }],
    [
      { rate: ['8/s', 'ramp to 20/s from 2s over 1s', 'spike to 30/s at 4s for 500ms'] },
      { rate: { min: '8/s', max: '20/s', period: '3s', 'peak at': '2s', from: '0s' } },
      { rate: undefined, users: 3, 'think time': 'between 100ms and 300ms', until: '5s' },
    ],
  ],
  'kv store': [connections, [{ deduplication: 'yes' }]],
  'sql database': [
    connections,
    [{ deduplication: 'yes' }, { 'idle transaction timeout': '10s' }],
    [{ endpoints: { report: { 'service time': '2ms' } } }],
  ],
  cache: [
    [{ instances: 3 }, { instances: 3, sharding: 'modulo' }, { instances: 3, 'virtual nodes': 8 }],
    [{ capacity: 5 }, { capacity: 5, eviction: 'lfu' }],
    [{ ttl: '500ms' }, { ttl: '500ms', clock: 'wall' }, { ttl: '500ms', 'ttl jitter': '10%' }],
    [{ 'single flight': 'yes' }],
    [{ leases: 'yes' }, { leases: 'yes', 'lock timeout': '5s' }],
    [{ 'hit rate': '80%', 'working set': 50 }],
    [{ 'service time': '200us', cores: 2 }],
  ],
  queue: [
    [{ priorities: 'yes' }, { ordered: 'no' }],
    [{ 'max length': 10_000 }, { replicated: 'yes' }],
    [{ deduplication: 'yes' }],
    [{ clock: 'wall' }],
  ],
  workers: [[{ latency: '3ms' }]],
  'rate limiter': [[{ rate: ['5000/s', '2000/s from 3s'] }]],
  dns: [
    ['nearest', 'failover', 'weighted', 'multivalue'].map((policy) => ({ policy })),
    [{ ttl: '1s' }, { instances: 2, resolvers: 3 }, { 'query timeout': '2s' }],
    [{ 'serve stale': '5s' }, { 'ignore ttl': { share: '10%', for: '3s' } }],
    [
      {
        'health check': { every: '1s', timeout: '900ms', 'failure threshold': 2, 'success threshold': 1, deep: 'yes' },
        'fail back': { after: '1s', over: '1s' },
      },
    ],
  ],
};

/** The fields of a rate limiter whose rate does not change. */
export const LIMITER_SETTINGS: Groups = [
  [
    { algorithm: 'fixed window' },
    { algorithm: 'token bucket', burst: 500 },
    { algorithm: 'sliding window counter', rounding: 'up' },
  ],
  [{ per: 'key' }],
  [
    { instances: 2 },
    { instances: 2, counters: 'shared', 'on failure': 'fail open' },
    {
      counters: 'shared',
      'store instances': 2,
      'store timeout': '100ms',
      failover: '1s',
      'on failure': 'local counters',
    },
  ],
  [{ clock: 'wall' }],
];

/** The fields of workers that have a queue. */
export const CONSUMER_SETTINGS: Groups = [
  [
    {
      autoscale: { min: 2, max: 3, 'queue depth': 1, ...SCALING, every: '1s', 'stabilisation window': '1s' },
      'startup time': '200ms',
      'grace period': '2s',
    },
    { 'extend visibility': 'yes' },
  ],
];

/** The options that clients and servers can both set on a call. */
export const CALL_SETTINGS: Groups = [
  [
    { retries: 2, 'retry budget': '10%' },
    { retries: 2, 'retry budget': { concurrent: '10%', 'min concurrent': 5 } },
  ],
  [{ hedge: '3ms' }, { hedge: 'p90' }],
  [{ pool: 4 }, { pool: 20, 'pool timeout': '500ms' }],
  [{ bulkhead: 100 }],
  [{ timeout: '2s' }],
  [{ 'deadline propagation': 'yes' }, { cancellation: 'yes' }],
  [{ 'circuit breaker': 'yes' }, { 'circuit breaker': { 'failure rate': '20%', window: 10, 'open for': '1s' } }],
];
