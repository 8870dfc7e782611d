/** All participants have voted yes, and the coordinator crashes before it decides. */
import { holds, number, s, violates } from '../sim/index.ts';
import { blockedChecks, blockedFaults, commitGroup, crashesOnly, OUTCOME_KNOWN } from './worlds/commit-group.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'transactions',
    'two-phase commit',
    '2PC',
    'three-phase commit',
    '3PC',
    'distributed transaction',
    'atomic commit',
  ],
  seed: 'blocked-commit',
  params: { rate: number(40, { min: 1, max: 200, doc: 'transfers per second' }) },
  duration: s(9),
  recovery: s(1),
  build: ({ world, params, duration }, own: { protocol: 'two-phase' | 'three-phase' }) =>
    commitGroup({ world, ...own, rate: params.rate, duration }),
  faults: blockedFaults,
  nemesis: crashesOnly,
});

export default linkFixes([
  design({
    name: 'blocked-commit',
    title: 'Two-phase commit blocked by a coordinator crash',
    question:
      'How long do participants hold their locks when the coordinator crashes between the vote and the decision?',
    explanation:
      'All participants have voted yes when the coordinator crashes. In two-phase commit only the coordinator may decide, so they hold their locks until it restarts, however long that takes.',
    fixedBy: ['blocked-commit-three-phase'],
    with: { protocol: 'two-phase' },
    checks: (group) => blockedChecks(group, true),
    expect: violates(OUTCOME_KNOWN),
  }),
  design({
    name: 'blocked-commit-three-phase',
    title: 'Non-blocking three-phase commit',
    question:
      'With three-phase commit, do the surviving participants finish their transactions while the coordinator is down?',
    explanation:
      'An extra phase tells every participant that all have voted yes before any of them commits, so the survivors can finish without the coordinator. This is safe only for crashes: in a network partition, the two sides can decide differently.',
    with: { protocol: 'three-phase' },
    checks: (group) => blockedChecks(group, false),
    expect: holds(),
  }),
]);
