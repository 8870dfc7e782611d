/**
 * SSTables (Chang et al., "Bigtable", OSDI 2006, section 5.3; O'Neil et al., "The log-structured merge-tree", 1996). An
 * SSTable is an immutable, sorted copy of a flushed memtable. Newer tables shadow older ones, and a *tombstone* marks a
 * deleted key. Tables of similar size and adjacent age are merged into one (size-tiered compaction).
 */
import { checkOptions } from '../../sim/index.ts';
import { partitionPoint } from '../../sim/base/binary-search.ts';
import {
  BLOOM_FILTER_OPTIONS,
  bloomFilter,
  mayContain,
  type BloomFilter,
  type BloomFilterOptions,
} from './bloom-filter.ts';

/** An SSTable, as plain data. */
export interface SortedTable<V> {
  /** The serial number that identifies the table. */
  readonly serial: number;
  /** The keys, in ascending order of their UTF-16 code units. */
  readonly keys: readonly string[];
  /** The value of each key. Null is a tombstone. */
  readonly values: readonly (V | null)[];
  readonly filter: BloomFilter;
}

/** Creates an SSTable with a Bloom filter. Each key must occur once in `rows`, and a null value is a tombstone. */
export function sortedTable<V>(
  serial: number,
  rows: Iterable<readonly [key: string, value: V | null]>,
  options: BloomFilterOptions = {},
): SortedTable<V> {
  checkOptions(options, BLOOM_FILTER_OPTIONS, 'sortedTable');
  const sorted = [...rows].sort(([a], [b]) => (a < b ? -1 : 1));
  const keys = sorted.map(([key]) => key);
  return { serial, keys, values: sorted.map(([, value]) => value), filter: bloomFilter(keys, options) };
}

/** Looks a key up in one SSTable. Returns null for a tombstone, and undefined if the table does not contain the key. */
export function valueIn<V>({ keys, values }: SortedTable<V>, key: string): V | null | undefined {
  const index = partitionPoint(keys, (other) => other < key);
  return keys[index] === key ? values[index] : undefined;
}

/** The result of `lookUp`. */
export interface LookUp<V> {
  /** The value, null for a tombstone, or undefined if no table contains the key. */
  readonly value: V | null | undefined;
  /** The number of tables that were read because their Bloom filter matched. */
  readonly read: number;
}

/** Looks a key up in SSTables that are given newest first. The first table that contains the key wins. */
export function lookUp<V>(tables: readonly SortedTable<V>[], key: string): LookUp<V> {
  let read = 0;
  for (const table of tables) {
    if (!mayContain(table.filter, key)) continue;
    read++;
    const value = valueIn(table, key);
    if (value !== undefined) return { value, read };
  }
  return { value: undefined, read };
}

/**
 * Merges SSTables that are given newest first. Set `oldest` if no older table exists, so that tombstones can be
 * dropped.
 */
export function mergedRows<V>(tables: readonly SortedTable<V>[], oldest: boolean): ReadonlyMap<string, V | null> {
  const rows = new Map<string, V | null>();
  for (const { keys, values } of tables.toReversed()) keys.forEach((key, i) => rows.set(key, values[i] as V | null));
  if (oldest) for (const [key, value] of rows) if (value === null) rows.delete(key);
  return rows;
}

/** A range of adjacent tables to compact. */
export interface Run {
  /** The index of the first table. */
  readonly from: number;
  /** The index after the last table. */
  readonly to: number;
}

/** A table belongs to a tier if its row count is within this factor of the tier's first table. */
const SAME_TIER = 2;

/**
 * Picks the next size-tiered compaction: the longest run of at least `fanIn` adjacent tables in one tier, or the newest
 * of equally long runs. `rows` lists the size of each table, newest first. Returns undefined if there is no such run.
 */
export function runToMerge(rows: readonly number[], fanIn: number): Run | undefined {
  let best: Run | undefined;
  for (let from = 0; from < rows.length; from++) {
    const first = Math.max(1, rows[from] as number);
    let to = from + 1;
    while (to < rows.length && isAlike(Math.max(1, rows[to] as number), first)) to++;
    if (to - from >= fanIn && (best === undefined || to - from > best.to - best.from)) best = { from, to };
  }
  return best;
}

const isAlike = (a: number, b: number): boolean => a <= b * SAME_TIER && b <= a * SAME_TIER;
