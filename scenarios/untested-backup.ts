/** A store is lost, and its backups turn out to be unreadable. */
import { count, crash, holds, ms, s, span, violates, type Micros } from '../sim/index.ts';
import { backedUpStore, drilled, objectives } from './worlds/backed-up-store.ts';
import { RECOVERABLE_FAULTS, EXCEPT_BANDWIDTH, healingNemesis } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

/**
 * The faults allowed on the backup server exclude network faults. Faults continue until shortly before the store is
 * lost, a connection takes seconds to recover, and no design can restore data that has not reached the backup server.
 */
const WITHIN_REACH = RECOVERABLE_FAULTS.filter(
  (family) => !['partition', 'clog', 'delay', 'loss', 'reorder'].includes(family),
);

const design = defineVariants({
  tags: ['disaster recovery', 'backup', 'restore drill', 'RPO', 'RTO', 'fsync', 'incremental backup'],
  seed: 'unread-backup',
  params: { rate: count(100, { min: 1, max: 1_000, doc: 'operations per second' }) },
  duration: s(18),
  recovery: s(4),
  // Backups are left in the page cache, as `cp` leaves them. The store's machine is destroyed at 13 s.
  build: ({ world, params: { rate }, duration }, { drills }: { drills: Micros | 'off' }) =>
    backedUpStore({
      world,
      duration,
      rate,
      keys: 400,
      backup: { full: s(5), incremental: ms(250), log: 'off', keep: 1, fsync: s(2), drills },
      restore: { at: s(13), old: 'off' },
    }),
  faults: ({ backup }) => [crash({ node: backup, at: s(11.6), for: ms(200) })],
  checks: (built) => objectives(built, { loss: s(1), away: s(4) }),
  nemesis: healingNemesis({
    roles: { store: RECOVERABLE_FAULTS, backup: WITHIN_REACH, proxy: [] },
    families: EXCEPT_BANDWIDTH,
    quietAfter: ms(6_400),
  }),
});

export default linkFixes([
  design({
    name: 'untested-backup',
    title: 'Untested backups',
    question: 'Is the RPO met after the loss of a store when its backups have never been test-restored?',
    explanation:
      'The backup server loses power before some backups reach its disk, but its catalogue still lists them. Nothing reads the backups until the store is lost, and by then the missing data cannot be recovered.',
    fixedBy: ['untested-backup-restore-drills'],
    with: { drills: 'off' },
    expect: violates('loss is within the objective'),
  }),
  design({
    name: 'untested-backup-restore-drills',
    title: 'Backups verified by restore drills',
    question: 'Are the RPO and RTO met after the loss of a store when drills continually restore its backups?',
    explanation:
      'Regular drills restore all backups to a scratch table, so a damaged one is found while the store still exists. A new full backup is then taken immediately.',
    params: { drills: span('500ms', 'interval between restore drills') },
    with: ({ drills }) => ({ drills }),
    checks: (built) => [...objectives(built, { loss: s(1), away: s(4) }), ...drilled(built)],
    expect: holds(),
  }),
]);
