/**
 * The storage state of a node in a Dynamo-style store of versioned cells: its memtable, commit log, SSTables and hints.
 */
import { byName, type Context, type Micros } from '../../sim/index.ts';
import type { Versioning } from '../versioning/versioning.ts';
import type { SortedTable } from './sorted-table.ts';

/** This node's version of a key's cell. */
export interface Entry {
  cell: unknown;
  /** The number of the commit log record that last changed the cell. */
  record: number;
  /** The version of the cell that is known to be durable, or null if none is. */
  durable: unknown;
  /**
   * The actor id under which this node counts its own updates of the key, or '' before its first update. The node takes
   * a new id whenever it starts or reacquires the key, because its earlier counter may be lost.
   */
  actor: string;
}

export type Entries = Record<string, Entry>;

/** A key's cell in an SSTable on disk. */
export type SortedCell = Pick<Entry, 'cell' | 'record' | 'actor'>;

/** The node's own cells, and the hints that it holds for other nodes. */
export interface Tables {
  /** The memtable: the cells written since the last flush, by key. It shadows the SSTables. */
  cells: Entries;
  /** Tombstones for keys that SSTables may still contain, each with the number of its commit log record. */
  deleted: Record<string, number>;
  /** The SSTables, newest first. */
  sorted: SortedTable<SortedCell>[];
  /** The numbers of the first and the current segment of the commit log. */
  segments: { readonly first: number; readonly last: number };
  /** The number of records in the current segment. */
  logged: number;
  /** The serial numbers of the manifest and of the newest SSTable. */
  serials: { manifest: number; table: number };
  /** The copy of the manifest to write first. */
  copyFirst: 0 | 1;
  /** The hints for unreachable nodes (hinted handoff), by intended owner and key. */
  hints: Record<string, Entries>;
}

/** A change that is in the commit log but not known to be durable. */
export interface Unsynced {
  readonly record: number;
  readonly owner: string;
  readonly key: string;
  readonly cell: unknown;
}

/** The tables of a running node, and the durability of its logs. */
export interface CellState extends Tables {
  /** Whether an fsync has failed. The node then rejects requests until it restarts. */
  broken: boolean;
  /** The number of log records written since the last start. `synced` counts those that are durable. */
  written: number;
  synced: number;
  /** The changes that a crash could lose, oldest first. They are not tracked with `fsync: 'never'`. */
  unsynced: Unsynced[];
}

export type CellContext = Context<CellState>;

export interface CellSettings {
  readonly versioning: Versioning;
  /**
   * When a change is acknowledged. `always`: after an immediate fsync. `group`: after the next fsync, every
   * `groupEvery`. `never`: immediately.
   */
  readonly fsync: 'always' | 'group' | 'never';
  readonly groupEvery: Micros;
  /** The number of commit log records at which the memtable is flushed. */
  readonly memoryRecords: number;
  /** The number of similarly sized SSTables that are compacted into one. */
  readonly compactionFanIn: number;
  readonly bloomBitsPerKey: number;
  /** The time to read a key from one SSTable. */
  readonly tableRead: Micros;
}

/** The tables recovered from a disk. `broken` means that the disk is unreadable. */
export type Recovered = Tables & Pick<CellState, 'broken'>;

export const noTables = (): Recovered => ({
  broken: false,
  cells: byName(),
  deleted: byName(),
  sorted: [],
  segments: { first: 0, last: 0 },
  logged: 0,
  serials: { manifest: 0, table: 0 },
  copyFirst: 0,
  hints: byName(),
});
