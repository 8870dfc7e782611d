/** Two shoppers add to one cart concurrently, or on opposite sides of a partition. */
import { choice, count, holds, ms, s, span, violates } from '../sim/index.ts';
import { dottedVersionVectors, timestamps, vectorClocks, type Versioning } from '../models/index.ts';
import { HEALING_PROFILES } from './worlds/tolerated-faults.ts';
import { dynamoGroupChecks } from './worlds/dynamo-checks.ts';
import { dynamoGroup, dynamoGroupFaults, dynamoGroupLimits, type DynamoGroupOptions } from './worlds/dynamo-group.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'replication',
    'Dynamo',
    'version vectors',
    'vector clocks',
    'siblings',
    'sloppy quorum',
    'hinted handoff',
    'versioning',
    'leaderless replication',
    'key-value store',
  ],
  seed: 'lost-cart-item',
  params: {
    shoppers: count(3, { min: 1, max: 20, doc: 'number of shoppers; each adds about five items per second' }),
    faultFor: span('3s', 'how long the partition lasts'),
  },
  duration: s(13),
  recovery: ms(1500),
  build: (
    { world, params, duration },
    own: Pick<DynamoGroupOptions, 'versioning' | 'writeQuorum' | 'readQuorum' | 'fsync'>,
  ) => dynamoGroup({ world, duration, shoppers: params.shoppers, ...own }),
  faults: (group) => dynamoGroupFaults(group, { at: s(3), for: group.params.faultFor }),
  checks: dynamoGroupChecks,
  nemesis: { profiles: HEALING_PROFILES, limits: dynamoGroupLimits },
});

const LOSING = {
  timestamps: () => timestamps() as Versioning,
  'vector-clocks': () => vectorClocks() as Versioning,
};

export default linkFixes([
  design({
    name: 'lost-cart-item',
    title: 'Shopping cart with last write wins',
    question: 'Are items lost when two shoppers add to one cart concurrently and the last write wins?',
    explanation:
      'Two shoppers read the same cart, and each writes it back with a new item. Both get an acknowledgement, but the cart with the later timestamp replaces the other, and its item is lost.',
    fixedBy: ['lost-cart-item-siblings'],
    params: {
      versions: choice<keyof typeof LOSING>(
        'timestamps',
        ['timestamps', 'vector-clocks'],
        'versioning scheme; plain vector clocks lose concurrent writes that go through the same coordinator',
      ),
    },
    with: ({ versions }) => ({ versioning: LOSING[versions]() }),
    expect: violates('no acknowledged add is lost'),
  }),
  design({
    name: 'lost-cart-item-siblings',
    title: 'Shopping cart with siblings',
    question:
      'Does a store that keeps concurrent carts as siblings accept writes on both sides of a partition and lose none?',
    explanation:
      'Version vectors detect concurrent carts, which are kept as siblings until the next shopper merges them. Fallback nodes store writes for unreachable owners and hand them over later (hinted handoff), and replicas compare Merkle trees to repair any remaining differences.',
    params: {
      writeQuorum: count(2, { min: 1, max: 3, doc: 'write quorum W: durable replicas that a put needs, out of 3' }),
      readQuorum: count(2, { min: 1, max: 3, doc: 'read quorum R: responses that a get needs, out of 3' }),
      fsync: choice<'always' | 'group'>('always', ['always', 'group'], 'fsync each write, or use group commit'),
    },
    with: ({ writeQuorum, readQuorum, fsync }) => ({
      versioning: dottedVersionVectors(),
      writeQuorum,
      readQuorum,
      fsync,
    }),
    expect: holds(),
  }),
]);
