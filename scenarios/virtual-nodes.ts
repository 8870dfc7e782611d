/** Keys are placed on eight cache servers by consistent hashing, with one or many points per server on the ring. */
import { always, holds, choice, ms, s, violates, type Check, type RunView } from '../sim/index.ts';
import { hashRing, jump, maglev, rendezvous } from '../models/index.ts';
import type { CacheServerState, KeyOrder, Placement } from '../models/index.ts';
import { lostCache, shardedTier, shardedTierNemesis, type ShardedTier } from './worlds/sharded-tier.ts';
import { someCount } from './worlds/stateful-checks.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

/** Twice the fair share of 500 keys on eight servers. */
const MAX_KEYS = 125;
const BALANCED = 'no server holds more than twice its share of the keys';

function isBalanced({ caches, placement }: ShardedTier): Check {
  const keysOn = (view: RunView, id: string): number =>
    view.state<CacheServerState<KeyOrder>>(id)?.table.entries.size ?? 0;
  const shares = (): string => {
    const owners = Array.from({ length: 500 }, (_, i) => placement.owner(`k${i + 1}`));
    return caches.map((cache) => owners.filter((owner) => owner === cache.id).length).join(', ');
  };
  const check = always(
    BALANCED,
    (view) => {
      const full = caches.find(({ id }) => keysOn(view, id) > MAX_KEYS)?.id;
      if (full === undefined) return true;
      const sentence = `${full} holds ${keysOn(view, full)} of the 500 keys, which the ${placement.name} divides into ${shares()}`;
      return { sentence, nodes: [full] };
    },
    { roles: ['cache'] },
  );
  return {
    ...check,
    begin(view) {
      const run = check.begin(view);
      return {
        ...run,
        finish() {
          const verdict = run.finish();
          const most = Math.max(...caches.map(({ id }) => keysOn(view, id)));
          const message = `the fullest server ends with ${most} of the 500 keys, which the ${placement.name} divides into ${shares()}`;
          return verdict.status === 'held' ? { ...verdict, message } : verdict;
        },
      };
    },
  };
}

const design = defineVariants({
  tags: [
    'sharding and unique IDs',
    'virtual nodes',
    'consistent hashing',
    'hash ring',
    'hot shard',
    'data skew',
    'rendezvous hashing',
    'jump hash',
  ],
  seed: 'virtual-nodes',
  duration: s(9),
  recovery: ms(1_500),
  build: ({ world, duration }, own: { placement: (members: readonly string[]) => Placement }) =>
    shardedTier({ world, duration, rate: 60, ...own }),
  faults: lostCache,
  checks: (tier) => [
    isBalanced(tier),
    someCount('a read is served from a cache', tier.caches, 'hits', { roles: ['cache'] }),
  ],
  nemesis: shardedTierNemesis,
});

const PLACEMENTS = { ring: hashRing, rendezvous, jump, maglev };

export default linkFixes([
  design({
    name: 'virtual-nodes-none',
    title: 'Hash ring with one point per server',
    question: 'Are keys spread evenly when each server has a single position on the hash ring?',
    explanation:
      'A server owns the arc of the ring before its position. Eight random positions divide the ring into arcs of very different lengths, so one server gets more than twice its share of the keys.',
    fixedBy: ['virtual-nodes'],
    with: { placement: (members) => hashRing({ members, virtualNodes: 1 }) },
    expect: violates(BALANCED),
  }),
  design({
    name: 'virtual-nodes',
    title: 'Consistent hashing with virtual nodes',
    question: 'Are keys spread evenly when each server has many positions on the hash ring?',
    explanation:
      'Each server has many positions on the ring, called virtual nodes, so the lengths of its arcs average out. When a server fails, its keys are spread over all the others. Rendezvous, jump and Maglev hashing achieve the same without a ring.',
    params: {
      placement: choice<keyof typeof PLACEMENTS>('ring', ['ring', 'rendezvous', 'jump', 'maglev'], 'hashing algorithm'),
    },
    with: ({ placement }) => ({ placement: (members) => PLACEMENTS[placement]({ members }) }),
    expect: holds(),
  }),
]);
