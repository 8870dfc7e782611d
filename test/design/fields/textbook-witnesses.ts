/** The witnesses for the fields of replicated stores, rate limiters, caches and load balancers. */
import { CACHED, fault, LONG, SWITCH, under, type Witnesses } from './witness.ts';

const SECOND_BACKEND = 'it: { calls: { other: {} } }, other: { type: server }';

export const TEXTBOOK_WITNESSES: Witnesses = {
  'election timeout': ['200ms, 2s'],
  'failover policy': ['operator, majority', 'it: { replicas: 2 }', fault('crash: it.1', '1s')],
  sharding: ['modulo, range', 'it: { shards: 3 }, users: { calls: api }, api: { type: server, calls: it }'],
  ...under('cache: ', [CACHED], {
    'write policy': ['invalidate, write through'],
    eviction: ['lru, fifo', LONG, 'it: { capacity: 2 }, users: { reads: 100% }'],
    'ttl jitter': ['0%, 90%', 'it: { ttl: 200ms }'],
    sharding: ['modulo, consistent hash', 'it: { instances: 3 }'],
    'virtual nodes': ['1, 64', 'it: { instances: 3 }'],
    leases: [SWITCH, 'users: { keys: 1 }'],
  }),
  'flush interval': ['50ms, 1s', 'it: { write policy: write back, calls: db }, db: { type: kv store }'],
  ...under('rate limiter: ', ['it: { rate: 10/s }'], {
    algorithm: ['token bucket, fixed window'],
    burst: ['1, 30'],
    rounding: ['down, up', LONG, 'it: { algorithm: sliding window counter }'],
    'store instances': ['1, 2', 'it: { counters: shared, instances: 2, zones: [a, b] }', fault('zone outage: a')],
    failover: ['100ms, 5s', 'it: { counters: shared, store instances: 2 }', fault('kill: it.store.1', '1s')],
    'store timeout': ['50ms, 500ms', 'it: { counters: shared, on failure: fail open }', fault('crash: it.store')],
    per: ['null, key'],
    counters: ['local, shared'],
    'on failure': ['fail open, fail closed', 'it: { counters: shared }', fault('crash: it.store')],
    clock: ['monotonic, wall', 'faults: [{ clock step: it, by: 5s, at: 1500ms }]'],
  }),
  'load balancer: weights': ['null, { it-next: 1, other: 9 }', SECOND_BACKEND],
  routes: ['null, { a: other }', SECOND_BACKEND],
  'queue: ordered': [SWITCH, 'it-workers: { concurrency: 8, latency: 100ms }'],
  'rejection rate': ['10%, 60%'],
};
