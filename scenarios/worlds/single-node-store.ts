/** Clients read and write a single-node store, so only its storage engine protects their data. */
import { linearizable, register, s, type Actor, type Check, type CpuOptions, type NodeRef } from '../../sim/index.ts';
import {
  btree,
  client,
  engineStore,
  kvOperations,
  lsm,
  openLoop,
  type BtreeOptions,
  type ClientOptions,
  type ClientState,
  type EngineState,
  type EngineStoreOptions,
  type EngineStoreState,
  type KvOperationsOptions,
  type KvProtocol,
  type NoMessages,
  type ScanProtocol,
  type StorageEngine,
} from '../../models/index.ts';
import { RECOVERABLE_FAULTS, EXCEPT_BANDWIDTH, healingNemesis } from './tolerated-faults.ts';
import { someCount } from './stateful-checks.ts';
import type { BuildContext } from './variants.ts';

export interface SingleNodeStore {
  readonly clients: readonly NodeRef[];
  readonly store: NodeRef<KvProtocol>;
}

export interface SingleNodeStoreOptions
  extends Pick<EngineStoreOptions<EngineState>, 'afterFailedSync' | 'fsync'>, BuildContext {
  /** The total number of operations per second. */
  readonly rate: number;
  readonly engine: 'btree' | 'lsm';
  readonly keys: number;
  readonly protection?: BtreeOptions['protection'];
}

const CLIENTS = 4;

/** Creates an engine with small pages and tables, so that crashes interrupt checkpoints, splits and compactions. */
const engineFrom = ({ engine, protection = 'page-images' }: SingleNodeStoreOptions): StorageEngine<EngineState> =>
  (engine === 'btree'
    ? btree({ leafRows: 4, fanOut: 4, checkpointAfter: 5, protection })
    : lsm({ memoryRows: 20, compactionTrigger: 2, ratio: 4 })) as unknown as StorageEngine<EngineState>;

/** Adds `store` and clients c1…. */
export function singleNodeStore(options: SingleNodeStoreOptions): SingleNodeStore {
  const { world, duration, rate, afterFailedSync = 'stop', fsync = 'group' } = options;
  return storeAndClients({
    world,
    duration,
    rate,
    store: { engine: engineFrom(options), afterFailedSync, fsync },
    operations: keyedOperations({ keys: options.keys, readShare: 0.5 }),
  });
}

/** The client operations for a store that also supports scans. */
export type ScannedOperations = Required<Pick<ClientOptions<KvProtocol & ScanProtocol>, 'operation' | 'outcome'>>;

/** Returns `kvOperations`, typed for a store that also supports scans. */
export const keyedOperations = (options: KvOperationsOptions): ScannedOperations =>
  kvOperations(options) as unknown as ScannedOperations;

interface StoreAndClientsOptions extends Pick<SingleNodeStoreOptions, 'world' | 'duration' | 'rate'> {
  readonly store: EngineStoreOptions<EngineState>;
  readonly operations: ScannedOperations;
  readonly cpu?: CpuOptions;
  /** The number of keys that an extra client preloads before the other clients start. */
  readonly loaded?: number;
}

/** The time at which the other clients start after a preload. */
const LOADED = s(3);

/** Like `singleNodeStore`, with any store and operations. */
export function storeAndClients(options: StoreAndClientsOptions): SingleNodeStore {
  const { world, duration, rate, operations, cpu, loaded } = options;
  world.links({ transport: 'stream' });
  const store = world.node<EngineStoreState, KvProtocol & ScanProtocol>('store', {
    actor: engineStore(options.store),
    ...(cpu === undefined ? {} : { cpu }),
  });
  const actor = client<KvProtocol & ScanProtocol>({
    target: store,
    workload: openLoop({
      rate: rate / CLIENTS,
      until: duration - s(2),
      ...(loaded === undefined ? {} : { from: LOADED }),
    }),
    timeout: s(2),
    ...operations,
  });
  if (loaded !== undefined) world.node('loader', { actor: loader(store, loaded) });
  const clients = world.refs<Record<never, never>>('c', CLIENTS);
  for (const ref of clients) world.node(ref, { actor });
  return { clients, store };
}

function loader(target: NodeRef<KvProtocol>, keys: number): Actor<ClientState, NoMessages> {
  return client<KvProtocol>({
    target,
    workload: openLoop({ gap: Math.floor(LOADED / (2 * keys)), operations: keys }),
    timeout: s(2),
    operation(ctx, n) {
      const key = `k${1 + (n % keys)}`;
      const value = `${ctx.self.id}-${n}`;
      return { message: 'put', payload: { key, value }, f: 'write', key, input: value };
    },
  });
}

export const singleNodeStoreChecks = ({ store }: SingleNodeStore): readonly Check[] => [
  linearizable(register()),
  someCount('a write waits for fsync', [store], 'syncs waited for', { roles: ['store'] }),
];

/** The store has the only copy of the data, so it must restart with its disk. */
export const singleNodeStoreNemesis = healingNemesis({
  roles: { store: RECOVERABLE_FAULTS },
  families: EXCEPT_BANDWIDTH,
  quietAfter: s(6),
});
