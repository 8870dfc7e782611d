/**
 * Backup and restore for disaster recovery: online backups, log shipping, point-in-time recovery, standbys, restore
 * drills, and checks for RPO and RTO.
 *
 * `protectedStore` is a key-value store with a hot, warm or cold standby. `backupServer` takes full and incremental
 * backups, ships the log and applies a retention policy. `recoveryProxy` routes clients to the active store and fails
 * over when that store is lost. The models follow PostgreSQL's continuous archiving and standbys, and MySQL's
 * point-in-time recovery past a bad statement.
 *
 * Losing a store loses only the writes that no backup contains. A store that is drained before it is replaced loses
 * nothing. There is one backup server and one proxy, a backup is sent as one message, and a store never truncates its
 * log.
 *
 * ```ts
 * const proxy = world.ref<RecoveryProxyProtocol>('proxy');
 * const backup = world.ref<ArchiveProtocol>('backup');
 * const stores = world.refs<ProtectedStoreProtocol>('s', 2);
 * world.node(proxy, { actor: recoveryProxy({ stores, failoverAfter: '500ms' }) }); // Clients use it like a store.
 * world.node(backup, { actor: backupServer({ source: proxy, full: '10s', log: '200ms', keep: 3, drills: '5s' }) });
 * for (const store of stores) world.node(store, { actor: protectedStore({ backup, source: proxy, standby: 'warm' }) });
 * ```
 *
 * @module orrery/models/backup
 */
export { backupServer, type BackupServerOptions, type BackupServerState } from './backup-server.ts';
export {
  BACKUPS_RESTORABLE,
  backupsRestorable,
  DRILLS_PASS,
  drillsPass,
  type BackupsRestorableOptions,
  type DrillsPassOptions,
} from './drill-checks.ts';
export { MEETS_RPO, meetsRpo, MEETS_RTO, meetsRto, type MeetsRpoOptions, type MeetsRtoOptions } from './objectives.ts';
export { protectedStore, type ProtectedStoreOptions } from './protected-store.ts';
export {
  recoveryProxy,
  type PlannedRestore,
  type RecoveryProxyOptions,
  type RecoveryProxyProtocol,
} from './recovery-proxy.ts';
export type { ArchiveProtocol, ProtectedStoreProtocol, SourceProtocol } from './protocol.ts';
export type { ProxyState } from './proxy-state.ts';
export type { ProtectedStoreState } from './store-state.ts';
