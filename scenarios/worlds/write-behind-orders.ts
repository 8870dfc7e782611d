/**
 * Clients place orders, each under its own key, and read them back through a write-behind cache in front of a database.
 * Variants differ only in where the cache keeps unflushed writes.
 */
import {
  crash,
  linearizable,
  ms,
  noAcknowledgedWriteLost,
  register,
  s,
  sometimes,
  type Check,
  type Context,
  type Fault,
  type Micros,
  type NodeRef,
  type RandomSource,
  type RunView,
} from '../../sim/index.ts';
import {
  cache as readThrough,
  client,
  kvOperations,
  kvStore,
  lru,
  openLoop,
  writeBehind,
  type ClientState,
  type KeyOrder,
  type KvProtocol,
  type KvStoreState,
  type RequestOf,
  type WriteBehindState,
} from '../../models/index.ts';
import { cacheChecks } from './cache-checks.ts';
import { RECOVERABLE_FAULTS, EXCEPT_BANDWIDTH, healingNemesis } from './tolerated-faults.ts';
import type { BuildContext } from './variants.ts';

export interface WriteBehindOrders {
  readonly clients: readonly NodeRef[];
  readonly cache: NodeRef<KvProtocol>;
  readonly database: NodeRef<KvProtocol>;
}

export interface WriteBehindOrdersOptions extends BuildContext {
  /** The total number of operations per second. */
  readonly rate: number;
  /** The interval between flushes. */
  readonly flush: Micros;
  /** Whether the cache also writes unflushed entries to its own disk. */
  readonly journal: boolean;
  /**
   * Whether the cache writes to the database before it acknowledges, and so has nothing to flush.
   * @defaultValue `false`
   */
  readonly writesThrough?: boolean;
}

const CLIENTS = 4;
/** The number of clean entries in the cache. Older orders are read from the database again. */
const CAPACITY = 100;

/** Adds `database`, `cache` and clients c1…. A crash of either server is a power failure. */
export function writeBehindOrders(options: WriteBehindOrdersOptions): WriteBehindOrders {
  const { world, duration, rate, flush, journal } = options;
  world.links({ transport: 'stream' });
  const database = world.node<KvStoreState, KvProtocol>('database', {
    actor: kvStore({ role: 'database' }),
    disk: { crashKeeps: 'nothing' },
  });
  const table = { store: database, capacity: CAPACITY, policy: lru() };
  const cache: NodeRef<KvProtocol> =
    options.writesThrough === true
      ? world.node('cache', { actor: readThrough({ ...table, onWrite: 'update' }) })
      : world.node<WriteBehindState<KeyOrder>, KvProtocol>('cache', {
          actor: writeBehind({ ...table, every: flush, journal }),
          disk: { crashKeeps: 'nothing' },
        });
  const actor = client<KvProtocol>({
    target: cache,
    workload: openLoop({ rate: rate / CLIENTS, until: duration - s(2) }),
    timeout: s(2),
    operation: order,
    outcome: kvOperations().outcome,
  });
  const clients = world.refs<Record<never, never>>('c', CLIENTS);
  for (const ref of clients) world.node(ref, { actor });
  return { clients, cache, database };
}

/**
 * Generates the next operation. Each order is written once, and one operation in three reads one of the client's recent
 * orders.
 */
function order(ctx: Context<ClientState>, n: number, draws: RandomSource): RequestOf<KvProtocol> {
  const looks = draws.next() < 1 / 3;
  const key = `order-${ctx.self.id}-${looks ? Math.max(0, n - 1 - Math.floor(draws.next() * 8)) : n}`;
  if (looks) return { message: 'get', payload: { key }, f: 'read', key };
  return { message: 'put', payload: { key, value: key }, f: 'write', key, input: key };
}

/** Crashes the cache. */
export const cacheCrash = ({ cache }: WriteBehindOrders): Fault[] => [crash({ node: cache, at: s(4), for: ms(500) })];

/** Returns the orders that are in the database or waiting to be flushed to it. */
function orders(view: RunView, { cache, database }: WriteBehindOrders): readonly unknown[] | undefined {
  const stored = view.state<KvStoreState>(database);
  const held = view.state<Partial<WriteBehindState<KeyOrder>>>(cache);
  if (stored === undefined || held === undefined) return undefined;
  return [...stored.values.values(), ...[...(held.dirty?.values() ?? [])].map(({ value }) => value)];
}

export const orderChecks = (group: WriteBehindOrders): readonly Check[] => [
  noAcknowledgedWriteLost({ survivors: (view) => orders(view, group) }),
  linearizable(register()),
  ...cacheChecks('cache', CAPACITY),
];

export const writeBehindChecks = (group: WriteBehindOrders): readonly Check[] => [
  ...orderChecks(group),
  sometimes('orders wait to be flushed', (view) => (orderCount(view, group) ?? 0) >= 10, { roles: ['cache'] }),
];

const orderCount = (view: RunView, { cache }: WriteBehindOrders): number | undefined =>
  view.state<WriteBehindState<KeyOrder>>(cache)?.dirty.size;

/** The cache and the database each hold the only copy of some data, so both must restart with their disks. */
export const writeBehindNemesis = healingNemesis({
  roles: { database: RECOVERABLE_FAULTS, cache: RECOVERABLE_FAULTS },
  families: EXCEPT_BANDWIDTH,
  // Goodput is measured from three seconds after the last fault, and clients stop two seconds before the end.
  quietAfter: s(6),
});
