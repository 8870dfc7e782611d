/**
 * A write-ahead log on a simulated disk: numbered records in segments, each with the checksum that the disk gives it.
 *
 * A crash keeps any part of what was not synced, so a record may be there while one before it is not. Recovery therefore goes by the numbers:
 * it ends where one is missing. Segments say after which record they begin. A new one is begun only when all before it is durable: so there is never
 * a segment behind a missing one. What recovery leaves out is cut off, durably, before anything is appended: else it would come back behind new records.
 *
 * The recovery modes are RocksDB's. A disk does not say what lies behind a damaged record of its file, so damage in the last segment counts as its
 * tail, and `skip-damaged` goes on with the next segment.
 */
import { oneOf } from '../../sim/index.ts';
import { LogFile } from '../storage/log-file.ts';
import type { EngineChange, EngineDisk, EngineWork } from './engine.ts';

/** What to do about a log with damaged or missing records. */
export type LogRecovery =
  /** Takes what lies before the first of them. */
  | 'point-in-time'
  /** The same when they are at the end; else refuses. */
  | 'tolerate-tail'
  /** Refuses. */
  | 'absolute'
  /** Takes all that can be read: not a prefix. */
  | 'skip-damaged';

/** Where a log goes on. Plain data. */
export interface LogEnd {
  /** Number of the segment that is written. */
  segment: number;
  /** Number of the last record. */
  last: number;
}

/** Where a log begins: what comes before it is in tables or pages. */
export interface LogStart {
  /** The first segment that is needed. */
  readonly segment: number;
  /** Number of the record before it. */
  readonly after: number;
}

interface Header {
  readonly after: number;
}

interface Numbered<R> {
  readonly n: number;
  readonly r: R;
}

/** Changes as a record has them: a key alone is removed. */
export type LoggedChange = readonly [key: string, value?: unknown];

/** What to append for changes that are made together. */
export const logged = (changes: readonly EngineChange[]): readonly LoggedChange[] =>
  changes.map(([key, value]) => (value === undefined ? [key] : [key, value]));

/** What recovery has found. */
export interface LogFound<R> {
  /** In their order. */
  readonly records: readonly R[];
  /** The last record's place; its segment is closed. */
  readonly end: Readonly<LogEnd>;
  /** How many entries of that segment count, its head included. */
  readonly kept: number;
  /** Segments with damaged or missing records. */
  readonly damaged: number;
  /** Why the mode does not accept the log. */
  readonly refused?: string;
}

/** The file of a segment. */
const segmentName = (segment: number): string => `wal-${segment}`;

/** Numbers run on from one segment to the next, so `recoverLog` looks for gaps itself. */
const segmentFile = <R>(segment: number): LogFile<Header | Numbered<R>> => new LogFile(segmentName(segment));

/** The modes, for checks of options. */
export const checkRecovery = (mode: LogRecovery, field: string): LogRecovery =>
  oneOf(mode, ['point-in-time', 'tolerate-tail', 'absolute', 'skip-damaged'], field);

/** Numbers the record. Durable after the next fsync. Throws CallError when the disk is full. */
export function appendToLog(disk: Pick<EngineDisk, 'append'>, end: LogEnd, record: unknown): void {
  segmentFile(end.segment).append(disk, { n: end.last + 1, r: record } satisfies Numbered<unknown>);
  end.last++;
}

/** Begins the next segment. All that was appended must be durable. Throws CallError when the disk is full. */
export function beginSegment(disk: Pick<EngineDisk, 'append'>, end: LogEnd): void {
  segmentFile(end.segment + 1).append(disk, { after: end.last } satisfies Header);
  end.segment++;
}

/** Removes segments that are not needed any more. */
export function dropSegments(disk: Pick<EngineDisk, 'remove'>, from: number, before: number): void {
  for (let segment = from; segment < before; segment++) disk.remove(segmentName(segment));
}

/** Reads the log from `start` on. */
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
  const goesOn = disk.log(segmentName(segment + 1)).length > 0;
  return goesOn ? { ...found, refused: `the log is damaged, and not at its end: ${place}` } : found;
}

/** Cuts off what recovery has left out, durably, and begins a new segment. */
export function* settleLog(
  disk: EngineDisk,
  { end, kept }: Pick<LogFound<unknown>, 'end' | 'kept'>,
  begun: (end: LogEnd) => void,
): EngineWork {
  // A segment of which nothing counts is begun anew.
  const now = kept === 0 ? { ...end, segment: end.segment - 1 } : { ...end };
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
