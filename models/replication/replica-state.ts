/** The in-memory and on-disk state of a node of the primary-replica store. */
import { byName, type Context, type DiskView } from '../../sim/index.ts';
import { recoverLog } from '../base/recover-log.ts';
import type { Command, StoredValue } from './command.ts';
import type { IdempotencyKeys } from './idempotency-keys.ts';

/**
 * An entry of the replicated log. If two logs have an entry with the same index and term, they are identical up to that
 * entry.
 */
export interface LogEntry {
  /** The position in the log, starting at 1. */
  readonly index: number;
  /** The term of the primary that created the entry. */
  readonly term: number;
  /**
   * The term of the previous entry, or 0 for the first. Recovery uses it to verify that the records on disk belong
   * together.
   */
  readonly before: number;
  /** The command, or undefined for a new primary's no-op entry. */
  readonly command: Command | undefined;
  /** The rows that one transaction changed. A replicated database logs these instead of a command. */
  readonly rows?: readonly (readonly [key: string, value: unknown])[];
}

/** The primary's record of one replica's progress. */
export interface Progress {
  /** The index of the next entry to send. */
  next: number;
  /** The index up to which the replica's durable log matches the primary's. */
  matched: number;
  /** The latest round of appends that the replica has responded to. */
  round: number;
  /** The send time of the latest append that the replica has responded to, on the primary's monotonic clock. */
  heardFrom: number;
}

/** The state machine, which results from applying the log up to `commit`. */
export interface Store {
  values: Record<string, StoredValue>;
  /** The last applied update of each session and its result, so that no update is applied twice. */
  sessions: Record<string, { seq: number; applied: boolean }>;
  /** The applied idempotency keys. It is absent until an operation has one. */
  operations?: IdempotencyKeys;
  /** The highest fencing token of each key. It is absent until an update has one. */
  tokens?: Map<string, number>;
}

/** A primary's view of the in-sync members (in-sync-members.ts). */
export interface InSync {
  /** The members that the operator has confirmed, in order of rank, the primary included. */
  members: string[];
  /** A change in progress. A quorum of its members must have the log up to `upTo` before it is announced. */
  change: { members: string[]; version: number; upTo: number; isAnnounced: boolean } | undefined;
  /** The number of member changes started in this term. */
  versions: number;
  /** The start time of the term, on the primary's monotonic clock. */
  since: number;
  /** The commit index at the last review. A replica that has reached it has caught up. */
  reviewed: number;
}

/** The data from which a replica serves reads (standby.ts). */
export interface Standby {
  store: Store;
  /** The index of the last applied entry. `term` is its term. */
  index: number;
  term: number;
  /** The index up to which the log is known to match the primary's. */
  received: number;
  /** The index up to which entries are applied without CPU time. */
  free: number;
  /** Whether a flow is applying entries. */
  isApplying: boolean;
}

export interface ReplicaState {
  role: 'primary' | 'replica' | 'candidate';
  /** The current term. It is made durable before the node responds in this term. */
  term: number;
  /** The candidate that this node voted for in `term`, or '' for none. It is made durable before the vote is sent. */
  votedFor: string;
  log: LogEntry[];
  /** On the primary: the index up to which its own log is on disk. */
  durable: number;
  /** The state that fsyncs have made durable, which survives any crash. */
  synced: Synced;
  /** The index up to which the log is committed and applied. */
  commit: number;
  store: Store;
  /** The known primary, or '' if it is unknown. */
  primary: string;
  /** The time at which the node last heard from a primary or granted a vote, on its monotonic clock. */
  heardAt: number;
  /** On a candidate: the nodes that have voted for it. */
  votes: string[];
  /** On a candidate: whether it is still in the pre-vote phase. */
  trial: boolean;
  /** The start time of the node's election, on its monotonic clock. */
  stoodAt: number;
  /** On the primary: each replica's progress, keyed by node id. */
  peers: Record<string, Progress>;
  /** On the primary: the number of rounds of appends sent. */
  round: number;
  /** On the primary: the index of the first entry of its term. */
  termStart: number;
  /** On a primary with replication lag: the entries that are held back, and their creation times. */
  held?: { index: number; at: number }[];
  /** On the primary of a synchronous group with `onReplicaLoss`: the in-sync members. */
  inSync?: InSync;
  /** On a primary with `semiSyncTimeout`: how long it has waited for a replica. */
  semiSync?: { acknowledged: number; waitsSince: number | undefined; isOff: boolean };
  /** On a primary during a switchover: the time until which it rejects updates, on its monotonic clock. */
  pausedUntil?: number;
  /** On a replica of a group with `readFrom`: the data that it has applied. */
  standby?: Standby;
  /** The policy states for reads that this node routes to others. Absent until it routes one. */
  routing?: unknown[];
  /** On a former primary: the last entry that its successor has adopted. */
  returned?: { readonly index: number; readonly term: number };
  /** The number of updates that the node has acknowledged as primary since it booted. */
  acknowledged: number;
  /** Whether the disk has failed. The node then does not participate until it restarts. */
  broken: boolean;
}

/** The term, vote and log index that are known to be on disk. */
export interface Synced {
  term: number;
  votedFor: string;
  index: number;
}

export type ReplicaContext = Context<ReplicaState>;

/**
 * The file for the term and vote. Records are appended, never overwritten, so a torn write cannot destroy the previous
 * vote.
 */
const VOTES_FILE = 'votes';
export const LOG_FILE = 'log';

interface VoteRecord {
  readonly term: number;
  readonly votedFor: string;
}

/** Returns the state of a new node with an empty log. */
export const freshState = (): ReplicaState => ({
  role: 'replica',
  term: 0,
  votedFor: '',
  log: [],
  durable: 0,
  synced: { term: 0, votedFor: '', index: 0 },
  commit: 0,
  store: { values: byName(), sessions: byName() },
  primary: '',
  heardAt: 0,
  votes: [],
  trial: false,
  stoodAt: 0,
  peers: byName(),
  round: 0,
  termStart: 0,
  acknowledged: 0,
  broken: false,
});

/**
 * Recovers the state after a crash. A crash may keep any subset of the unsynced writes, so the log is truncated at the
 * first record that does not follow its predecessor.
 */
export function recoveredState(disk: DiskView, ctx: ReplicaContext): ReplicaState {
  const state = freshState();
  const votes = recoverLog<VoteRecord>(VOTES_FILE, disk, ctx);
  const last = votes.at(-1);
  if (last !== undefined) {
    state.term = last.term;
    state.votedFor = last.votedFor;
  }
  for (const entry of disk.log<LogEntry>(LOG_FILE)) {
    const before = state.log.at(-1);
    if (entry.index !== state.log.length + 1 || entry.before !== (before?.term ?? 0)) break;
    state.log.push(entry);
  }
  ctx.disk.truncate(LOG_FILE, state.log.length);
  // Log entries may survive a crash that lost their term's record. The term must never be below that of the last entry.
  const newest = state.log.at(-1)?.term ?? 0;
  if (newest > state.term) {
    state.term = newest;
    state.votedFor = '';
  }
  // Everything that is readable after a crash is durable.
  state.synced = { term: state.term, votedFor: state.votedFor, index: state.log.length };
  return state;
}

/**
 * Logs a term and vote, then updates the state. They are durable after the next fsync.
 * @throws CallError if the disk is full.
 */
export function enterTerm(state: ReplicaState, term: number, votedFor: string, ctx: ReplicaContext): void {
  ctx.disk.append(VOTES_FILE, { term, votedFor } satisfies VoteRecord);
  state.term = term;
  state.votedFor = votedFor;
}
