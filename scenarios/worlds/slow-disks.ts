/**
 * Stores with one client each, on disks so slow that a low request rate keeps them busy. Faults therefore interrupt
 * syncs, compactions and splits.
 */
import { always, constant, crashLoop, ms, s } from '../../sim/index.ts';
import type { Check, DiskOptions, Fault, Micros, NodeRef } from '../../sim/index.ts';
import {
  client,
  engineStore,
  kvOperations,
  openLoop,
  type EngineState,
  type EngineStoreOptions,
  type EngineStoreState,
  type KvProtocol,
} from '../../models/index.ts';
import { singleNodeStoreChecks, type SingleNodeStore } from './single-node-store.ts';
import type { BuildContext } from './variants.ts';

/** The nodes of the world. `store` is the first of `stores`. */
export interface SlowDisks extends SingleNodeStore {
  readonly stores: readonly NodeRef[];
}

interface SlowDisksOptions<S extends EngineState> extends Pick<DiskOptions, 'crashKeeps'>, BuildContext {
  readonly store: EngineStoreOptions<S>;
  /**
   * The number of stores.
   * @defaultValue `1`
   */
  readonly shards?: number;
  /** The number of keys in each store. `rate` is its number of operations per second. */
  readonly keys: number;
  readonly rate: number;
  /**
   * The fraction of writes that delete their key.
   * @defaultValue `0`
   */
  readonly removals?: number;
}

/** Adds stores s1… and their clients c1…. */
export function slowDisks<S extends EngineState>(options: SlowDisksOptions<S>): SlowDisks {
  const { world, duration, store, shards = 1, keys, rate, removals = 0, ...disk } = options;
  world.links({ transport: 'stream' });
  const stores = Array.from({ length: shards }, (_, i) =>
    world.node<EngineStoreState<S>, KvProtocol>(`s${i + 1}`, {
      actor: engineStore(store),
      disk: { fsync: constant(ms(30)), ...disk },
    }),
  );
  const clients = stores.map((target, i) => {
    const { operation, outcome } = kvOperations({ keys });
    const actor = client<KvProtocol>({
      target,
      workload: openLoop({ rate, until: duration - s(1) }),
      outcome,
      operation(ctx, n, draws, intended) {
        const request = operation(ctx, n, draws, intended);
        // Shards hold separate rows even if their keys are equal, so the history prefixes each key with its shard.
        const key = `${target.id}.${request.key}`;
        if (request.message !== 'put' || draws.next() >= removals) return { ...request, key };
        return { message: 'remove', payload: { key: request.payload.key }, f: 'write', key, input: null };
      },
    });
    return world.node(`c${i + 1}`, { actor });
  });
  return { clients, stores, store: stores[0] as NodeRef<KvProtocol> };
}

/** Crashes a node repeatedly, because not every power failure comes at a critical moment. */
export const powerFlickers = (node: NodeRef, at: Micros, length: Micros): Fault =>
  crashLoop({ node, at, for: length, every: ms(290), down: ms(1) });

export const STORE_RESTARTS = 'a store can restart after a crash';

export const slowDisksChecks = (built: SlowDisks): readonly Check[] => [
  always(
    STORE_RESTARTS,
    (view) => {
      for (const store of built.stores) {
        const refused = view.state<EngineStoreState>(store)?.engine.refused;
        if (refused !== undefined) return `${store.id} does not start: “${refused}”`;
      }
      return true;
    },
    { roles: ['store'] },
  ),
  ...singleNodeStoreChecks(built),
];
