/** The witnesses for the fields of quorum stores, rate limiters, caches, load balancers and logs. */
import { CACHED, fault, LONG, SWITCH, under, type Witnesses } from './witness.ts';

const RING = 'it: { instances: 5 }';
const OUTAGE = fault('crash: it.1');
const SECOND_BACKEND = 'it: { calls: { other: {} } }, other: { type: server }';

export const TEXTBOOK_WITNESSES: Witnesses = {
  'replication factor': ['1, 3'],
  'read quorum': ['1, 3'],
  'write quorum': ['1, 3'],
  'sloppy quorum': [SWITCH, RING, OUTAGE],
  'read repair': [SWITCH, OUTAGE],
  'anti entropy': ['50ms, never', OUTAGE],
  conflicts: ['last write wins, version vectors'],
  'virtual nodes': ['1, 64', RING],
  'election timeout': ['200ms, 2s'],
  'failover policy': ['operator, majority', 'it: { replicas: 2 }', fault('crash: it.1', '1s')],
  sharding: ['modulo, range', 'it: { shards: 3 }, users: { calls: api }, api: { type: server, calls: it }'],
  ...under('cache: ', [CACHED], {
    'write policy': ['invalidate, write through'],
    eviction: ['lru, fifo', LONG, 'it: { capacity: 2 }, users: { reads: 100% }'],
    'ttl jitter': ['0%, 90%', 'it: { ttl: 200ms }'],
    sharding: ['modulo, consistent hash', 'it: { instances: 3 }'],
  }),
  'flush interval': ['50ms, 1s', 'it: { write policy: write back, calls: db }, db: { type: kv store }'],
  ...under('rate limiter: ', ['it: { rate: 10/s }'], {
    algorithm: ['token bucket, fixed window'],
    burst: ['1, 30'],
    per: ['null, key'],
    counters: ['local, shared'],
    'on failure': ['fail open, fail closed', 'it: { counters: shared }', fault('crash: it.store')],
    clock: ['monotonic, wall', 'faults: [{ clock step: it, by: 5s, at: 1500ms }]'],
  }),
  'load balancer: weights': ['null, { it-next: 1, other: 9 }', SECOND_BACKEND],
  routes: ['null, { a: other }', SECOND_BACKEND],
  'queue: ordered': [SWITCH, 'it-workers: { concurrency: 8, latency: 100ms }'],
  acks: ['leader, all'],
  'min in sync replicas': ['1, 3', LONG, fault('crash: it.brokers.3', '3s')],
  'rejection rate': ['10%, 60%'],
};
