/** A one-way partition: the primary receives messages from its replicas, but its own messages do not reach them. */
import { holds, partitionOneWay, s, violates } from '../sim/index.ts';
import { groupParams } from './worlds/group-params.ts';
import { leasedNemesis, replicatedGroup, replicatedGroupChecks } from './worlds/replicated-group.ts';
import { defineVariants } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['replication', 'network partition', 'failover', 'quorum', 'split brain'],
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

export default [
  // A firewall rule or a faulty link blocks one direction. The replicas consider the primary dead, so n2 takes over,
  // while clients still reach the old primary and it keeps acknowledging writes. A failure detector that tests only one
  // direction misses this.
  design({
    name: 'asymmetric-partition',
    title: 'Asymmetric network partition',
    question: 'Are acknowledged writes lost when the primary can receive from its replicas but cannot send to them?',
    with: { failover: 'naive' },
    expect: violates('no acknowledged write is lost', { also: ['linearizable register'] }),
  }),
  // A primary that gets no responses from a majority steps down within one lease period, before its voters may elect
  // another primary.
  design({
    name: 'asymmetric-partition-quorum',
    title: 'Asymmetric partition with a majority quorum',
    question: 'Are acknowledged writes safe in a one-way partition when the primary needs responses from a majority?',
    with: { failover: 'quorum' },
    expect: holds(),
  }),
];
