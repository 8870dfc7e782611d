/**
 * The durable state of a Raft server, and the order in which it is written (paper §5.1, figure 2: term, vote and log
 * are on stable storage before the server responds to an RPC).
 *
 * The term and vote are one record in two copies (models/storage/twin-record.ts), and the damaged or older copy is
 * written first. Only disk corruption can damage both. The server then does not know how it voted, and stops
 * participating permanently.
 *
 * The log consists of records appended to segment files by index. An entry that replaces another is appended too.
 * Recovery reads the records in order and applies each one whose previous term matches the log so far, skipping the
 * others. Files never need truncating, and any subset of the unsynced records is a valid log.
 *
 * A mark, stored with the term, records how far the log was known to be durable. A log that ends before its mark has
 * lost acknowledged entries to corruption. The server then votes as if it still had them, and does not become a
 * candidate until a leader has resent them. The mark becomes durable one flush after the entries that it describes, so
 * corruption of the very last entries is indistinguishable from a torn write.
 *
 * Snapshots alternate between two files. The log that a snapshot replaces is deleted once it is durable.
 */
import type { DiskView, Flow } from '../../sim/index.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { copyToWriteFirst as firstCopyOf, readTwin, writeTwin } from '../storage/twin-record.ts';
import { unlessDiskFull } from '../base/unless-disk-full.ts';
import { latestSnapshot, writeAlternateSnapshot } from '../replication/snapshot-files.ts';
import { entryAt, lastIndex, lastPlace, termAt, upToDate, type LogEntry, type RaftLog } from './raft-log.ts';
import type { Place } from './raft-protocol.ts';
import type { RaftContext, RaftState, Snapshot } from './raft-state.ts';
import type { RaftSettings } from './settings.ts';

const BALLOTS = ['ballot-a', 'ballot-b'] as const;
/** The number of log indexes per segment file. */
const SEGMENT = 128;

interface Ballot {
  readonly serial: number;
  readonly term: number;
  readonly votedFor: string | null;
  readonly marked: Place;
}

const segmentOf = (index: number): number => Math.floor((index - 1) / SEGMENT);
const segmentFile = (segment: number): string => `log-${segment}`;

function writeBallot(state: RaftState, ballot: Omit<Ballot, 'serial'>, keepsVote: boolean, ctx: RaftContext): void {
  const serial = state.serial + 1;
  const { term, marked } = ballot;
  const record: Ballot = { term, votedFor: keepsVote ? ballot.votedFor : null, marked, serial };
  writeTwin(ctx, BALLOTS, record, state.firstCopy);
  state.serial = serial;
}

/**
 * Writes the term and vote to disk, then updates the in-memory state. They are durable after the next fsync.
 * @throws CallError if the disk is full.
 */
export function enterTerm(
  state: RaftState,
  term: number,
  votedFor: string | null,
  { keepsVote }: RaftSettings,
  ctx: RaftContext,
): void {
  const marked = { index: state.marked.index, term: state.marked.term };
  writeBallot(state, { term, votedFor, marked }, keepsVote, ctx);
  state.term = term;
  state.votedFor = votedFor;
}

/**
 * Writes an entry at its index, discarding any entries from that index onwards. The index must be at most one past the
 * end of the log.
 * @throws CallError if the disk is full.
 */
export function writeEntry(state: RaftState, entry: LogEntry, ctx: RaftContext): void {
  const { log, configurations, durable } = state;
  ctx.disk.append(segmentFile(segmentOf(entry.index)), entry);
  const kept = entry.index - log.base.index - 1;
  if (kept < log.entries.length) {
    ctx.note(`truncates its log from ${lastIndex(log)} to ${entry.index - 1}`);
    log.entries.length = kept;
    durable.lastIndex = Math.min(durable.lastIndex, entry.index - 1);
    while ((configurations.at(-1)?.index ?? 0) >= entry.index && configurations.length > 1) configurations.pop();
  }
  log.entries.push(entry);
  if (entry.content.kind !== 'configuration') return;
  const { voters, outgoing, learners } = entry.content;
  configurations.push({ index: entry.index, voters, outgoing, learners });
}

/**
 * Returns the log position that this server uses in elections: the end of its log, or the former end if it has lost
 * entries.
 */
export const votingPlace = ({ log, lost }: RaftState): Place =>
  lost !== null && !upToDate(lastPlace(log), lost) ? lost : lastPlace(log);

/** Waits until all writes so far are durable. If the fsync fails, the server stops participating. */
export function* onDisk(settings: RaftSettings, ctx: RaftContext): Flow {
  const { term, votedFor, log } = ctx.state;
  const last = lastPlace(log);
  yield* syncOrStop(ctx, (state) => {
    stop(state, 'its disk has failed to sync', ctx);
  });
  ctx.update((state) => settle(state, { term, votedFor, last }, settings, ctx));
}

/** Stops participating in the protocol. */
export function stop(state: RaftState, why: string, ctx: RaftContext): void {
  ctx.note(`stops: ${why}`);
  ctx.cancelTimer('election');
  ctx.cancelTimer('heartbeat');
  state.role = 'follower';
  state.leader = '';
  state.broken = why;
}

interface Written {
  readonly term: number;
  readonly votedFor: string | null;
  readonly last: Place;
}

/** Records which state is now durable. */
function settle(state: RaftState, { term, votedFor, last }: Written, settings: RaftSettings, ctx: RaftContext): void {
  const { durable, log } = state;
  if (term >= durable.term) {
    durable.term = term;
    durable.votedFor = votedFor;
  }
  if (last.index > durable.lastIndex && termAt(log, last.index) === last.term) durable.lastIndex = last.index;
  const durableTerm = termAt(log, durable.lastIndex) ?? 0;
  if (state.lost !== null && upToDate({ index: durable.lastIndex, term: durableTerm }, state.lost)) {
    ctx.note('has recovered all the entries that its disk lost');
    state.lost = null;
  }
  mark(state, settings, ctx);
}

/** Writes the mark that records how far the log is durable, if it has changed. */
function mark(state: RaftState, { keepsVote }: RaftSettings, ctx: RaftContext): void {
  const { durable, log, marked, lost } = state;
  const term = termAt(log, durable.lastIndex);
  if (lost !== null || term === undefined || (marked.index === durable.lastIndex && marked.term === term)) return;
  const place = { index: durable.lastIndex, term };
  // If the disk is full, the mark lags behind. That can hide corruption, but does no other harm.
  unlessDiskFull(() => {
    writeBallot(state, { term: state.term, votedFor: state.votedFor, marked: place }, keepsVote, ctx);
    state.marked = place;
  });
}

const reach = ({ last }: Snapshot): number => last.index;

/**
 * Writes a snapshot over the older of the two.
 * @throws CallError if the disk is full.
 */
export function writeSnapshot(state: RaftState, snapshot: Snapshot, ctx: RaftContext): void {
  writeAlternateSnapshot(ctx, snapshot, reach);
  state.writingSnapshot = true;
}

/** Discards the log up to `index`, which a durable snapshot must cover. */
export function compactTo(state: RaftState, index: number, ctx: RaftContext): void {
  const { log, durable } = state;
  const term = termAt(log, index);
  if (term === undefined || index <= log.base.index) return;
  durable.lastIndex = Math.max(durable.lastIndex, index);
  for (let k = Math.max(0, segmentOf(log.base.index)); k < segmentOf(index + 1); k++) ctx.disk.remove(segmentFile(k));
  log.entries.splice(0, index - log.base.index);
  log.base = { index, term };
  forgetConfigurations(state, index);
}

/** Replaces the whole log with a durable snapshot. */
export function restartLog(state: RaftState, { last, configuration }: Snapshot, ctx: RaftContext): void {
  const { log } = state;
  for (let k = Math.max(0, segmentOf(log.base.index)); k <= segmentOf(lastIndex(log)); k++)
    ctx.disk.remove(segmentFile(k));
  log.entries = [];
  log.base = { index: last.index, term: last.term };
  state.configurations = [configuration];
  state.durable.lastIndex = last.index;
}

/** Discards all but the last of the configurations up to `index`. */
function forgetConfigurations(state: RaftState, index: number): void {
  while ((state.configurations[1]?.index ?? Infinity) <= index) state.configurations.shift();
}

// Recovery

/** Returns which copy of the term-and-vote record to write first. */
export const copyToWriteFirst = (disk: DiskView): 0 | 1 => firstCopyOf(disk, BALLOTS);

/**
 * Reads the term-and-vote record. Returns `none` if there never was one, and `damaged` if both copies are unreadable.
 */
export const readBallot = (disk: DiskView): Ballot | 'none' | 'damaged' => readTwin(disk, BALLOTS);

/** Returns the latest readable snapshot. */
export const readSnapshot = (disk: DiskView): Snapshot | null => latestSnapshot(disk, reach);

/** Reads the log entries that follow the snapshot. */
export function readLog(disk: DiskView, snapshot: Snapshot | null, ctx: RaftContext): RaftLog {
  const { index: base, term } = snapshot?.last ?? { index: 0, term: 0 };
  const log: RaftLog = { base: { index: base, term }, entries: [] };
  const first = segmentOf(base + 1);
  for (let k = first; ; k++) {
    const records = disk.log<LogEntry>(segmentFile(k));
    if (records.length === 0) break;
    for (const record of records) {
      const { index, before } = record;
      if (index <= base || index > lastIndex(log) + 1 || termAt(log, index - 1) !== before) continue;
      log.entries.length = index - base - 1;
      log.entries.push(record);
    }
  }
  dropDamage(disk, ctx);
  // Delete segments that the snapshot covers but that a crash left behind.
  for (let k = first - 1; k >= 0 && disk.log(segmentFile(k)).length > 0; k--) ctx.disk.remove(segmentFile(k));
  return log;
}

/** Truncates files at their first damaged record, because anything appended after it would be unreadable. */
function dropDamage(disk: DiskView, ctx: RaftContext): void {
  for (const name of disk.damage()) {
    const at = name.indexOf('[');
    if (at < 0) continue;
    const file = name.slice(0, at);
    ctx.disk.truncate(file, disk.log(file).length);
  }
}

/** Returns the configuration at the log's base, followed by those in the log. */
export function configurationsIn(
  log: RaftLog,
  first: RaftState['configurations'][number],
): RaftState['configurations'] {
  const found = [first];
  for (let i = Math.max(log.base.index, first.index) + 1; i <= lastIndex(log); i++) {
    const content = entryAt(log, i)?.content;
    if (content?.kind !== 'configuration') continue;
    const { voters, outgoing, learners } = content;
    found.push({ index: i, voters, outgoing, learners });
  }
  return found;
}
