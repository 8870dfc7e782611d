/** The messages and options of a primary-replica group. */
import {
  ConfigError,
  compile,
  ms,
  oneOf,
  parseDuration,
  parsePeriod,
  wholeNumber,
  type Distribution,
  type Duration,
  type Micros,
  type NodeRef,
  type OptionFields,
  type Sampler,
} from '../../sim/internal.ts';
import type { ComponentProtocol } from '../base/component-request.ts';
import type { DeadlineOptions } from '../storage/deadline-work.ts';
import type { Command, ReplicatedKvProtocol } from './command.ts';
import { checkDistinctNodes } from '../base/distinct-nodes.ts';
import { READ_PREFERENCES, type ReadPreference } from './replica-routing.ts';
import type { LogEntry } from './replica-state.ts';

/** The messages between the nodes of a group, and from its operator. */
export interface ReplicationProtocol {
  append(message: Append): void;
  appended(message: Appended): void;
  askVote(message: VoteRequest): void;
  voted(message: Vote): void;
  /** From an operator: returns the node's status. */
  status(request: Record<never, never>): ReplicaStatus;
  /**
   * From an operator: makes the node reject all earlier terms, and returns its status. Fails with `superseded` if the
   * term has already started.
   */
  fence(request: { readonly term: number }): ReplicaStatus;
  /**
   * From an operator: makes a node that was fenced for this term the primary. Fails with `superseded` if the node is in
   * another term.
   */
  promote(request: { readonly term: number; readonly members?: readonly string[] }): void;
  /** From an operator: confirms that it has recorded this change of the in-sync members (in-sync-members.ts). */
  confirmMembers(request: { readonly term: number; readonly version: number }): void;
  /** From an operator: makes the primary of this term reject updates for a time, in µs (switchover.ts). */
  pauseWrites(request: { readonly term: number; readonly for: Micros }): void;
}

export interface ReplicaProtocol extends ReplicationProtocol, ReplicatedKvProtocol, ComponentProtocol {
  /**
   * From a former primary: delivers its updates from index `since` onwards, which the current primary lacks
   * (lost-tail.ts).
   */
  takeBack(request: { readonly since: number; readonly commands: readonly Command[] }): void;
}

/** The status that a node reports to the failover operator. */
export interface ReplicaStatus {
  readonly id: string;
  readonly term: number;
  /** The index and term of the node's last log entry. */
  readonly last: { readonly index: number; readonly term: number };
  /**
   * Whether the node is the primary and a majority has responded within its lease. With `onReplicaLoss`, no majority is
   * needed.
   */
  readonly serving: boolean;
  /** Whether the node is the primary, even if it is blocked waiting for replicas. */
  readonly leads: boolean;
  /** The in-sync members, reported by a primary that tracks them. */
  readonly members?: readonly string[];
  /** The change of those members that the primary asks the operator to record. */
  readonly change?: MemberChange;
  /** The remaining time, in microseconds, for which a primary may serve reads based on this replica's last response. */
  readonly leaseLeft?: Micros;
  /** The index of the last applied entry, reported by a replica that serves reads. */
  readonly applied?: number;
  /** Whether the primary has paused updates for a switchover. */
  readonly isPaused?: true;
}

/** A proposed change to the in-sync members. */
export interface MemberChange {
  readonly members: readonly string[];
  /** The sequence number of this change within the term. */
  readonly version: number;
}

/** A message that replicates log entries and also serves as a heartbeat, like Raft's AppendEntries. */
export interface Append {
  readonly term: number;
  readonly primary: string;
  /** The index and term of the entry that precedes `entries`. */
  readonly previous: { readonly index: number; readonly term: number };
  readonly entries: readonly LogEntry[];
  readonly commit: number;
  readonly round: number;
  /** The send time on the primary's monotonic clock, which the response echoes. */
  readonly sentAt: number;
}

export interface Appended {
  readonly from: string;
  /** The term of the append that this message responds to. */
  readonly asked: number;
  /** The replica's own term. It exceeds `asked` if the replica rejects the append as stale. */
  readonly term: number;
  readonly round: number;
  readonly sentAt: number;
  /**
   * The index up to which the replica's log matches and is on disk, or undefined if the log does not contain
   * `previous`.
   */
  readonly matched: number | undefined;
  /** If `matched` is undefined, the index after which the primary should resend entries. */
  readonly retreat: number;
}

export interface VoteRequest {
  readonly candidate: string;
  readonly term: number;
  readonly last: { readonly index: number; readonly term: number };
  /** Whether this is a pre-vote, which only asks whether the vote would be granted. */
  readonly trial: boolean;
}

export interface Vote {
  readonly from: string;
  /** The term of the vote request. */
  readonly asked: number;
  /** The voter's own term. */
  readonly term: number;
  readonly granted: boolean;
  readonly trial: boolean;
}

/** The way in which a primary-replica group replaces a failed primary. */
export type FailoverPolicy = 'naive' | 'quorum' | 'fenced' | 'operator';

/** The number of disks that must have an update before it is acknowledged: a majority, two or one. */
export type ReplicationMode = 'sync' | 'semi-sync' | 'async';

export interface PrimaryReplicaOptions extends DeadlineOptions {
  /**
   * All nodes of the group in order of rank, without duplicates. With `naive` failover, the first live node takes over.
   */
  readonly nodes: readonly NodeRef<ReplicaProtocol>[];
  /**
   * How a new primary is chosen and the old one is excluded: by a timeout (`naive`), a majority vote with reads under
   * a lease (`quorum`), a majority vote with reads that a majority confirms (`fenced`), or a `failoverOperator` (`operator`).
   * @defaultValue `'fenced'`
   */
  readonly failover?: FailoverPolicy;
  /**
   * When an update is acknowledged: once it is on the primary's disk (`async`), also on one replica's disk
   * (`semi-sync`), or on a majority of disks (`sync`). With `naive` failover, `sync` waits for every replica that the
   * primary believes to be alive. With `quorum` failover, `semi-sync` needs the votes of all nodes but one. `fenced`
   * failover requires `sync`.
   * @defaultValue `'sync'`
   */
  readonly replication?: ReplicationMode;
  /**
   * The time without contact from the primary after which a replica allows an election.
   * @defaultValue `'300ms'`
   */
  readonly electionTimeout?: Duration;
  /**
   * The time after which a silent replica leaves the in-sync members of a group with `onReplicaLoss`. Must be positive.
   * @defaultValue `electionTimeout`
   */
  readonly replicaTimeout?: Duration;
  /**
   * The interval between heartbeats to an idle replica. It should be well below `electionTimeout`.
   * @defaultValue `'50ms'`
   */
  readonly heartbeat?: Duration;
  /**
   * The time without a response from a majority after which a primary steps down. It must be shorter than
   * `electionTimeout` by more than the clock drift in that time. Otherwise `quorum` failover can serve stale reads, but
   * `fenced` cannot.
   * @defaultValue `'240ms'`
   */
  readonly lease?: Duration;
  /**
   * The maximum time that a primary waits for an update to replicate, after which it reports an unknown outcome.
   * @defaultValue `'1s'`
   */
  readonly maxWait?: Duration;
  /**
   * The maximum number of entries in one append.
   * @defaultValue `64`
   */
  readonly batch?: number;
  /**
   * The CPU time of a read or an update on the node that serves it. Rejections cost nothing.
   * @defaultValue No CPU time.
   */
  readonly serviceTime?: Distribution;
  /**
   * The replication lag. An `async` primary holds each entry for this long, so a failover can lose the updates of this
   * period. A synchronous replica confirms an entry at once, and applies it this much later.
   * @defaultValue `0`
   */
  readonly lag?: Duration;
  /**
   * What happens to updates that a former primary has and its successor lacks: they are discarded (`cut`), or the
   * successor adopts them first (`fetch`).
   * @defaultValue `'cut'`
   */
  readonly lostTail?: 'cut' | 'fetch';
  /**
   * The primary's behaviour when too few replicas respond for `replicaTimeout`. With `wait`, it blocks until they
   * return. With `continue`, it acknowledges updates without them, like Patroni's `synchronous_mode`. With `read-only`,
   * it serves reads and rejects updates, like `synchronous_mode_strict`. With `block`, it serves reads, and updates wait
   * for the replicas that it has had in its term, as in PostgreSQL without a failover manager. All but `wait` need
   * `failover: 'operator'` and a `failoverOperator` with `replication`.
   * @defaultValue `'wait'`
   */
  readonly onReplicaLoss?: 'wait' | 'continue' | 'read-only' | 'block';
  /**
   * The time after which a `semi-sync` primary stops waiting and replicates asynchronously until a replica has caught up,
   * like MySQL's `rpl_semi_sync_source_timeout`. It needs `onReplicaLoss: 'continue'`, and an operator with
   * `replication: 'async'`, which can promote a replica that lacks acknowledged updates.
   * @defaultValue The operator first removes the replica from the in-sync members.
   */
  readonly semiSyncTimeout?: Duration;
  /**
   * Whether the first node starts the first term when the run starts, instead of after an election timeout.
   * @defaultValue `false`
   */
  readonly startsAtOnce?: boolean;
  /**
   * The nodes that serve the reads of generic `ask` requests, unless the caller chooses with `replicaRouting`. Replicas
   * can return stale values. Set `primary` to let only such callers read from them.
   * @defaultValue Replicas serve no reads.
   */
  readonly readFrom?: ReadPreference;
  /**
   * The CPU time that a replica spends on each update before its reads see it. It requires `readFrom`.
   * @defaultValue No CPU time.
   */
  readonly applyTime?: Distribution;
  /**
   * The primary serves each read whose `sinceWrite` is below this time, so that clients read their own writes.
   * @defaultValue `0`
   */
  readonly primaryAfterWrite?: Duration;
  /**
   * Whether to reject `ask` writes that carry the fencing token of an earlier lock holder. Tokens are replicated with the log.
   * @defaultValue `false`
   */
  readonly fencing?: boolean;
}

export const PRIMARY_REPLICA_OPTIONS: OptionFields<PrimaryReplicaOptions> = {
  nodes: 'a list of nodes',
  failover: true,
  replication: true,
  electionTimeout: true,
  replicaTimeout: true,
  heartbeat: true,
  lease: true,
  maxWait: true,
  batch: true,
  serviceTime: true,
  lag: true,
  lostTail: true,
  onReplicaLoss: true,
  semiSyncTimeout: true,
  startsAtOnce: true,
  readFrom: true,
  applyTime: true,
  primaryAfterWrite: true,
  dropExpired: true,
  fencing: true,
};

/** The options after validation, with defaults applied. */
export interface ReplicaSettings {
  readonly nodes: readonly NodeRef<ReplicaProtocol>[];
  readonly failover: FailoverPolicy;
  readonly replication: ReplicationMode;
  readonly electionTimeout: Micros;
  readonly replicaTimeout: Micros;
  readonly heartbeat: Micros;
  readonly lease: Micros;
  readonly maxWait: Micros;
  readonly batch: number;
  readonly service: Sampler | undefined;
  /** The delay before an entry is shipped, and before a replica applies it. */
  readonly lag: Micros;
  readonly applyLag: Micros;
  readonly primaryAfterWrite: Micros;
  readonly fetchesTail: boolean;
  readonly onReplicaLoss: 'wait' | 'continue' | 'read-only' | 'block';
  readonly semiSyncTimeout: Micros | undefined;
  readonly startsAtOnce: boolean;
  readonly readFrom: ReadPreference | undefined;
  readonly applyTime: Sampler | undefined;
  readonly dropExpired: boolean;
  readonly fencing: boolean;
  /** Whether the write quorum is taken from the in-sync members (in-sync-members.ts). */
  readonly tracksMembers: boolean;
  /** The number of nodes in a majority. */
  readonly majority: number;
}

/**
 * Validates the options and applies the defaults.
 * @throws ConfigError if an option is invalid.
 */
export function replicaSettings(options: PrimaryReplicaOptions): ReplicaSettings {
  const { nodes, failover = 'fenced', replication = 'sync', batch = 64 } = options;
  if (nodes.length === 0) throw new ConfigError('primaryReplica.nodes', nodes, 'at least one node');
  checkDistinctNodes(nodes, 'primaryReplica.nodes');
  oneOf(failover, ['naive', 'quorum', 'fenced', 'operator'], 'primaryReplica.failover');
  oneOf(replication, ['sync', 'semi-sync', 'async'], 'primaryReplica.replication');
  if (failover === 'fenced' && replication !== 'sync') {
    throw new ConfigError('primaryReplica.replication', replication, "'sync', which fenced failover requires");
  }
  const electionTimeout = parseDuration(options.electionTimeout ?? ms(300), 'primaryReplica.electionTimeout');
  const heartbeat = parseDuration(options.heartbeat ?? ms(50), 'primaryReplica.heartbeat');
  const lease = parseDuration(options.lease ?? ms(240), 'primaryReplica.lease');
  if (!(heartbeat > 0 && heartbeat < lease))
    throw new ConfigError('primaryReplica.heartbeat', heartbeat, `above 0 and below the lease (${lease})`);
  if (!(lease < electionTimeout))
    throw new ConfigError('primaryReplica.lease', lease, `less than electionTimeout (${electionTimeout})`);
  wholeNumber(batch, 'primaryReplica.batch');
  const lag = parseDuration(options.lag ?? 0, 'primaryReplica.lag');
  const { onReplicaLoss = 'wait' } = options;
  oneOf(onReplicaLoss, ['wait', 'continue', 'read-only', 'block'], 'primaryReplica.onReplicaLoss');
  if (onReplicaLoss !== 'wait' && failover !== 'operator')
    throw new ConfigError('primaryReplica.onReplicaLoss', onReplicaLoss, "'wait', or failover: 'operator'");
  const { semiSyncTimeout: timeout } = options;
  const semiSyncTimeout = timeout === undefined ? undefined : parseDuration(timeout, 'primaryReplica.semiSyncTimeout');
  if (timeout !== undefined && (replication !== 'semi-sync' || onReplicaLoss !== 'continue'))
    throw new ConfigError(
      'primaryReplica.semiSyncTimeout',
      timeout,
      "no value, or replication: 'semi-sync' with onReplicaLoss: 'continue'",
    );
  const { readFrom, applyTime } = options;
  if (readFrom !== undefined) oneOf(readFrom, READ_PREFERENCES, 'primaryReplica.readFrom');
  else if (applyTime !== undefined)
    throw new ConfigError('primaryReplica.applyTime', applyTime, 'no value, or readFrom');
  return {
    readFrom,
    fencing: options.fencing ?? false,
    dropExpired: options.dropExpired ?? false,
    applyTime: applyTime === undefined ? undefined : compile(applyTime, 'primaryReplica.applyTime'),
    onReplicaLoss,
    semiSyncTimeout,
    startsAtOnce: options.startsAtOnce ?? false,
    tracksMembers: onReplicaLoss !== 'wait' && replication !== 'async' && semiSyncTimeout === undefined,
    nodes,
    failover,
    replication,
    electionTimeout,
    replicaTimeout: parsePeriod(options.replicaTimeout ?? electionTimeout, 'primaryReplica.replicaTimeout'),
    heartbeat,
    lease,
    maxWait: parseDuration(options.maxWait ?? '1s', 'primaryReplica.maxWait'),
    batch,
    service: options.serviceTime === undefined ? undefined : compile(options.serviceTime, 'primaryReplica.serviceTime'),
    lag: replication === 'async' ? lag : 0,
    applyLag: replication === 'async' ? 0 : lag,
    primaryAfterWrite: parseDuration(options.primaryAfterWrite ?? 0, 'primaryReplica.primaryAfterWrite'),
    fetchesTail: oneOf(options.lostTail ?? 'cut', ['cut', 'fetch'], 'primaryReplica.lostTail') === 'fetch',
    majority: Math.floor(nodes.length / 2) + 1,
  };
}

/** Returns the group's node with the given id. */
export function peerNamed({ nodes }: ReplicaSettings, id: string): NodeRef<ReplicaProtocol> {
  const node = nodes.find((candidate) => candidate.id === id);
  if (node === undefined) throw new ConfigError('primaryReplica.nodes', id, 'the name of a node of the group');
  return node;
}
