/** A link works in only one direction, and the whole group declares a live node dead. */
import { count, holds, s, span, violates } from '../sim/index.ts';
import type { SwimOptions } from '../models/index.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';
import { swimGroup, swimGroupChecks, swimGroupFaults, swimGroupNemesis } from './worlds/swim-group.ts';

const design = defineVariants({
  tags: ['consensus and coordination', 'failure detector', 'SWIM', 'membership', 'gossip', 'false positive'],
  seed: 'false-alarm',
  params: { faultFor: span('5s', 'how long the link is broken and messages are lost') },
  duration: s(14),
  recovery: false,
  build: ({ world }, own: Pick<SwimOptions, 'suspicion' | 'indirect' | 'trustDeaths'>) => swimGroup(world, own),
  faults: (group) => swimGroupFaults(group, group.params.faultFor),
  checks: swimGroupChecks,
  nemesis: swimGroupNemesis,
});

export default linkFixes([
  design({
    name: 'failure-detector-single-ping',
    title: 'Failure detection by a single ping',
    question: 'Is a node that only one member cannot reach declared dead when one missed ping counts as proof?',
    explanation:
      'A node that misses one ping is declared dead. n1 cannot hear n2 and declares it dead, and the other members believe n1 even though they can all reach n2.',
    fixedBy: ['failure-detector-swim'],
    with: { suspicion: 0, indirect: 0 },
    expect: violates('no reachable live node is declared dead'),
  }),
  design({
    name: 'failure-detector-swim',
    title: 'SWIM failure detection',
    question: 'Does SWIM keep a node that one member cannot reach, and still detect every crash?',
    explanation:
      'A member asks others to ping a node that it cannot reach, a suspect has time to refute the suspicion, and a report of a death only raises a suspicion. All members still detect the real crash of n4.',
    params: {
      suspicion: count(8, { min: 6, max: 50, doc: 'protocol periods in which a suspect can refute the suspicion' }),
      indirect: count(3, { min: 1, max: 5, doc: 'number of members asked to send an indirect ping' }),
    },
    with: ({ suspicion, indirect }) => ({ suspicion, indirect, trustDeaths: false }),
    expect: holds(),
  }),
]);
