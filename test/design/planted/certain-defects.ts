/** Checks whose defects are so gross that they always do harm, so the oracle is whether one was planted. */
import type { Plan } from './check-defects.ts';
import type { RouteBuilder } from './route-builder.ts';

/** Each defect is a set of fields for the component `target`. */
const certain =
  (target: string, build: (b: RouteBuilder) => unknown, ...defects: object[]) =>
  (b: RouteBuilder): Plan => {
    let isPlanted = false;
    build(b);
    const plant = (fields: object) => () => {
      Object.assign(b.components.target, fields);
      isPlanted = true;
    };
    return { target, scopes: ['', 'target'], defects: defects.map(plant), isHarmed: () => isPlanted };
  };

const clients = (b: RouteBuilder, fields = {}, name = 'users') =>
  b.add(
    'clients',
    {
      rate: '60/s',
      keys: 3,
      reads: '60%',
      calls: b.pick(
        () => 'target',
        () => b.add('server', { calls: 'target' }),
      )(),
      ...fields,
    },
    name,
  );

function replicated(b: RouteBuilder): void {
  b.add(b.pick('kv store', 'sql database'), { replicas: b.pick(1, 2), 'read from': 'primary' }, 'target');
  clients(b);
}

function divided(b: RouteBuilder): void {
  b.add(b.pick('kv store', 'sql database'), { replicas: 2, 'failover policy': 'majority' }, 'target');
  // A primary does harm only if clients can reach it.
  for (const name of ['users', 'others']) clients(b, { calls: { target: { timeout: '200ms' } } }, name);
  b.faults.push({
    partition: [
      ['users', 'target.1'],
      ['others', 'target.2', 'target.3'],
    ],
    at: b.pick('1s', '2s'),
    for: '3s',
  });
}

function limited(b: RouteBuilder): void {
  const algorithm = b.pick('token bucket', 'sliding window log');
  b.add(
    'rate limiter',
    { rate: '10/s', algorithm, instances: b.pick(2, 3), counters: 'shared', calls: b.add('server') },
    'target',
  );
  clients(b);
}

function queued(b: RouteBuilder): void {
  b.add('workers', { queue: b.add('queue', { ordered: 'yes' }, 'target'), instances: 4, latency: 'exponential 40ms' });
  clients(b, { rate: '25/s', reads: '0%' });
}

function updated(b: RouteBuilder): void {
  b.add('sql database', { isolation: b.pick('repeatable read', 'serializable'), 'service time': '10ms' }, 'target');
  clients(b, { keys: 1, calls: b.add('server', { calls: { target: { update: 'unprotected', retries: 3 } } }) });
}

function contended(b: RouteBuilder): void {
  b.add(
    b.pick('quorum store', 'cassandra'),
    { conflicts: 'version vectors', 'service time': '10ms', cores: 4 },
    'target',
  );
  clients(b, { rate: '30/s', keys: 1, reads: '0%' });
}

const STALE = { 'replication lag': '500ms', 'read from': 'any' };

export const CERTAIN_PLANNERS = {
  'read your writes': certain('always', replicated, STALE),
  'monotonic reads': certain('always', replicated, STALE),
  convergence: certain('within 300ms', replicated, { 'replication lag': '800ms' }),
  updates: certain('never lost', updated, { isolation: 'read committed' }),
  'lost updates': certain('none', updated, { isolation: 'read committed' }),
  'concurrent writes': certain('kept', contended, { conflicts: 'last write wins' }),
  primaries: certain('at most one', divided, { 'failover policy': 'no majority' }),
  'rate limit': certain('kept', limited, { counters: 'local' }),
  'message order': certain('per key', queued, { ordered: 'no' }),
};
