/** A Paxos acceptor loses power, and with it its promises and votes. */
import { holds, s, violates } from '../sim/index.ts';
import { HEALING_PROFILES } from './worlds/tolerated-faults.ts';
import { forgetfulAcceptorFaults, paxosGroup, paxosGroupChecks } from './worlds/paxos-group.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['consensus and coordination', 'Paxos', 'quorum', 'durability', 'fsync', 'linearizability'],
  seed: 'paxos-lost-promise',
  duration: s(9),
  build: ({ world, duration }, own: { paxos?: { sync: 'never' } }) =>
    paxosGroup({ world, duration, nodes: 3, clients: 4, ...own }),
  faults: forgetfulAcceptorFaults,
  checks: paxosGroupChecks,
  nemesis: { profiles: HEALING_PROFILES },
});

export default linkFixes([
  design({
    name: 'paxos-lost-promise',
    title: 'Paxos without fsync',
    question: 'Is Paxos safe when an acceptor responds before its promises and votes are on disk?',
    explanation:
      'Acceptors respond before their promises and votes are on disk. n1 and n2 choose values while n3 is down, and then n2 loses power while n1 is isolated. n2 and n3 now form a quorum that knows nothing of those values, and chooses different ones for the same slots.',
    fixedBy: ['paxos-durable-promise'],
    with: { paxos: { sync: 'never' } },
    recovery: false,
    expect: violates('promises never go back', {
      also: [
        'one value is chosen per slot',
        'linearizable register',
        'later ballots keep the chosen value',
        'only chosen values are learned',
        'nothing is accepted below a promise',
        'one value per ballot',
        'slots are applied without gaps',
      ],
    }),
  }),
  design({
    name: 'paxos-durable-promise',
    title: 'Multi-Paxos with durable acceptors',
    question: 'Does Multi-Paxos stay linearizable and make progress through power failures and a network partition?',
    explanation:
      'Acceptors sync before they respond. n2 restarts with its promises and votes, from which a new leader learns the values that it must propose again.',
    recovery: s(2),
    expect: holds(),
  }),
]);
