/** A replica misses the last writes to a cart, and no client reads or writes that cart again. */
import { crash, holds, s, violates } from '../sim/index.ts';
import { dottedVersionVectors, type DynamoOptions } from '../models/index.ts';
import { dynamoGroupChecks } from './worlds/dynamo-checks.ts';
import { dynamoGroup, dynamoGroupLimits } from './worlds/dynamo-group.ts';
import { HEALING_PROFILES } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['replication', 'anti-entropy', 'Merkle tree', 'Dynamo', 'key-value store', 'eventual consistency'],
  seed: 'anti-entropy',
  duration: s(10),
  // Recovery is not required: the shopper has stopped by the time that the replica returns.
  recovery: false,
  // Three nodes hold all three replicas, so there is no fallback node for hinted handoff.
  build: ({ world, duration }, own: Pick<DynamoOptions, 'antiEntropyEvery'>) =>
    dynamoGroup({
      world,
      // The shopper stops at 4 s, which leaves time for its retries and then for the replicas to converge.
      duration: duration - s(2),
      nodes: 3,
      shoppers: 1,
      carts: ['cart-1'],
      versioning: dottedVersionVectors(),
      ...own,
    }),
  faults: () => [crash({ node: 'n3', at: s(2), for: s(2.5) })],
  checks: dynamoGroupChecks,
  nemesis: { profiles: HEALING_PROFILES, limits: { ...dynamoGroupLimits, quietAfter: s(5.5) } },
});

export default linkFixes([
  design({
    name: 'anti-entropy-none',
    title: 'Replicas diverge without anti-entropy',
    question: 'Does a replica that was down catch up when only reads repair it?',
    explanation:
      'Writes need only two of three replicas, so they succeed while n3 is down. Read repair would update n3, but no client reads the cart again, so n3 keeps its old copy indefinitely.',
    fixedBy: ['anti-entropy-merkle-tree'],
    with: { antiEntropyEvery: 'never' },
    expect: violates('the copies of cart-1 converge'),
  }),
  design({
    name: 'anti-entropy-merkle-tree',
    title: 'Anti-entropy with Merkle trees',
    question: 'Do replicas converge without any read when they compare Merkle trees in the background?',
    explanation:
      'Each replica keeps a Merkle tree, in which every node is a hash of its children and the leaves cover the keys. Replicas compare their roots periodically and descend only where the hashes differ, so they find and copy the missed writes without sending all their data.',
    expect: holds(),
  }),
]);
