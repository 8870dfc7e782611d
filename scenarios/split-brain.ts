/**
 * A network partition leaves a primary on each side. n1, n2 and two clients are on one side, and the rest on the other.
 */
import { choice, holds, partition, s, span, violates } from '../sim/index.ts';
import { groupParams } from './worlds/group-params.ts';
import {
  acrossTheSplit,
  fencedNemesis,
  replicatedGroup,
  replicatedGroupChecks,
  type ReplicatedGroupOptions,
  type Spread,
} from './worlds/replicated-group.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const { replication, ...params } = groupParams;

const design = defineVariants({
  tags: [
    'replication',
    'split brain',
    'network partition',
    'failover',
    'leader election',
    'quorum',
    'fencing token',
    'linearizability',
    'primary-replica replication',
    'synchronous replication',
    'start here',
  ],
  seed: 'split-brain',
  params,
  duration: s(18),
  recovery: s(2),
  build: (context, own: Pick<ReplicatedGroupOptions, 'failover' | 'replication' | 'spread' | 'fsync'>) =>
    replicatedGroup({ ...context.params, ...own, world: context.world, duration: context.duration }),
  faults: (group) => [
    partition({ at: s(5), for: group.params.faultFor, groups: acrossTheSplit(group.nodes, group.clients) }),
  ],
  checks: replicatedGroupChecks,
  nemesis: fencedNemesis,
});

export default linkFixes([
  design({
    name: 'split-brain',
    title: 'Split brain',
    question:
      'Do acknowledged writes survive when a partition creates a second primary and the old primary later rejoins?',
    explanation:
      'Failover is triggered by a timeout alone. n3 promotes itself, both sides acknowledge writes, and after the partition heals n1 truncates writes that it had acknowledged. Synchronous replication does not help, because a primary that may continue alone stops waiting for replicas that it presumes dead.',
    fixedBy: ['split-brain-fenced'],
    params: { replication },
    with: (own) => ({ failover: 'naive', replication: own.replication }),
    expect: violates(['no acknowledged write is lost', 'linearizable register']),
  }),
  design({
    name: 'split-brain-fenced',
    title: 'Split brain prevented by quorum and fencing',
    question: 'Does fenced failover with a majority quorum keep every acknowledged write during a network partition?',
    explanation:
      'A new primary needs a majority of votes, appends carry the term as a fencing token, and writes need a majority. The minority side rejects its clients and loses nothing.',
    params: {
      spread: choice<Spread>(
        'zone',
        ['zone', 'zones', 'regions'],
        'placement of the nodes: all in one zone, one per zone, or one per region',
      ),
      fsync: span('500us', 'mean fsync latency'),
    },
    with: ({ spread, fsync }) => ({ failover: 'fenced', replication: 'sync', spread, fsync }),
    expect: holds(),
  }),
]);
