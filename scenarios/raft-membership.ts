/** Servers crash while a Raft group moves from three machines to three others, and then transfers its leadership. */
import { count, crash, holds, s, sometimes, span, type Fault } from '../sim/index.ts';
import { healingNemesis } from './worlds/tolerated-faults.ts';
import { leads, raftGroup, raftGroupChecks } from './worlds/raft-group.ts';
import { bundledScenario } from './worlds/variants.ts';

export default bundledScenario({
  name: 'raft-membership',
  title: 'Raft membership change',
  question: 'Can a Raft group move to other machines under load and crashes without losing data?',
  explanation:
    'New servers first catch up on the log, and during the change every decision needs a majority of both the old and the new servers (joint consensus). The two sets can therefore never decide separately. The change is itself in the log, so each new leader continues it after a crash.',
  tags: ['consensus and coordination', 'Raft', 'membership change', 'joint consensus', 'reconfiguration'],
  params: {
    clients: count(4, { min: 1, max: 20, doc: 'number of clients' }),
    downFor: span('600ms', 'how long a crashed server is down'),
  },
  duration: s(16),
  recovery: s(2),
  build: ({ world, params: { clients }, duration }) =>
    raftGroup({
      world,
      duration,
      clients,
      nodes: 6,
      raft: { voters: ['n1', 'n2', 'n3'] },
      steps: [
        { at: s(3), voters: ['n1', 'n2', 'n3', 'n4', 'n5'] },
        { at: s(4), voters: ['n4', 'n5', 'n6'] },
        { at: s(8), transferTo: 'n6' },
      ],
    }),
  faults: (group): Fault[] =>
    [2.5, 3.02, 4.03, 5].flatMap((at, i) => {
      const node = [group.nodes[0], group.nodes[3], group.nodes[1], group.nodes[5]][i];
      return node === undefined ? [] : [crash({ node, at: s(at), for: group.params.downFor })];
    }),
  checks: (group) => [
    ...raftGroupChecks(group),
    sometimes(
      'the old servers have left the group',
      (view) => leads(view, group, ({ configurations }) => configurations.at(-1)?.voters.join(' ') === 'n4 n5 n6'),
      { roles: ['replica'] },
    ),
  ],
  expect: holds(),
  // Only one server is down at a time, because only three of the six are voters.
  nemesis: healingNemesis({ roles: { operator: [] }, maxConcurrentDown: 1 }),
});
