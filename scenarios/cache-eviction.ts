/** A batch job reads many keys once each, through a cache that also serves a few popular keys. */
import { always, choice, holds, ms, s, violates, type Check, type NodeRef } from '../sim/index.ts';
import { arc, cache, client, fifo, kvOperations, kvStore, lfu, lru, openLoop, tinyLfu } from '../models/index.ts';
import type { CacheState, EvictionPolicy, KvProtocol } from '../models/index.ts';
import { cacheChecks } from './worlds/cache-checks.ts';
import { someCount } from './worlds/stateful-checks.ts';
import { healingNemesis, RECOVERABLE_FAULTS } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const CAPACITY = 20;
const POPULAR = Array.from({ length: 10 }, (_, i) => `popular-${i + 1}`);
const SCAN_AT = s(3);
const STAY_CACHED = 'at least half of the popular keys stay cached';

const popularKeysStay = (front: NodeRef): Check =>
  always(
    STAY_CACHED,
    (view) => {
      const entries = view.state<CacheState<unknown>>(front)?.table.entries;
      if (entries === undefined || entries.size < CAPACITY) return true;
      const kept = POPULAR.filter((key) => entries.has(key)).length;
      if (2 * kept >= POPULAR.length) return true;
      return {
        sentence: `the cache is full, but holds only ${kept} of ${POPULAR.length} popular keys`,
        nodes: [front.id],
      };
    },
    { roles: ['cache'] },
  );

const design = defineVariants({
  tags: [
    'caching',
    'eviction policy',
    'cache replacement',
    'hit ratio',
    'cache pollution',
    'read-through',
    'FIFO eviction',
  ],
  seed: 'cache-eviction',
  duration: s(8),
  recovery: s(2),
  build({ world, duration }, { policy }: { readonly policy: EvictionPolicy<unknown> }) {
    const store = world.node('database', { actor: kvStore({ role: 'database' }) });
    const front = world.node('cache', { actor: cache({ store, capacity: CAPACITY, policy }) });
    const target = front as NodeRef<KvProtocol>;
    const reads = kvOperations({ keys: POPULAR, readShare: 1 });
    const workload = openLoop({ rate: 40, until: duration - s(1) });
    world.node('users', { actor: client<KvProtocol>({ target, workload, ...reads }) });
    const scan = client<KvProtocol>({
      target,
      workload: openLoop({ gap: ms(4), from: SCAN_AT, operations: 60 }),
      operation: (_ctx, n) => ({ message: 'get', payload: { key: `row-${n}` } }),
      record: false,
    });
    world.node('batch-job', { actor: scan });
    return { front };
  },
  checks: ({ front }) => [
    popularKeysStay(front),
    ...cacheChecks('cache', CAPACITY),
    someCount('a read is served from the cache', [front], 'hits', { roles: ['cache'] }),
  ],
  // Faults start after the cache has warmed up, and do not empty it: no policy can know the popular keys then.
  nemesis: healingNemesis({
    roles: {
      database: RECOVERABLE_FAULTS,
      cache: RECOVERABLE_FAULTS.filter((family) => family !== 'crash' && family !== 'zone'),
    },
    quietBefore: s(2),
    quietAfter: s(4),
  }),
});

const BY_AGE = { lru, fifo };
const BY_FREQUENCY = { lfu, 'tiny-lfu': tinyLfu, arc };

export default linkFixes([
  design({
    name: 'cache-eviction-lru',
    title: 'LRU eviction during a scan',
    question: 'Do popular keys stay in an LRU cache while a batch job reads many other keys once?',
    explanation:
      'LRU evicts the least recently used key, however often it was used before. The batch job brings in new keys faster than users read the popular ones, so keys that will never be read again push the popular keys out.',
    fixedBy: ['cache-eviction-lfu'],
    params: { policy: choice<keyof typeof BY_AGE>('lru', ['lru', 'fifo'], 'eviction policy') },
    with: ({ policy }) => ({ policy: BY_AGE[policy]() as EvictionPolicy<unknown> }),
    expect: violates(STAY_CACHED),
  }),
  design({
    name: 'cache-eviction-lfu',
    title: 'LFU eviction during a scan',
    question: 'Do popular keys stay in an LFU cache while a batch job reads many other keys once?',
    explanation:
      'LFU evicts the least frequently used key. Each key of the batch job is read only once, so those keys replace each other and the popular keys stay. TinyLFU and ARC also resist scans, and adapt sooner when popularity changes.',
    params: { policy: choice<keyof typeof BY_FREQUENCY>('lfu', ['lfu', 'tiny-lfu', 'arc'], 'eviction policy') },
    with: ({ policy }) => ({ policy: BY_FREQUENCY[policy]() as EvictionPolicy<unknown> }),
    expect: holds(),
  }),
]);
