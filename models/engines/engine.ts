/**
 * The storage engine interface: a sorted map on a disk. An engine is a set of functions over plain state, so that an
 * actor can hold it.
 *
 * A write is visible immediately and durable after the next fsync; the caller must wait for that before it acknowledges
 * the write. After a crash the engine contains a prefix of the writes, including all durable ones. A background task is
 * a generator that yields whenever it waits, and reads and writes can run during each wait.
 */
import { canonicalJson, type Context, type Micros } from '../../sim/index.ts';

/** The disk operations that an engine needs. A node's disk provides them. */
export type EngineDisk = Pick<Context['disk'], 'read' | 'log' | 'damage' | 'write' | 'append' | 'truncate' | 'remove'>;

/** The environment in which an engine runs, such as an actor's context. */
export interface EngineHost<S> {
  /** The current state. Read it again after each wait. */
  readonly state: S;
  /** The disk that holds the engine's files. Only the engine writes to it. */
  readonly disk: EngineDisk;
  /** The time on the node's clock, which may jump backwards. */
  readonly now: Micros;
  /** Changes the state. This is the only way to change it. */
  update<R>(recipe: (state: S) => R): R;
  /**
   * Logs a rare decision, such as that recovery discards records.
   * @defaultValue Nothing is logged.
   */
  note?(text: string): void;
}

/**
 * A wait of a background task. `sync` waits until all writes so far are durable. A number waits for the time needed to
 * process that many rows.
 */
export type EngineWait = 'sync' | number;

/**
 * A background task that runs concurrently with reads and writes. A failed fsync is not retried: the task is dropped,
 * and the engine is unavailable until it recovers.
 */
export type EngineWork = Generator<EngineWait, void, void>;

/** Any JSON value, or undefined for no value. */
export type EngineValue = unknown;

/** A key and its value. */
export type EngineRow = readonly [key: string, value: EngineValue];

/** A key and its new value. An undefined value deletes the key. */
export type EngineChange = readonly [key: string, value: EngineValue];

/** A range of keys. Keys are ordered by their UTF-16 code units. */
export interface RowRange {
  /**
   * The inclusive lower bound.
   * @defaultValue No lower bound.
   */
  readonly from?: string;
  /**
   * The exclusive upper bound.
   * @defaultValue No upper bound.
   */
  readonly before?: string;
}

/** A range of keys to scan, with a direction and a limit. */
export interface ScanRange extends RowRange {
  /**
   * Whether to scan in descending key order.
   * @defaultValue `false`
   */
  readonly backwards?: boolean;
  /**
   * The maximum number of rows to return.
   * @defaultValue No limit.
   */
  readonly most?: number;
}

/** A read-only view of the rows at one point in time. Later writes do not affect it. */
export interface EngineSnapshot {
  /** Returns the value of a key, or undefined if the key did not exist. */
  get(key: string): EngineValue;
  /** Returns the rows of a range in key order. */
  scan(range?: ScanRange): readonly EngineRow[];
}

/** The fields that the state of every engine has. */
export interface EngineState {
  /** The reason why the engine rejects all requests. It is set when recovery finds that the disk cannot be trusted. */
  refused?: string;
  /** The number of blocks or pages read from disk since the last start. */
  reads: number;
  /** Counts since the last start: rows written by clients, rows written to tables or pages, and reads. */
  work: { put: number; written: number; gets: number };
}

/** An engine's amplification metrics since its last start. */
export interface EngineMetrics {
  /** The rows written to tables or pages per row written by clients, excluding the WAL. */
  readonly writeAmplification: number;
  /** The blocks or pages read from disk per `get` or `scan`. */
  readonly readAmplification: number;
  /** The rows on disk per live row, excluding rows that are only in the WAL. */
  readonly spaceAmplification: number;
}

/** A storage engine: a crash-safe sorted map on a disk. Implement it to run a custom engine in `engineStore`. */
export interface StorageEngine<S extends EngineState = EngineState> {
  /** The name of the engine: `lsm`, `btree` or `time-series`. */
  readonly name: string;
  /** Recovers the state from a disk. An empty disk gives an empty engine. */
  recovered(disk: Pick<EngineDisk, 'read' | 'log' | 'damage'>): S;
  /** Prepares the disk for writes. It must run first after `recovered`. */
  settle(host: EngineHost<S>): EngineWork;
  get(host: EngineHost<S>, key: string): EngineValue;
  /**
   * Applies all changes atomically.
   * @throws CallError `disk-full` if the disk is full. Nothing has changed then.
   */
  write(host: EngineHost<S>, changes: readonly EngineChange[]): void;
  /** Deletes all keys in a range atomically. It throws like `write`. */
  removeRange(host: EngineHost<S>, range: RowRange): void;
  scan(host: EngineHost<S>, range?: ScanRange): readonly EngineRow[];
  snapshot(host: EngineHost<S>): EngineSnapshot;
  /** Returns the next background task, or undefined if none is due. Run only one task at a time. */
  due(host: EngineHost<S>): EngineWork | undefined;
  /**
   * Returns the backpressure on writes: `slow` delays them, and `stop` stalls them until background work catches up.
   */
  pressure(state: S): 'none' | 'slow' | 'stop';
  figures(host: EngineHost<S>): EngineMetrics;
}

/** Deletes a range with one atomic write that lists each of its keys. */
export function removeEach<S extends EngineState>(
  engine: Pick<StorageEngine<S>, 'scan' | 'write'>,
  host: EngineHost<S>,
  { from, before }: RowRange,
): void {
  const rows = engine.scan(host, {
    ...(from === undefined ? {} : { from }),
    ...(before === undefined ? {} : { before }),
  });
  if (rows.length === 0) return;
  engine.write(
    host,
    rows.map(([key]) => [key, undefined]),
  );
}

/** Returns whether a key is in a range. */
const isWithin = (key: string, { from, before }: RowRange): boolean =>
  (from === undefined || key >= from) && (before === undefined || key < before);

/** Filters, sorts and limits unordered rows to produce the result of a scan. */
export function scanned(rows: Iterable<EngineRow>, range: ScanRange = {}): readonly EngineRow[] {
  const found = [...rows].filter(([key]) => isWithin(key, range)).sort(([a], [b]) => (a < b ? -1 : 1));
  return (range.backwards === true ? found.reverse() : found).slice(0, range.most);
}

/** Formats rows for a note. */
export const rowsText = (rows: readonly EngineRow[]): string =>
  rows
    .slice(0, MAX_NOTED_ROWS)
    .map(([key, value]) => `${key} = ${canonicalJson(value)}`)
    .join(', ') + (rows.length > MAX_NOTED_ROWS ? ` and ${rows.length - MAX_NOTED_ROWS} more` : '');

const MAX_NOTED_ROWS = 3;
