/** Clients of a store that is copied while they write, and that is replaced by another one while the run lasts. */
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

export interface BackedUpStore {
  readonly proxy: NodeRef<RecoveryProxyProtocol>;
  readonly backup: NodeRef<ArchiveProtocol>;
  readonly stores: readonly NodeRef<ProtectedStoreProtocol>[];
}

export interface BackedUpStoreOptions extends Pick<ProtectedStoreOptions, 'standby'> {
  readonly world: WorldBuilder;
  readonly duration: Micros;
  /** Operations a second, of all clients together. */
  readonly rate: number;
  readonly keys: number;
  readonly backup: Omit<BackupServerOptions, 'source'>;
  readonly restore: PlannedRestore;
}

const CLIENTS = 4;

/** Places `proxy`, `backup`, the stores s1 and s2, and clients c1…. The first store is in service until the planned restore. */
export function backedUpStore(options: BackedUpStoreOptions): BackedUpStore {
  const { world, duration, rate, keys, standby = 'cold', restore } = options;
  world.links({ transport: 'stream' });
  const proxy = world.ref<RecoveryProxyProtocol>('proxy');
  const backup = world.ref<ArchiveProtocol>('backup');
  const stores = world.refs<ProtectedStoreProtocol>('s', 2);
  // A crash of the store in service is no reason to replace it: its disk has everything.
  world.node(proxy, { actor: recoveryProxy({ stores, silence: 'never', planned: [restore] }) });
  // A disk writes in the order that suits it.
  world.node(backup, { actor: backupServer({ source: proxy, ...options.backup }), disk: { crashKeeps: 'subset' } });
  for (const store of stores) world.node(store, { actor: protectedStore({ backup, source: proxy, standby }) });
  const actor = client<KvProtocol>({
    target: proxy,
    workload: openLoop({ rate: rate / CLIENTS, until: duration - s(1) }),
    deadline: s(1),
    ...kvOperations({ keys, readShare: 0.5 }),
  });
  for (const ref of world.refs<Record<never, never>>('c', CLIENTS)) world.node(ref, { actor });
  return { proxy, backup, stores };
}

/** Somebody removes the first keys, one after the other, and gives up after a second. */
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
  sometimes('a copy was taken', (view) => view.metrics.counter('backup', 'full copies').value > 0, {
    roles: ['backup'],
  }),
];

export const drilled = ({ backup, proxy, stores }: BackedUpStore): readonly Check[] => [
  backupsRestorable({ backup }),
  drillsPass({ backup, proxy, stores, checks: [linearizable(register())] }),
];

/** Whoever is in service has them. */
export const nothingGone = ({ proxy, stores }: BackedUpStore): Check =>
  lastWritesKept({
    values(view) {
      const serving = stores[view.state<ProxyState>(proxy)?.serving ?? 0];
      return serving === undefined ? undefined : view.state<ProtectedStoreState>(serving)?.rows;
    },
  });
