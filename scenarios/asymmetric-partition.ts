/** A one-way partition: the primary receives messages from its replicas, but its own messages do not reach them. */
import { holds, partitionOneWay, s, violates } from '../sim/index.ts';
import { groupParams } from './worlds/group-params.ts';
import { leasedNemesis, replicatedGroup, replicatedGroupChecks } from './worlds/replicated-group.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['replication', 'network partition', 'failover', 'quorum', 'split brain', 'one-way partition'],
  seed: 'asymmetric-partition',
  params: groupParams,
  duration: s(18),
  recovery: s(2),
  build: ({ world, params, duration }, own: { failover: 'naive' | 'quorum' }) =>
    replicatedGroup({ ...params, ...own, world, duration }),
  faults: ({ nodes, params }) => [
    partitionOneWay({ at: s(5), for: params.faultFor, from: nodes.slice(0, 1), to: nodes.slice(1) }),
  ],
  checks: replicatedGroupChecks,
  nemesis: leasedNemesis,
});

export default linkFixes([
  design({
    name: 'asymmetric-partition',
    title: 'Asymmetric network partition',
    question: 'Are acknowledged writes lost when the primary can receive from its replicas but cannot send to them?',
    explanation:
      "The primary's messages do not reach its replicas, so they consider it dead and n2 takes over. Clients still reach the old primary, which keeps acknowledging writes that it cannot replicate. Those writes are discarded when it rejoins.",
    fixedBy: ['asymmetric-partition-quorum'],
    with: { failover: 'naive' },
    expect: violates('no acknowledged write is lost', { also: ['linearizable register'] }),
  }),
  design({
    name: 'asymmetric-partition-quorum',
    title: 'Asymmetric partition with a majority quorum',
    question: 'Are acknowledged writes safe in a one-way partition when the primary needs responses from a majority?',
    explanation:
      'A primary that gets no responses from a majority steps down within one lease period, before its voters may elect another primary. Two primaries therefore never acknowledge writes at the same time.',
    with: { failover: 'quorum' },
    expect: holds(),
  }),
]);
