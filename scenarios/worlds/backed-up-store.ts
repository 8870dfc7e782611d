/** Clients write to a store that is backed up continuously and replaced by a restored copy during the run. */
import {
  lastWritesKept,
  linearizable,
  register,
  s,
  sometimes,
  type Check,
  type Duration,
  type Micros,
  type NodeRef,
  type WorldBuilder,
} from '../../sim/index.ts';
import {
  backupServer,
  backupsRestorable,
  client,
  closedLoop,
  drillsPass,
  kvOperations,
  meetsRpo,
  openLoop,
  protectedStore,
  recoveryProxy,
  meetsRto,
  type ArchiveProtocol,
  type BackupServerOptions,
  type KvProtocol,
  type PlannedRestore,
  type ProtectedStoreOptions,
  type ProtectedStoreProtocol,
  type ProtectedStoreState,
  type ProxyState,
  type RecoveryProxyProtocol,
} from '../../models/index.ts';
import type { BuildContext } from './variants.ts';

export interface BackedUpStore {
  readonly proxy: NodeRef<RecoveryProxyProtocol>;
  readonly backup: NodeRef<ArchiveProtocol>;
  readonly stores: readonly NodeRef<ProtectedStoreProtocol>[];
}

export interface BackedUpStoreOptions extends Pick<ProtectedStoreOptions, 'standby'>, BuildContext {
  /** The total number of operations per second. */
  readonly rate: number;
  readonly keys: number;
  readonly backup: Omit<BackupServerOptions, 'source'>;
  readonly restore: PlannedRestore;
}

const CLIENTS = 4;

/** Adds `proxy`, `backup`, the stores s1 and s2, and clients c1…. The first store serves until the planned restore. */
export function backedUpStore(options: BackedUpStoreOptions): BackedUpStore {
  const { world, duration, rate, keys, standby = 'cold', restore } = options;
  world.links({ transport: 'stream' });
  const proxy = world.ref<RecoveryProxyProtocol>('proxy');
  const backup = world.ref<ArchiveProtocol>('backup');
  const stores = world.refs<ProtectedStoreProtocol>('s', 2);
  // A crash of the active store does not trigger a restore, because its disk still has all the data.
  world.node(proxy, { actor: recoveryProxy({ stores, failoverAfter: 'never', planned: [restore] }) });
  // The disk may reorder writes, so any subset of unsynced writes survives a crash.
  world.node(backup, { actor: backupServer({ source: proxy, ...options.backup }), disk: { crashKeeps: 'subset' } });
  for (const store of stores) world.node(store, { actor: protectedStore({ backup, source: proxy, standby }) });
  const actor = client<KvProtocol>({
    target: proxy,
    workload: openLoop({ rate: rate / CLIENTS, until: duration - s(1) }),
    timeout: s(1),
    ...kvOperations({ keys, readShare: 0.5 }),
  });
  for (const ref of world.refs<Record<never, never>>('c', CLIENTS)) world.node(ref, { actor });
  return { proxy, backup, stores };
}

/** Adds an operator who deletes the first keys one by one, for one second at most. */
export function mistakenDeletion(options: {
  readonly world: WorldBuilder;
  readonly proxy: NodeRef<KvProtocol>;
  readonly at: Micros;
  readonly keys: number;
}): void {
  const { world, proxy, at, keys } = options;
  const actor = client<KvProtocol>({
    role: 'operator',
    target: proxy,
    workload: closedLoop({ users: 1, from: at, until: at + s(1), operations: keys }),
    operation(_ctx, n) {
      const key = `k${n + 1}`;
      return { message: 'remove', payload: { key }, key };
    },
  });
  world.node('operator', { actor });
}

export const objectives = (
  { proxy }: BackedUpStore,
  { loss, away }: { readonly loss: Duration; readonly away: Duration },
): readonly Check[] => [
  meetsRpo({ proxy, objective: loss }),
  meetsRto({ proxy, objective: away, excuse: 'faults' }),
  sometimes('a backup is taken', (view) => view.metrics.counter('backup', 'full copies').value > 0, {
    roles: ['backup'],
  }),
];

export const drilled = ({ backup, proxy, stores }: BackedUpStore): readonly Check[] => [
  backupsRestorable({ backup }),
  drillsPass({ backup, proxy, stores, checks: [linearizable(register())] }),
];

/** Checks that the active store has the last acknowledged write of every key. */
export const noWriteMissing = ({ proxy, stores }: BackedUpStore): Check =>
  lastWritesKept({
    values(view) {
      const serving = stores[view.state<ProxyState>(proxy)?.serving ?? 0];
      return serving === undefined ? undefined : view.state<ProtectedStoreState>(serving)?.rows;
    },
  });
