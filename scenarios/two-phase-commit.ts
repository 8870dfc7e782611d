/** A two-phase commit coordinator loses power after it has sent its decision to some of the participants. */
import { holds, ms, number, s, violates } from '../sim/index.ts';
import {
  commitGroup,
  commitNemesis,
  isBlocked,
  lostDecisionChecks,
  lostDecisionFaults,
} from './worlds/commit-group.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['transactions', 'two-phase commit', '2PC', 'distributed transaction', 'atomicity', 'WAL', 'fsync'],
  seed: 'lost-decision',
  params: { rate: number(40, { min: 1, max: 200, doc: 'transfers per second' }) },
  duration: s(9),
  recovery: ms(1_500),
  build: ({ world, params, duration }, own: { protocol: 'lazy' | 'two-phase' }) =>
    commitGroup({ world, ...own, rate: params.rate, duration }),
  faults: lostDecisionFaults,
  checks: lostDecisionChecks,
  nemesis: commitNemesis,
});

export default linkFixes([
  design({
    name: 'two-phase-commit-unsynced-decision',
    title: 'Two-phase commit with an unsynced decision',
    question:
      'Is a transfer atomic when the coordinator announces its decision before it is on disk and then loses power?',
    explanation:
      'The coordinator announces a commit before its decision is on disk, and loses power after two of three participants have committed. When the third asks, the restarted coordinator has no record of the transaction and presumes that it aborted. One account is debited and none is credited.',
    fixedBy: ['two-phase-commit-forced-log'],
    with: { protocol: 'lazy' },
    expect: violates('all nodes reach the same decision', {
      also: ['decisions and votes are final', 'the total balance is conserved'],
    }),
  }),
  design({
    name: 'two-phase-commit-forced-log',
    title: 'Two-phase commit with a forced log write',
    question: 'Is two-phase commit atomic when the decision is forced to disk, and are participants blocked meanwhile?',
    explanation:
      'The decision is on disk before any participant receives it, so every transfer is atomic. The run also shows the cost: participants that have voted yes are blocked while the coordinator is down.',
    with: { protocol: 'two-phase' },
    checks: (group) => [...lostDecisionChecks(group), isBlocked(group.participants)],
    expect: holds(),
  }),
]);
