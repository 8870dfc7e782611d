/**
 * A durable single-node key-value store (`kvStore`) and building blocks for storage: SSTables, Bloom filters, a
 * write-ahead journal and fsync error handling.
 *
 * With `fsync: 'always'`, every acknowledged operation survives every crash and the store is linearizable. A store logs
 * each change before applying it, and responds once the record is durable. A failed fsync stops it until a restart, as
 * in PostgreSQL since 2018. The SSTables follow Bigtable (2006) and O'Neil et al. 1996, and the filters follow Bloom
 * 1970.
 *
 * `Journal`, `transactionalStore`, `eventStore` and the backup models share one single-file log format, whose recovery
 * stops at the first damaged or missing record. For segmented logs and recovery modes, see `orrery/models/engines`.
 *
 * @module orrery/models/storage
 */
export {
  optimalHashCount,
  bloomFilter,
  falsePositiveRate,
  mayContain,
  type BloomFilter,
  type BloomFilterOptions,
} from './bloom-filter.ts';
export { Journal, type JournalledState } from './journal.ts';
export type { KvFound, KvProtocol, KvValue } from './kv-protocol.ts';
export { withoutDeduplication } from './without-deduplication.ts';
export { connectionLimit, type ConnectionLimitOptions } from './connection-limit.ts';
export type { DeadlineOptions } from './deadline-work.ts';
export { kvStore, type KvStoreOptions, type KvStoreState } from './kv-store.ts';
export {
  lookUp,
  mergedRows,
  runToMerge,
  sortedTable,
  valueIn,
  type LookUp,
  type Run,
  type SortedTable,
} from './sorted-table.ts';
export { syncOrStop } from '../base/sync-or-stop.ts';
