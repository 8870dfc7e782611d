/** A member that temporarily receives no messages, although it can still send, declares the whole group dead. */
import { holds, s, violates } from '../sim/index.ts';
import {
  gossipGroup,
  gossipGroupChecks,
  gossipGroupFaults,
  gossipGroupNemesis,
  gossipGroupParams,
} from './worlds/gossip-group.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'consensus and coordination',
    'failure detector',
    'gossip',
    'membership',
    'heartbeat',
    'false positive',
    'phi accrual',
  ],
  seed: 'false-witness',
  params: gossipGroupParams,
  duration: s(14),
  recovery: false,
  build: ({ world, params: { direction, detector } }, own: { witnesses: number }) =>
    gossipGroup({ world, direction, detector, ...own }),
  faults: (group) => gossipGroupFaults(group, group.params.faultFor),
  checks: gossipGroupChecks,
  nemesis: gossipGroupNemesis,
});

export default linkFixes([
  design({
    name: 'gossip-false-positive',
    title: 'Gossip failure detection without confirmation',
    question:
      'Does a member that temporarily receives no messages declare live nodes dead when it needs no confirmation?',
    explanation:
      'n1 temporarily receives no messages, so it sees no heartbeats from the other members. It trusts its own failure detector and declares them all dead, although they are alive and can reach each other.',
    fixedBy: ['gossip-confirmation'],
    with: { witnesses: 1 },
    expect: violates('no live node is declared dead on the evidence of one member'),
  }),
  design({
    name: 'gossip-confirmation',
    title: 'Gossip failure detection with confirmation',
    question: 'Does requiring a second witness stop a member that receives no messages from declaring the group dead?',
    explanation:
      'A second member must confirm each suspicion, and none does, so n1 suspects all members but declares none dead. All members miss n4, which really crashes, and declare it dead.',
    with: { witnesses: 2 },
    expect: holds(),
  }),
]);
