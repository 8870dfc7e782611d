/**
 * What lies below a store: a key-value store on one disk, sorted tables, Bloom filters, syncs that fail.
 *
 * @module orrery/models/storage
 */
export {
  bestHashes,
  bloomFilter,
  falsePositiveRate,
  mayContain,
  type BloomFilter,
  type BloomFilterOptions,
} from './bloom-filter.ts';
export { Journal, type JournalledState } from './journal.ts';
export type { KvFound, KvProtocol, KvValue } from './kv-protocol.ts';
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
