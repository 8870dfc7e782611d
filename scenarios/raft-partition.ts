/** Raft servers crash in turn, and then a partition isolates two servers and two clients. */
import { count, crash, holds, ms, partition, s, span, type Fault } from '../sim/index.ts';
import { HEALING_PROFILES } from './worlds/tolerated-faults.ts';
import { raftGroup, raftGroupChecks, type RaftGroup } from './worlds/raft-group.ts';
import { bundledScenario } from './worlds/variants.ts';

export default bundledScenario({
  name: 'raft-partition',
  title: 'Raft leader election under crashes and partitions',
  question: 'Does a Raft group stay linearizable and make progress through crashes and a network partition?',
  explanation:
    'A Raft leader commits an entry only when a majority has it, so a leader in the minority commits nothing and steps down. The majority elects a new leader whose log has every committed entry, so no acknowledged write is lost.',
  tags: [
    'consensus and coordination',
    'Raft',
    'leader election',
    'quorum',
    'network partition',
    'linearizability',
    'log replication',
    'state machine replication',
  ],
  params: {
    nodes: count(5, { min: 3, max: 9, doc: 'number of servers in the group' }),
    clients: count(5, { min: 2, max: 20, doc: 'number of clients; the first two are on the minority side' }),
    faultFor: span('3s', 'how long the partition lasts'),
  },
  duration: s(16),
  recovery: s(2),
  build: ({ world, params, duration }) => raftGroup({ ...params, world, duration }),
  faults: (group) => [...crashes(group), ...split(group, group.params.faultFor)],
  checks: raftGroupChecks,
  expect: holds(),
  nemesis: { profiles: HEALING_PROFILES },
});

/** Crashes every server in turn, so that the leader is among them. */
const crashes = ({ nodes }: RaftGroup): Fault[] =>
  nodes.map((node, i) => crash({ node, at: s(1.5) + Math.floor((i * s(4)) / nodes.length), for: ms(400) }));

function split({ nodes, clients }: RaftGroup, length: number): Fault[] {
  const smaller = Math.floor((nodes.length - 1) / 2);
  const groups = [
    [...nodes.slice(0, smaller), ...clients.slice(0, 2)],
    [...nodes.slice(smaller), ...clients.slice(2)],
  ];
  return [partition({ at: s(6), for: length, groups })];
}
