/** Mutants of backups and restores. */
import type { Mutant } from './mutant.ts';

export const BACKUP_MUTANTS: readonly Mutant[] = [
  {
    name: 'drained-log-not-fetched',
    bug: 'The old store is drained, and the new one serves without what came last.',
    file: 'models/backup/recovery-proxy.ts',
    find: "return yield* ctx.call(store, 'restore', { ...target, until: position }, { deadline: RESTORE_DEADLINE });",
    replace: 'return reached;',
    scenario: 'write-during-restore-drained',
    profile: 'mixed',
    property: 'loss is within the objective',
  },
  {
    name: 'mistake-replayed',
    bug: 'A restore that is to leave removals out makes them again.',
    file: 'models/backup/archive.ts',
    find: 'changes.filter((change) => !isUndone(change))',
    replace: 'changes',
    scenario: 'copied-deletion-undone',
    profile: 'mixed',
    property: 'the last acknowledged write is kept',
  },
  {
    name: 'drill-without-consequence',
    bug: 'A drill counts the copies that cannot be read, and replaces them only when the log is short too.',
    file: 'models/backup/backup-server.ts',
    find: 'if (bad.length === 0 && !isShort) return;',
    replace: 'if (bad.length === 0 || !isShort) return;',
    scenario: 'unread-backup-drilled',
    profile: 'disks',
    property: 'loss is within the objective',
  },
];
