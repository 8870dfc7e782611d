/** An operator deletes orders by mistake, and the deletion is replicated to the standby immediately. */
import { count, diskSlow, holds, ms, s, violates } from '../sim/index.ts';
import type { PlannedRestore } from '../models/index.ts';
import { backedUpStore, mistakenDeletion, noWriteMissing, objectives } from './worlds/backed-up-store.ts';
import { RECOVERABLE_FAULTS, EXCEPT_BANDWIDTH, healingNemesis } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['disaster recovery', 'backup', 'point-in-time recovery', 'PITR', 'hot standby', 'RPO', 'RTO'],
  seed: 'copied-deletion',
  params: { rate: count(100, { min: 1, max: 1_000, doc: 'operations per second' }) },
  duration: s(18),
  recovery: s(3),
  // The deletion happens at 6 s and is noticed at 12 s.
  build({ world, params: { rate }, duration }, { undo }: Pick<PlannedRestore, 'undo'>) {
    const restore = { at: s(12), ...(undo === undefined ? {} : { undo }) };
    const built = backedUpStore({
      world,
      duration,
      rate,
      keys: 400,
      standby: 'hot',
      backup: { full: s(4), keep: 4 },
      restore,
    });
    mistakenDeletion({ world, proxy: built.proxy, at: s(6), keys: 60 });
    return built;
  },
  faults: ({ backup }) => [diskSlow({ node: backup, at: s(5), for: s(2), factor: 10 })],
  checks: (built) => [noWriteMissing(built), ...objectives(built, { loss: 0, away: s(4) })],
  nemesis: healingNemesis({
    // The store has no clock faults, because the restore finds the mistake by the timestamps in the store's log.
    roles: {
      store: RECOVERABLE_FAULTS.filter((family) => family !== 'clock'),
      backup: RECOVERABLE_FAULTS,
      proxy: [],
      operator: [],
    },
    families: EXCEPT_BANDWIDTH,
    // A retried deletion, up to three seconds later, must arrive before the mistake is noticed.
    quietAfter: ms(9_500),
  }),
});

export default linkFixes([
  design({
    name: 'replicated-deletion',
    title: 'Replication is not a backup',
    question: 'Does failing over to a hot standby restore data that was deleted by mistake?',
    explanation:
      'An operator deletes orders by mistake. The hot standby mirrors the store, including its deletions, so failing over to it restores nothing.',
    fixedBy: ['replicated-deletion-pitr'],
    expect: violates('the last acknowledged write is kept'),
  }),
  design({
    name: 'replicated-deletion-pitr',
    title: 'Point-in-time recovery',
    question: 'Do a backup and log replay restore deleted data without losing later writes?',
    explanation:
      'The restore loads the latest backup from before the mistake and replays every later change except the deletions. The deleted orders return, and no later write is lost.',
    with: { undo: { from: s(6), to: s(12) } },
    expect: holds(),
  }),
]);
