/**
 * A Raft server loses its vote in a crash and votes again in the same term. Three servers are 30 ms apart. An operator
 * transfers leadership from n3 to n1, which cannot reach n2. n3 votes for n1 and loses power. n1 wins the election but
 * is isolated before it can announce that. n2 stands in the same term and n3 votes again, so the term has two leaders,
 * which mistake each other's entries for their own.
 */
import { choice, crash, holds, ms, partition, s, span, violates, type Fault } from '../sim/index.ts';
import { healingNemesis } from './worlds/tolerated-faults.ts';
import { raftGroup, raftGroupChecks, type RaftGroup } from './worlds/raft-group.ts';
import { bundledScenario } from './worlds/variants.ts';

export default bundledScenario({
  name: 'raft-volatile-vote',
  title: 'Raft without a persisted vote',
  question: 'Can a term have two leaders when a Raft server loses its vote in a crash?',
  explanation:
    "n3 votes for n1, loses power and forgets its vote, and then votes for n2 in the same term. The term has two leaders, which mistake each other's entries for their own. With `--param persistence=full`, n3 writes its vote to disk and cannot vote twice.",
  tags: ['consensus and coordination', 'Raft', 'leader election', 'split brain', 'durability'],
  params: {
    persistence: choice<'no-vote' | 'full'>('no-vote', ['no-vote', 'full'], 'whether a server persists its vote'),
    cutFor: span('2s', 'how long n1 is isolated'),
  },
  duration: s(12),
  recovery: false,
  build: ({ world, params: { persistence }, duration }) =>
    raftGroup({
      world,
      duration,
      nodes: 3,
      clients: 4,
      latency: ms(30),
      // Clients start after the leadership transfer, so that its timing depends only on message latency.
      from: s(5),
      // This is Raft as in the paper. Pre-vote and check-quorum would only make the failure rarer.
      raft: { persistence, preVote: false, checkQuorum: false, electionSpread: ms(150) },
      steps: [
        { at: s(2), transferTo: 'n3' },
        // This step lets the operator find the leader. A request that went to the wrong server first would arrive too
        // late.
        { at: s(3), transferTo: 'n3' },
        { at: s(4), transferTo: 'n1' },
      ],
    }),
  faults: (group) => faults(group, group.params.cutFor),
  checks: raftGroupChecks,
  expect: ({ persistence }) =>
    persistence === 'full'
      ? holds()
      : violates('one vote per term', {
          also: [
            'election safety',
            'linearizable register',
            'log matching',
            'leader completeness',
            'state-machine safety',
            'committed entries are durable on a majority',
          ],
        }),
  nemesis: healingNemesis({ roles: { operator: [] } }),
});

/**
 * Times the faults around the election: the vote request reaches n3 at 4.09 s, the vote reaches n1 at 4.12 s, and n1's
 * first append would reach n3 at 4.15 s.
 */
function faults({ nodes: [n1, n2, n3], clients }: RaftGroup, cutFor: number): Fault[] {
  if (n1 === undefined || n2 === undefined || n3 === undefined) return [];
  const near = clients.slice(0, 2);
  const far = clients.slice(2);
  return [
    partition({
      at: s(4),
      for: cutFor,
      groups: [
        [n1, ...near],
        [n2, ...far],
      ],
    }),
    crash({ node: n3, at: s(4.12), for: ms(155) }),
    partition({
      at: s(4.2),
      for: cutFor,
      groups: [
        [n1, ...near],
        [n3, ...far],
      ],
    }),
  ];
}
