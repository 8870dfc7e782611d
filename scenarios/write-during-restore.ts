/** A store is replaced by a restored backup while clients keep writing to it. */
import { choice, count, crash, holds, linearizable, ms, register, s, violates } from '../sim/index.ts';
import type { PlannedRestore, ProtectedStoreOptions } from '../models/index.ts';
import { backedUpStore, objectives } from './worlds/backed-up-store.ts';
import { RECOVERABLE_FAULTS, EXCEPT_BANDWIDTH, healingNemesis } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['disaster recovery', 'backup', 'restore', 'cutover', 'data migration', 'RPO', 'warm standby', 'cold standby'],
  seed: 'write-during-restore',
  params: {
    rate: count(100, { min: 1, max: 1_000, doc: 'operations per second' }),
    standby: choice<NonNullable<ProtectedStoreOptions['standby']>>(
      'warm',
      ['hot', 'warm', 'cold'],
      'standby mode of the replacement store',
    ),
  },
  duration: s(14),
  recovery: s(3),
  build: ({ world, params: { rate, standby }, duration }, { old }: Required<Pick<PlannedRestore, 'old'>>) =>
    backedUpStore({ world, duration, rate, keys: 50, standby, backup: { full: s(4) }, restore: { at: s(8), old } }),
  faults: ({ stores: [store] }) => (store === undefined ? [] : [crash({ node: store, at: s(3), for: ms(500) })]),
  checks: (built) => [linearizable(register()), ...objectives(built, { loss: 0, away: s(4) })],
  nemesis: healingNemesis({
    roles: { store: RECOVERABLE_FAULTS, backup: RECOVERABLE_FAULTS, proxy: [] },
    families: EXCEPT_BANDWIDTH,
    quietAfter: s(4),
  }),
});

export default linkFixes([
  design({
    name: 'write-during-restore',
    title: 'Writes lost during a restore',
    question: 'Are writes lost when a store is replaced by its restored backup while clients keep writing?',
    explanation:
      'To avoid downtime, the old store serves until the new one is ready. The writes that it acknowledges after the backup was taken are lost.',
    fixedBy: ['write-during-restore-drained'],
    with: { old: 'on' },
    expect: violates('loss is within the objective', { also: ['linearizable register'] }),
  }),
  design({
    name: 'write-during-restore-drained',
    title: 'Restore with a drained cutover',
    question: 'Can a store be replaced by its restored backup without data loss if it is drained first?',
    explanation:
      'Most data is copied while the old store serves. It is then drained: it stops accepting requests, and the rest of its log is replayed before the new store serves.',
    with: { old: 'drained' },
    expect: holds(),
  }),
]);
