/**
 * A write-ahead log (WAL) on a simulated disk. It stores numbered records in segments, and the disk checksums each
 * record.
 *
 * A crash can preserve any subset of the unsynced records, so recovery follows the record numbers and stops at the
 * first gap. Each segment's header names the preceding record. A new segment only starts once all earlier ones are
 * durable, so a segment never follows a missing one. Records that recovery discards are durably truncated before the
 * next append; otherwise they could reappear after the new records.
 *
 * The recovery modes are RocksDB's. The disk cannot read past a damaged record within a file, so any damage in the last
 * segment counts as tail damage, and `skip-damaged` resumes at the next segment.
 */
import { oneOf } from '../../sim/index.ts';
import { LogFile } from '../storage/log-file.ts';
import type { EngineChange, EngineDisk, EngineHost, EngineWork } from './engine.ts';

/** The recovery mode for a WAL with damaged or missing records. The modes are RocksDB's. */
export type LogRecovery =
  /** Keeps the records before the first damage, even if that loses acknowledged writes after it. */
  | 'point-in-time'
  /** Acts like `point-in-time` if the damage is in the last segment, and otherwise fails to start. */
  | 'tolerate-tail'
  /** Fails to start on any damage, even a torn last write. */
  | 'absolute'
  /** Keeps every readable record. The result may not be a prefix of the writes. */
  | 'skip-damaged';

/** The position at which the next record is appended. */
export interface LogEnd {
  /** The number of the current segment. */
  segment: number;
  /** The number of the last record. */
  last: number;
}

/** The start of the live part of a log. Earlier records are already in tables or pages. */
export interface LogStart {
  /** The first segment that is needed. */
  readonly segment: number;
  /** The number of the last record before that segment. */
  readonly after: number;
}

interface Header {
  readonly after: number;
}

interface Numbered<R> {
  readonly n: number;
  readonly r: R;
}

/** A change in a log record. A key without a value is a deletion. */
export type LoggedChange = readonly [key: string, value?: unknown];

/** Converts an atomic batch of changes to a log record. */
export const logged = (changes: readonly EngineChange[]): readonly LoggedChange[] =>
  changes.map(([key, value]) => (value === undefined ? [key] : [key, value]));

/** The result of log recovery. */
export interface LogFound<R> {
  /** The recovered records, in order. */
  readonly records: readonly R[];
  /** The position of the last recovered record. Its segment receives no more appends. */
  readonly end: Readonly<LogEnd>;
  /** The number of valid entries in that segment, including its header. */
  readonly kept: number;
  /** The number of segments with damaged or missing records. */
  readonly damaged: number;
  /** The reason why the recovery mode rejects the log, if it does. */
  readonly refused?: string;
}

/** Returns the file name of a segment. */
const segmentName = (segment: number): string => `wal-${segment}`;

/** Record numbers continue across segments, so `recoverLog` detects gaps itself. */
const segmentFile = <R>(segment: number): LogFile<Header | Numbered<R>> => new LogFile(segmentName(segment));

/** Validates a `recovery` option. */
export const checkRecovery = (mode: LogRecovery, field: string): LogRecovery =>
  oneOf(mode, ['point-in-time', 'tolerate-tail', 'absolute', 'skip-damaged'], field);

/**
 * Appends a record with the next number. It is durable after the next fsync.
 * @throws CallError if the disk is full.
 */
export function appendToLog(disk: Pick<EngineDisk, 'append'>, end: LogEnd, record: unknown): void {
  segmentFile(end.segment).append(disk, { n: end.last + 1, r: record } satisfies Numbered<unknown>);
  end.last++;
}

/**
 * Starts the next segment. All earlier records must be durable.
 * @throws CallError if the disk is full.
 */
export function beginSegment(disk: Pick<EngineDisk, 'append'>, end: LogEnd): void {
  segmentFile(end.segment + 1).append(disk, { after: end.last } satisfies Header);
  end.segment++;
}

/** Deletes segments that are no longer needed. */
export function dropSegments(disk: Pick<EngineDisk, 'remove'>, from: number, before: number): void {
  for (let segment = from; segment < before; segment++) disk.remove(segmentName(segment));
}

/** Reads the log from `start`, and handles damage according to `mode`. */
export function recoverLog<R>(
  disk: Pick<EngineDisk, 'log' | 'damage'>,
  start: LogStart,
  mode: LogRecovery = 'point-in-time',
): LogFound<R> {
  const unreadable = damagedFiles(disk);
  const records: R[] = [];
  let { segment, after: last } = start;
  let kept = 0;
  let damaged = 0;
  for (let next = segment; ; next++) {
    const [head, ...entries] = segmentFile<R>(next).readable(disk);
    const isDamaged = unreadable.has(segmentName(next));
    if (head === undefined && !isDamaged) break;
    const begins = head !== undefined && 'after' in head;
    const isNext = begins && head.after === last;
    if (!isNext && mode !== 'skip-damaged') {
      damaged++;
      break;
    }
    if (!begins) {
      damaged++;
      continue;
    }
    segment = next;
    kept = 1;
    let isWhole = isNext && !isDamaged;
    for (const entry of entries as Numbered<R>[]) {
      if (entry.n !== last + 1) {
        isWhole = false;
        if (mode !== 'skip-damaged') break;
      }
      records.push(entry.r);
      last = entry.n;
      kept++;
    }
    if (!isWhole) damaged++;
  }
  const found = { records, end: { segment, last }, kept, damaged };
  return mode === 'skip-damaged' || mode === 'point-in-time' ? found : refusing(found, disk, mode);
}

function refusing<R>(found: LogFound<R>, disk: Pick<EngineDisk, 'log'>, mode: LogRecovery): LogFound<R> {
  if (found.damaged === 0) return found;
  const { segment, last } = found.end;
  const place = `${segmentName(segment)} after record ${last}`;
  if (mode === 'absolute') return { ...found, refused: `the log is damaged: ${place}` };
  const continues = disk.log(segmentName(segment + 1)).length > 0;
  return continues ? { ...found, refused: `the log is damaged, and not at its end: ${place}` } : found;
}

/** Durably truncates the records that recovery discarded, and starts a new segment. */
export function* settleLog(
  host: Pick<EngineHost<unknown>, 'disk' | 'note'>,
  { end, kept }: Pick<LogFound<unknown>, 'end' | 'kept'>,
  begun: (end: LogEnd) => void,
): EngineWork {
  const { disk } = host;
  // A segment without valid entries is recreated.
  const now = kept === 0 ? { ...end, segment: end.segment - 1 } : { ...end };
  const discarded = kept > 0 ? disk.log(segmentName(end.segment)).length - kept : 0;
  if (discarded > 0)
    host.note?.(
      `recovery finds record ${end.last + 1} of the log damaged or missing, and discards the remaining ${discarded} of ${segmentName(end.segment)}`,
    );
  if (kept > 0) segmentFile(end.segment).cut(disk, kept);
  const unreadable = damagedFiles(disk);
  for (let next = now.segment + 1; ; next++) {
    const name = segmentName(next);
    if (disk.log(name).length === 0 && !unreadable.has(name)) break;
    disk.remove(name);
  }
  yield 'sync';
  beginSegment(disk, now);
  begun(now);
}

const damagedFiles = (disk: Pick<EngineDisk, 'damage'>): ReadonlySet<string> =>
  new Set(disk.damage().map((name) => name.replace(/\[\d+\]$/, '')));
