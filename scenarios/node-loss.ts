/** A node is permanently lost, together with the writes that only it had acknowledged. */
import { count, holds, ms, s, sometimes, span, violates } from '../sim/index.ts';
import { dottedVersionVectors } from '../models/index.ts';
import { HEALING_PROFILES } from './worlds/tolerated-faults.ts';
import { dynamoGroupChecks, takenOver } from './worlds/dynamo-checks.ts';
import { dynamoGroup, nodeLost, replacement, replacementLimits } from './worlds/dynamo-group.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['replication', 'Dynamo', 'quorum', 'durability', 'node replacement', 'permanent loss'],
  seed: 'lost-node',
  params: { apart: span('800ms', 'how long the node is isolated before it is lost') },
  duration: s(13),
  recovery: ms(1500),
  build: ({ world, duration }, own: { writeQuorum: number; readQuorum: number }) =>
    dynamoGroup({ world, duration, versioning: dottedVersionVectors(), ...own, ...replacement }),
  faults: (group) => nodeLost(group, s(3), group.params.apart),
  checks: dynamoGroupChecks,
  nemesis: { profiles: HEALING_PROFILES, limits: replacementLimits },
});

export default linkFixes([
  design({
    name: 'node-loss-write-quorum-1',
    title: 'Node lost with a write quorum of one',
    question: 'Is an acknowledged put lost with the node that accepted it when one replica is enough (W = 1)?',
    explanation:
      'A put needs one replica and a get needs one response, so the store is fast and always available. An isolated node keeps accepting puts, and they are lost with it.',
    fixedBy: ['node-loss-write-quorum-2'],
    with: { writeQuorum: 1, readQuorum: 1 },
    expect: violates('acknowledged writes are on W replicas', { also: ['no acknowledged add is lost'] }),
  }),
  design({
    name: 'node-loss-write-quorum-2',
    title: 'Node replaced with a write quorum of two',
    question: 'Does every acknowledged put survive the permanent loss and replacement of a node, with W = 2 and N = 3?',
    explanation:
      'A put needs two of three replicas on disk, so one node may be permanently lost. The operator removes it from the ring and adds a new node, whose key ranges are filled while the store keeps serving.',
    params: {
      writeQuorum: count(2, { min: 1, max: 3, doc: 'write quorum W: durable replicas that a put needs, out of 3' }),
      readQuorum: count(2, { min: 1, max: 3, doc: 'read quorum R: responses that a get needs, out of 3' }),
    },
    with: ({ writeQuorum, readQuorum }) => ({ writeQuorum, readQuorum }),
    checks: (group) => [
      ...dynamoGroupChecks(group),
      sometimes('the new node has taken a cart over', (view) => takenOver(view, group), { roles: ['replica'] }),
    ],
    expect: holds(),
  }),
]);
