/** All participants have voted yes, and the coordinator crashes before it decides. */
import { holds, number, s, violates } from '../sim/index.ts';
import { blockedChecks, blockedFaults, commitGroup, crashesOnly, OUTCOME_KNOWN } from './worlds/commit-group.ts';
import { defineVariants } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['transactions', 'two-phase commit', '2PC', 'three-phase commit', '3PC', 'distributed transaction'],
  seed: 'blocked-commit',
  params: { rate: number(40, { min: 1, max: 200, doc: 'transfers per second' }) },
  duration: s(9),
  recovery: s(1),
  build: ({ world, params, duration }, own: { protocol: 'two-phase' | 'three-phase' }) =>
    commitGroup({ world, ...own, rate: params.rate, duration }),
  faults: blockedFaults,
  nemesis: crashesOnly,
});

export default [
  // Two-phase commit is atomic but blocking. Only the coordinator may decide, so participants hold their locks until it
  // restarts, however long that takes.
  design({
    name: 'blocked-commit',
    title: 'Two-phase commit blocked by a coordinator crash',
    question:
      'How long do participants hold their locks when the coordinator crashes between the vote and the decision?',
    with: { protocol: 'two-phase' },
    checks: (group) => blockedChecks(group, true),
    expect: violates(OUTCOME_KNOWN),
  }),
  // The surviving participants finish every transaction without the coordinator. This is guaranteed only for crashes:
  // three-phase commit assumes that a silent node is dead, and partitioned-commit-three-phase shows what happens when that is wrong.
  design({
    name: 'blocked-commit-three-phase',
    title: 'Non-blocking three-phase commit',
    question:
      'With three-phase commit, do the surviving participants finish their transactions while the coordinator is down?',
    with: { protocol: 'three-phase' },
    checks: (group) => blockedChecks(group, false),
    expect: holds(),
  }),
];
