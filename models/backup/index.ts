/**
 * Backup and restore: copies of a living store, standbys, and what the loss of a store costs.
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
export {
  LOSS_WITHIN,
  meetsRpo,
  RETURN_WITHIN,
  meetsRto,
  type LossWithinOptions,
  type ReturnWithinOptions,
} from './objectives.ts';
export { protectedStore, type ProtectedStoreOptions } from './protected-store.ts';
export {
  recoveryProxy,
  type PlannedRestore,
  type RecoveryProxyOptions,
  type RecoveryProxyProtocol,
} from './recovery-proxy.ts';
export type { ArchiveProtocol, ProtectedStoreProtocol, SourceProtocol } from './protocol.ts';
export type { ProxyState } from './service-record.ts';
export type { ProtectedStoreState } from './store-state.ts';
export * from './deprecated.ts';
