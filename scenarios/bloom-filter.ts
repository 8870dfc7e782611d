/** An LSM tree serves lookups of keys that mostly do not exist. */
import { always, crash, holds, ms, s, violates, type Check } from '../sim/index.ts';
import { lsm } from '../models/index.ts';
import type { EngineState, EngineStoreState, LsmState, StorageEngine } from '../models/index.ts';
import {
  keyedOperations,
  singleNodeStoreChecks,
  singleNodeStoreNemesis,
  storeAndClients,
  type SingleNodeStore,
} from './worlds/single-node-store.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const FEW_READS = 'a lookup needs at most 0.5 disk reads on average';
/** The number of lookups from which their average is meaningful. */
const ENOUGH = 50;

const readsLittle = ({ store }: SingleNodeStore): Check =>
  always(
    FEW_READS,
    (view) => {
      const engine = view.state<EngineStoreState<LsmState>>(store)?.engine;
      if (engine === undefined || engine.work.gets < ENOUGH || 2 * engine.reads <= engine.work.gets) return true;
      const tables = engine.levels.flat();
      const bits = Math.round((tables[0]?.filter.size ?? 0) / (tables[0]?.keys.length ?? 1));
      const sentence = `${engine.work.gets} lookups needed ${engine.reads} disk reads, with ${tables.length} tables and ${bits} Bloom filter bits per key`;
      return { sentence, nodes: [store.id] };
    },
    { roles: ['store'] },
  );

const design = defineVariants({
  tags: ['storage engines', 'Bloom filter', 'false positive', 'LSM tree', 'SSTable', 'memtable', 'read amplification'],
  seed: 'bloom-filter',
  duration: s(12),
  recovery: s(3),
  build({ world, duration }, { bitsPerKey }: { readonly bitsPerKey: number }) {
    // The tables are tiered and have no block cache, so a lookup that no filter stops reads from several of them.
    const engine = lsm({ bitsPerKey, compaction: 'tiered', memoryRows: 20, cacheBlocks: 0 });
    return storeAndClients({
      world,
      duration,
      rate: 40,
      store: { engine: engine as unknown as StorageEngine<EngineState> },
      operations: keyedOperations({ keys: 5_000, readShare: 0.9 }),
      loaded: 150,
    });
  },
  faults: ({ store }) => [crash({ node: store, at: s(6), for: ms(300) })],
  checks: (built) => [readsLittle(built), ...singleNodeStoreChecks(built)],
  nemesis: singleNodeStoreNemesis,
});

export default linkFixes([
  design({
    name: 'bloom-filter-undersized',
    title: 'Bloom filters with one bit per key',
    question: 'Do lookups of missing keys avoid the disk when the Bloom filter of each table has one bit per key?',
    explanation:
      'A Bloom filter says that a key is either certainly absent from a table or possibly present. With one bit per key most of its bits are set, so it reports most absent keys as possibly present. Each of these false positives costs a disk read that finds nothing.',
    fixedBy: ['bloom-filter'],
    with: { bitsPerKey: 1 },
    expect: violates(FEW_READS),
  }),
  design({
    name: 'bloom-filter',
    title: 'Bloom filters skip tables without the key',
    question: 'Do lookups of missing keys avoid the disk when the Bloom filter of each table has ten bits per key?',
    explanation:
      'With ten bits per key, a Bloom filter reports only about 1 % of absent keys as possibly present, so most lookups of a missing key read no table. It never reports a stored key as absent, so every result is still correct.',
    with: { bitsPerKey: 10 },
    expect: holds(),
  }),
]);
