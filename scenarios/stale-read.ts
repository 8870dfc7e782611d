/** A read goes to replicas that the latest write has not reached yet. */
import { count, holds, s, span, violates } from '../sim/index.ts';
import { HEALING_PROFILES } from './worlds/tolerated-faults.ts';
import { quorumGroup, quorumGroupChecks, quorumGroupFaults, type QuorumGroupOptions } from './worlds/quorum-group.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'replication',
    'quorum',
    'stale read',
    'read repair',
    'ABD',
    'linearizability',
    'replication lag',
    'quorum consensus',
    'N/R/W',
  ],
  seed: 'stale-read',
  params: { faultFor: span('4s', 'how long the links are slow and cut') },
  duration: s(12),
  recovery: s(2),
  build: ({ world, duration }, own: Omit<QuorumGroupOptions, 'world' | 'duration'>) =>
    quorumGroup({ world, duration, ...own }),
  faults: (group) => quorumGroupFaults(group, { at: s(3), for: group.params.faultFor }),
  checks: quorumGroupChecks,
  nemesis: { profiles: HEALING_PROFILES },
});

const quorumsOf = (size: number) => ({
  readQuorum: count(size, { min: 1, max: 3, doc: 'read quorum R: responses that a read needs, out of 3' }),
  writeQuorum: count(size, { min: 1, max: 3, doc: 'write quorum W: acknowledgements that a write needs, out of 3' }),
});

export default linkFixes([
  design({
    name: 'stale-read',
    title: 'Quorums that do not intersect',
    question: 'Can a read miss a completed write when R + W ≤ N?',
    explanation:
      'A write is acknowledged by one replica of three, and a read asks only one. With R + W ≤ N the two quorums need not intersect, so a read can go to a replica that the write has not reached.',
    fixedBy: ['stale-read-write-back'],
    params: quorumsOf(1),
    with: ({ readQuorum, writeQuorum }) => ({ readRepair: 'none', readQuorum, writeQuorum }),
    expect: violates(['linearizable register', 'quorums intersect']),
  }),
  design({
    name: 'stale-read-no-write-back',
    title: 'Quorum reads without write-back',
    question: 'Is R + W > N enough for linearizable reads?',
    explanation:
      'Every read sees every completed write, but a write in progress is seen by c2 and then missed by c3 (new-old inversion). Intersecting quorums alone give only a regular register.',
    fixedBy: ['stale-read-write-back'],
    params: quorumsOf(2),
    with: ({ readQuorum, writeQuorum }) => ({ readRepair: 'none', readQuorum, writeQuorum }),
    expect: violates('linearizable register'),
  }),
  design({
    name: 'stale-read-write-back',
    title: 'Quorum reads with write-back (ABD)',
    question: 'Is a majority-quorum register linearizable when reads write back the value that they return?',
    explanation:
      'Majorities intersect, and a read writes its result back to a majority before it returns, so no later read can return an older value (the ABD algorithm).',
    params: quorumsOf(2),
    with: ({ readQuorum, writeQuorum }) => ({ readRepair: 'write-back', readQuorum, writeQuorum }),
    expect: holds(),
  }),
]);
