/** The network partitions during distributed transactions, and each side presumes that the other is dead. */
import { holds, ms, number, s, violates } from '../sim/index.ts';
import { commitGroup, splitChecks, splitFaults, splitNemesis } from './worlds/commit-group.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['transactions', 'three-phase commit', '3PC', 'two-phase commit', '2PC', 'network partition', 'atomicity'],
  seed: 'split-commit',
  params: { rate: number(40, { min: 1, max: 200, doc: 'transfers per second' }) },
  duration: s(9),
  recovery: ms(1_500),
  build: ({ world, params, duration }, own: { protocol: 'two-phase' | 'three-phase' }) =>
    commitGroup({ world, ...own, rate: params.rate, duration }),
  faults: splitFaults,
  nemesis: splitNemesis,
});

export default linkFixes([
  design({
    name: 'partitioned-commit-three-phase',
    title: 'Three-phase commit in a partition',
    question: 'Is three-phase commit atomic during a network partition?',
    explanation:
      'Three-phase commit assumes that a silent node is dead, so each side of the partition finishes the transaction by itself. Participants that know that all have voted yes commit, and those on the other side abort.',
    fixedBy: ['partitioned-commit-two-phase'],
    with: { protocol: 'three-phase' },
    checks: (group) => splitChecks(group, false),
    expect: violates('all nodes reach the same decision', { also: ['the total balance is conserved'] }),
  }),
  design({
    name: 'partitioned-commit-two-phase',
    title: 'Two-phase commit in a partition',
    question: 'Is two-phase commit atomic during a network partition?',
    explanation:
      'Only the coordinator decides, so participants that cannot reach it wait until the partition heals. They are blocked meanwhile, but all of them reach the same decision.',
    with: { protocol: 'two-phase' },
    checks: (group) => splitChecks(group, true),
    expect: holds(),
  }),
]);
