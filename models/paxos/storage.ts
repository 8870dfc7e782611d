/**
 * The durable state of a Multi-Paxos acceptor ("The part-time parliament", §2.2: the ledger is written in indelible
 * ink; "Paxos made simple", §2.5: "an acceptor records its intended response in stable storage before actually sending
 * the response").
 *
 * The promise is one record in two copies (models/storage/twin-record.ts). If both are corrupted, the acceptor does not
 * know what it promised and stops participating permanently. "Paxos made live", §5.1, lets it rejoin after it has seen
 * one complete instance, which assumes that no message is delayed for longer than that.
 *
 * Votes are appended to a sequence of journal files, with a new file after each restart. The highest ballot in a slot
 * wins. Votes are independent of each other, so any subset of the unsynced votes is a valid state.
 *
 * Marks are stored with the promise. They record how many votes were known to be durable in each file, and up to which
 * slot. If recovery finds fewer, corruption has destroyed votes that others counted. The acceptor then still accepts,
 * which needs only the promise. It makes no promises until it has learned every slot in which it may have voted, so it
 * hides no vote from a proposer. A mark becomes durable one flush after the votes that it describes, so loss from the
 * last flush goes undetected. If those votes, or earlier records in their file, are corrupted before another server has
 * them, the acceptor silently forgets them. The same limit applies to models/raft.
 *
 * Snapshots alternate between two files. The journal files that a snapshot replaces are deleted once it is durable.
 */
import type { DiskView, Flow } from '../../sim/index.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { copyToWriteFirst, readTwin, writeTwin } from '../storage/twin-record.ts';
import { unlessDiskFull } from '../base/unless-disk-full.ts';
import { latestSnapshot, writeAlternateSnapshot } from '../replication/snapshot-files.ts';
import {
  PROGRESS,
  type FileMark,
  type MultiPaxosState,
  type PaxosContext,
  type Snapshot,
} from './multi-paxos-state.ts';
import type { MultiPaxosSettings } from './settings.ts';
import { dropTo, ensureSlot, type Vote } from './slots.ts';

const PROMISES = ['promise-a', 'promise-b'] as const;
/** The number of votes per journal file. */
const FILE_RECORDS = 128;
const JOURNAL = 'votes-';

interface PromiseRecord {
  readonly serial: number;
  readonly promised: number;
  readonly marks: Readonly<Record<string, Readonly<FileMark>>>;
  /** The first journal file that is still needed. `journalTo` is the last file whose votes may have been sent. */
  readonly journalFrom: number;
  readonly journalTo: number;
  /** The last slot of the latest durable snapshot. */
  readonly snapshotTo: number;
}

const NOTHING_WRITTEN: Omit<PromiseRecord, 'serial' | 'promised'> = {
  marks: {},
  journalFrom: 0,
  journalTo: 0,
  snapshotTo: 0,
};

interface VoteRecord extends Vote {
  readonly slot: number;
}

/**
 * Writes the promise to disk, then updates the in-memory state. It is durable after the next fsync.
 * @throws CallError if the disk is full.
 */
export function writePromise(state: MultiPaxosState, ballot: number, ctx: PaxosContext): void {
  const record: PromiseRecord = {
    serial: state.serial + 1,
    promised: ballot,
    marks: state.marks,
    journalFrom: Math.min(state.journal.file, ...Object.keys(state.marks).map(Number)),
    journalTo: state.journal.file,
    snapshotTo: state.snapshot?.slot ?? 0,
  };
  writeTwin(ctx, PROMISES, record, state.firstCopy);
  state.serial = record.serial;
  state.promised = ballot;
}

/**
 * Writes a vote for an uncompacted slot to disk, then records it in memory. It is durable after the next fsync.
 * @throws CallError if the disk is full.
 */
export function writeVote(state: MultiPaxosState, slot: number, vote: Vote, ctx: PaxosContext): void {
  if (state.journal.records % FILE_RECORDS === 0) openFile(state, ctx);
  const { file } = state.journal;
  const record: VoteRecord = { slot, ballot: vote.ballot, content: vote.content };
  ctx.disk.append(`${JOURNAL}${file}`, record);
  state.journal.records++;
  ensureSlot(state.log, slot).vote = vote;
  state.unsettled.push({ slot, file });
}

/** Starts a new journal file. The record that names the file is flushed before any of its votes are sent. */
function openFile(state: MultiPaxosState, ctx: PaxosContext): void {
  const { journal } = state;
  if (journal.records > 0) state.journal = { file: journal.file + 1, records: 0 };
  writePromise(state, state.promised, ctx);
}

/** Waits until all writes so far are durable. If the fsync fails, the server stops participating. */
export function* onDisk({ syncs }: MultiPaxosSettings, ctx: PaxosContext): Flow {
  const { settled, unsettled } = ctx.state;
  const written = settled + unsettled.length;
  // With `sync: 'never'`, the acceptor responds while its state is only in the page cache.
  if (syncs) yield* syncOrStop(ctx, (state) => stop(state, 'its disk has failed to sync', ctx));
  ctx.update((state) => settle(state, written, syncs, ctx));
}

/** Stops participating in the protocol. */
function stop(state: MultiPaxosState, why: string, ctx: PaxosContext): void {
  ctx.note(`stops: ${why}`);
  ctx.cancelTimer('election');
  ctx.cancelTimer('heartbeat');
  ctx.signal(PROGRESS);
  state.role = 'follower';
  state.leader = '';
  state.broken = why;
}

/** Records which votes are now durable. */
function settle(state: MultiPaxosState, written: number, syncs: boolean, ctx: PaxosContext): void {
  if (state.settled >= written) return;
  for (; state.settled < written; state.settled++) {
    const { slot, file } = state.unsettled.shift() as MultiPaxosState['unsettled'][number];
    if (syncs) addMark(state.marks, file, slot);
  }
  // If the disk is full, the marks lag behind. That can hide corruption, but does no other harm.
  if (syncs) unlessDiskFull(() => writePromise(state, state.promised, ctx));
}

function addMark(marks: Record<string, FileMark>, file: number, slot: number): void {
  const mark = (marks[file] ??= { records: 0, top: 0 });
  mark.records++;
  mark.top = Math.max(mark.top, slot);
}

const reach = ({ slot }: Snapshot): number => slot;

/**
 * Writes a snapshot over the older of the two.
 * @throws CallError if the disk is full.
 */
export function writeSnapshot(state: MultiPaxosState, snapshot: Snapshot, ctx: PaxosContext): void {
  writeAlternateSnapshot(ctx, snapshot, reach);
  state.writingSnapshot = true;
}

/** Discards the slots up to `slot`, which a durable snapshot must cover. */
export function compactTo(state: MultiPaxosState, slot: number, ctx: PaxosContext): void {
  dropTo(state.log, slot);
  for (const [name, { top }] of Object.entries(state.marks)) {
    const file = Number(name);
    if (top > state.log.base || file === state.journal.file || state.unsettled.some((one) => one.file === file))
      continue;
    ctx.disk.remove(`${JOURNAL}${name}`);
    delete state.marks[name];
  }
}

// Recovery

/** Reads the promise record. Returns `none` if there never was one, and `damaged` if both copies are unreadable. */
export function readPromise(state: MultiPaxosState, disk: DiskView): PromiseRecord | 'none' | 'damaged' {
  state.firstCopy = copyToWriteFirst(disk, PROMISES);
  return readTwin<PromiseRecord>(disk, PROMISES);
}

/** Returns the latest readable snapshot. */
export const readSnapshot = (disk: DiskView): Snapshot | null => latestSnapshot(disk, reach);

/** Reads the votes for slots beyond the log's base, and detects whether any are missing. */
export function readVotes(state: MultiPaxosState, disk: DiskView, record: PromiseRecord | 'none'): void {
  const { marks, journalFrom, journalTo, snapshotTo } = record === 'none' ? NOTHING_WRITTEN : record;
  const damaged = damagedFiles(disk);
  let lost = snapshotTo;
  // Files beyond the last one that the record names can hold only votes that were never sent.
  for (let file = journalFrom; ; file++) {
    const records = disk.log<VoteRecord>(`${JOURNAL}${file}`);
    if (file > journalTo && records.length === 0 && !damaged.includes(file)) {
      state.journal = { file, records: 0 };
      break;
    }
    const mark = marks[file];
    if (mark !== undefined && records.length < mark.records) {
      lost = Math.max(lost, mark.top);
      state.marks[file] = { records: mark.records, top: mark.top };
    } else for (const { slot } of records) addMark(state.marks, file, slot);
    for (const { slot, ballot, content } of records) takeVote(state, slot, { ballot, content });
  }
  state.lostTo = lost > state.log.base ? lost : 0;
}

function takeVote(state: MultiPaxosState, slot: number, vote: Vote): void {
  state.promised = Math.max(state.promised, vote.ballot);
  if (slot <= state.log.base) return;
  const there = ensureSlot(state.log, slot);
  if (there.vote !== null && there.vote.ballot > vote.ballot) return;
  there.vote = vote;
  there.told = vote;
  state.changed.push(slot);
}

function damagedFiles(disk: DiskView): number[] {
  return disk.damage().flatMap((name) => (name.startsWith(JOURNAL) ? [parseInt(name.slice(JOURNAL.length), 10)] : []));
}

/** Returns whether all writes are durable, so that a response can be sent immediately. */
export const isAllOnDisk = (ctx: PaxosContext): boolean => ctx.disk.unsynced === 0;
