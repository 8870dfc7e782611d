/** One of eight cache servers fails, and the keys of the other servers are remapped along with its own. */
import { count, holds, ms, s, violates } from '../sim/index.ts';
import { hashRing, modulo, type Placement } from '../models/index.ts';
import {
  DATABASE_READS,
  lostCache,
  shardedTier,
  shardedTierChecks,
  shardedTierNemesis,
} from './worlds/sharded-tier.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'sharding and unique IDs',
    'consistent hashing',
    'hash ring',
    'cache cluster',
    'rehashing',
    'modulo hashing',
    'distributed cache tier',
  ],
  seed: 'lost-cache-node',
  params: { rate: count(400, { min: 1, max: 800, doc: 'reads per second; the database can serve 200' }) },
  duration: s(9),
  recovery: ms(1_500),
  build: ({ world, params, duration }, own: { placement: (members: readonly string[]) => Placement }) =>
    shardedTier({ world, duration, rate: params.rate, ...own }),
  faults: lostCache,
  checks: shardedTierChecks,
  nemesis: shardedTierNemesis,
});

export default linkFixes([
  design({
    name: 'cache-sharding-modulo',
    title: 'Cache sharded by modulo',
    question: 'How much load reaches the database when one of eight cache servers fails and keys are placed by modulo?',
    explanation:
      'Keys are placed by their hash modulo the number of cache servers. When one of eight fails, seven keys in eight map to a different server that does not have them, so nearly every read goes to the database.',
    fixedBy: ['cache-sharding-consistent-hashing'],
    with: { placement: (members) => modulo({ members }) },
    expect: violates(DATABASE_READS),
  }),
  design({
    name: 'cache-sharding-consistent-hashing',
    title: 'Cache sharded by consistent hashing',
    question: 'Does consistent hashing keep the other caches warm when one of eight cache servers fails?',
    explanation:
      "Keys and servers are hashed onto a ring, and a key belongs to the next server on it, so only the failed server's keys move. Each server has many virtual nodes on the ring, which spreads those keys over all the others.",
    with: { placement: (members) => hashRing({ members }) },
    expect: holds(),
  }),
]);
