/** Mutants of backups and restores. */
import type { Mutant } from './mutant.ts';

export const BACKUP_MUTANTS: readonly Mutant[] = [
  {
    name: 'drained-log-not-fetched',
    bug: 'After a drain, the new store serves without the last writes of the old one.',
    file: 'models/backup/recovery-proxy.ts',
    find: "return yield* ctx.call(store, 'restore', { ...target, until: position }, { timeout: RESTORE_DEADLINE });",
    replace: 'return reached;',
    scenario: 'write-during-restore-drained',
    profile: 'mixed',
    property: 'loss is within the objective',
  },
  {
    name: 'mistake-replayed',
    bug: 'A restore that should skip deletions applies them again.',
    file: 'models/backup/archive.ts',
    find: 'changes.filter((change) => !isUndone(change))',
    replace: 'changes',
    scenario: 'replicated-deletion-pitr',
    profile: 'mixed',
    property: 'the last acknowledged write is kept',
  },
  {
    name: 'drill-without-consequence',
    bug: 'A restore drill replaces unreadable backups only if the log is incomplete too.',
    file: 'models/backup/backup-server.ts',
    find: 'if (bad.length === 0 && !isShort) return;',
    replace: 'if (bad.length === 0 || !isShort) return;',
    scenario: 'untested-backup-restore-drills',
    profile: 'disks',
    property: 'loss is within the objective',
  },
];
