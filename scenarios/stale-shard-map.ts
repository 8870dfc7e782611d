/** A router that cannot reach the shard map service keeps sending writes to a shard's previous owner. */
import { holds, s, violates } from '../sim/index.ts';
import { ONE_OWNER, shardGroup, shardGroupChecks, shardGroupFaults, shardGroupNemesis } from './worlds/shard-group.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'sharding and unique IDs',
    'shard map',
    'resharding',
    'partitioning',
    'epoch',
    'fencing token',
    'sharding',
    'shard rebalancing',
  ],
  seed: 'stale-shard-map',
  duration: s(8),
  recovery: false,
  build: ({ world, duration }, own: { fencing: boolean }) => shardGroup({ world, duration, ...own }),
  faults: shardGroupFaults,
  checks: shardGroupChecks,
  nemesis: shardGroupNemesis,
});

export default linkFixes([
  design({
    name: 'stale-shard-map',
    title: 'Stale shard map',
    question: 'Are writes lost when a router with a stale shard map keeps writing to the previous owner?',
    explanation:
      "Only the routers enforce shard ownership. Ranges are moved carefully, with a write freeze and 500 ms for routers to update. But the previous owner still accepts a stale router's writes, and they are never read.",
    fixedBy: ['stale-shard-map-fenced'],
    with: { fencing: false },
    expect: violates(['no acknowledged write is lost', ONE_OWNER], {
      also: ['linearizable grow-only set', 'one owner per shard and epoch'],
    }),
  }),
  design({
    name: 'stale-shard-map-fenced',
    title: 'Shard ownership fenced by epochs',
    question: 'Do epochs in every request preserve all acknowledged writes while shards move and split?',
    explanation:
      "Every request carries the epoch of the shard's ownership, and a server rejects requests for shards that it does not own in that epoch. The router then refreshes its map and retries, or rejects the request.",
    with: { fencing: true },
    expect: holds(),
  }),
]);
