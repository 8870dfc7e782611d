/** The network partitions during distributed transactions, and each side presumes that the other is dead. */
import { holds, ms, number, s, violates } from '../sim/index.ts';
import { commitGroup, splitChecks, splitFaults, splitNemesis } from './worlds/commit-group.ts';
import { defineVariants } from './worlds/variants.ts';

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

export default [
  // Three-phase commit does not block, so each side finishes the transactions independently. Participants that know
  // that all voted yes commit, and the others abort.
  design({
    name: 'partitioned-commit-three-phase',
    title: 'Three-phase commit in a partition',
    question: 'Is three-phase commit atomic during a network partition?',
    with: { protocol: 'three-phase' },
    checks: (group) => splitChecks(group, false),
    expect: violates('all nodes reach the same decision', { also: ['the total balance is conserved'] }),
  }),
  // Two-phase commit blocks until the partition heals, and stays atomic.
  design({
    name: 'partitioned-commit-two-phase',
    title: 'Two-phase commit in a partition',
    question: 'Is two-phase commit atomic during a network partition?',
    with: { protocol: 'two-phase' },
    checks: (group) => splitChecks(group, true),
    expect: holds(),
  }),
];
