/** Runs one workload and one crash on either of two storage engines. The store's metrics show the costs of each. */
import { choice, ConfigError, constant, count, crash, holds, ms, number, s, us } from '../sim/index.ts';
import { btree, lsm, type Compaction, type EngineState, type StorageEngine } from '../models/index.ts';
import {
  keyedOperations,
  singleNodeStoreChecks,
  singleNodeStoreNemesis,
  storeAndClients,
  type ScannedOperations,
} from './worlds/single-node-store.ts';
import { bundledScenario } from './worlds/variants.ts';

/** The number of rows in a B+ tree page, and in a block of an LSM table. */
const PAGE = 32;
/** The number of rows that either engine can hold in memory. */
const MEMORY = 3_200;
/** The number of rows in a memtable. There can be two memtables at a time. */
const TABLE = 400;
/** The time to write a 1 kB row to a disk that writes 100 MB per second. */
const ROW_TIME = us(10);

const engineFrom = (engine: 'lsm' | 'btree', compaction: Compaction): StorageEngine<EngineState> =>
  (engine === 'btree'
    ? btree({ leafRows: PAGE, poolPages: MEMORY / PAGE })
    : lsm({
        compaction,
        memoryRows: TABLE,
        blockRows: PAGE,
        cacheBlocks: (MEMORY - 2 * TABLE) / PAGE,
      })) as unknown as StorageEngine<EngineState>;

interface Mix {
  readonly reads: number;
  readonly scans: number;
  readonly keys: number;
}

/** Creates the operation mix. Operations that are neither reads nor scans are writes. */
function operationsOf({ reads, scans, keys }: Mix): ScannedOperations {
  if (reads + scans > 1)
    throw new ConfigError(
      'reads',
      reads,
      `a fraction from 0 to ${1 - scans}, so that reads and scans add up to at most 1`,
    );
  const readShare = scans === 1 ? 0 : Math.min(1, reads / (1 - scans));
  const { operation, outcome } = keyedOperations({ keys, readShare });
  return {
    operation(ctx, n, draws, intended) {
      if (draws.next() >= scans) return operation(ctx, n, draws, intended);
      const from = `k${1 + Math.floor(draws.next() * keys)}`;
      return { message: 'scan', payload: { from, most: 20 } };
    },
    outcome: (reply, request) => (request.message === 'scan' ? { outcome: 'ok' } : outcome(reply, request)),
  };
}

export default bundledScenario({
  name: 'engine-choice',
  title: 'LSM tree or B+ tree',
  question: 'Which storage engine performs better for a given mix of reads, scans and writes?',
  explanation:
    "An LSM tree writes sorted tables sequentially and compacts them later, so writes are cheap but a read may consult several tables, which Bloom filters help it skip. A B+ tree updates pages in place, so a read follows one path but a write rewrites a whole page. Both recover from the crash through their write-ahead logs, and the store's metrics show what each costs.",
  tags: [
    'storage engines',
    'LSM tree',
    'B-tree',
    'compaction',
    'write amplification',
    'read amplification',
    'levelled compaction',
    'size-tiered compaction',
  ],
  seed: 'engine',
  params: {
    engine: choice<'lsm' | 'btree'>('lsm', ['lsm', 'btree'], 'storage engine: LSM tree or B+ tree'),
    compaction: choice<Compaction>(
      'levelled',
      ['levelled', 'tiered', 'lazy-levelled', 'universal'],
      'compaction strategy of the LSM tree',
    ),
    reads: number(0.5, { min: 0, max: 1, doc: 'fraction of operations that read one key' }),
    scans: number(0, { min: 0, max: 1, doc: 'fraction of operations that scan 20 adjacent keys; the rest are writes' }),
    keys: count(10_000, { min: 1, max: 50_000, doc: 'number of keys; 3,200 fit in memory' }),
    rate: count(1_000, { min: 1, max: 20_000, doc: 'operations per second' }),
  },
  duration: s(20),
  recovery: s(3),
  build({ world, params, duration }) {
    const { engine, compaction, rate } = params;
    return storeAndClients({
      world,
      duration,
      rate,
      store: {
        engine: engineFrom(engine, compaction),
        serviceTime: constant(us(20)),
        readTime: us(100),
        // A B+ tree always writes a whole page.
        rowTime: engine === 'btree' ? PAGE * ROW_TIME : ROW_TIME,
      },
      operations: operationsOf(params),
      cpu: { servers: 2 },
      loaded: params.keys,
    });
  },
  faults: ({ store }) => [crash({ node: store, at: s(12), for: ms(300) })],
  checks: singleNodeStoreChecks,
  nemesis: singleNodeStoreNemesis,
  expect: holds(),
});
