/** The options of a Raft group. */
import {
  compile,
  ConfigError,
  oneOf,
  parseDuration,
  wholeNumber,
  type Distribution,
  type Duration,
  type Micros,
  type NodeRef,
  type OptionFields,
  type Sampler,
} from '../../sim/internal.ts';
import { checkDistinctNodes } from '../base/distinct-nodes.ts';
import {
  ELECTION_TIMING_OPTIONS,
  electionTiming,
  type ElectionTiming,
  type ElectionTimingOptions,
} from '../replication/election-timing.ts';
import type { RaftProtocol } from './raft-protocol.ts';

export interface RaftOptions extends ElectionTimingOptions {
  /** All servers that may ever belong to the group, without duplicates. */
  readonly nodes: readonly NodeRef<RaftProtocol>[];
  /**
   * The IDs of the initial voters, without duplicates.
   * @defaultValue All nodes.
   */
  readonly voters?: readonly string[];
  /**
   * The ID of a voter that starts the first election at once, so that a new group need not wait for an election timeout.
   * @defaultValue None.
   */
  readonly firstCandidate?: string;
  /**
   * Whether a server checks that it could win an election before it enters a new term (dissertation §9.6).
   * @defaultValue `true`
   */
  readonly preVote?: boolean;
  /**
   * Whether to use check-quorum and leader stickiness (dissertation §4.2.3, §6.2). A leader steps down if it has not
   * heard from a quorum for an election timeout, and a server does not vote if it has heard from a leader within one.
   * Lease reads require it.
   * @defaultValue `true`
   */
  readonly checkQuorum?: boolean;
  /**
   * How the leader serves reads. `read-index` confirms leadership with a round of heartbeats (dissertation §6.4).
   * `lease` relies on the previous round and on bounded clock drift (§6.4.1). `local` confirms nothing, so a deposed
   * leader can return stale data.
   * @defaultValue `'read-index'`
   */
  readonly reads?: 'read-index' | 'lease' | 'local';
  /**
   * Whether followers also serve reads, after requesting the read index from the leader.
   * @defaultValue `false`
   */
  readonly followerReads?: boolean;
  /**
   * The assumed maximum clock drift d for lease reads, in parts per million, from 0 to 999,999. With an election
   * timeout T, a lease lasts T (1 − d) / (1 + d). Lease reads are correct only while all clocks stay within this bound.
   * @defaultValue `0`
   */
  readonly driftBoundPpm?: number;
  /**
   * Which state is persisted. With `no-vote`, votes are not written to disk, which makes Raft unsafe (paper §5.1,
   * figure 2).
   * @defaultValue `'full'`
   */
  readonly persistence?: 'full' | 'no-vote';
  /**
   * The maximum number of entries in one append.
   * @defaultValue `64`
   */
  readonly batch?: number;
  /**
   * The maximum number of in-flight appends per follower (dissertation §10.2.1).
   * @defaultValue `8`
   */
  readonly window?: number;
  /**
   * The number of applied entries between snapshots (paper §7). Infinity disables log compaction.
   * @defaultValue `1000`
   */
  readonly snapshotEvery?: number;
  /**
   * The number of entries that stay in the log after a snapshot, so that slightly lagging followers can catch up
   * without one.
   * @defaultValue `100`
   */
  readonly keepEntries?: number;
  /**
   * The maximum size of a snapshot chunk, in characters.
   * @defaultValue `4096`
   */
  readonly chunk?: number;
  /**
   * The maximum number of client sessions. Beyond it, the least recently used session is evicted.
   * @defaultValue `1000`
   */
  readonly maxSessions?: number;
  /**
   * The maximum time that a leader waits for an entry to be committed or a read to be confirmed.
   * @defaultValue `'1s'`
   */
  readonly maxWait?: Duration;
  /**
   * The CPU time of a component request on the leader.
   * @defaultValue None.
   */
  readonly serviceTime?: Distribution;
}

export const RAFT_OPTIONS: OptionFields<RaftOptions> = {
  ...ELECTION_TIMING_OPTIONS,
  nodes: 'a list of nodes',
  voters: true,
  firstCandidate: true,
  preVote: true,
  checkQuorum: true,
  reads: true,
  followerReads: true,
  driftBoundPpm: true,
  persistence: true,
  batch: true,
  window: true,
  snapshotEvery: true,
  keepEntries: true,
  chunk: true,
  maxSessions: true,
  maxWait: true,
  serviceTime: true,
};

/** The validated options, with defaults applied. */
export interface RaftSettings extends ElectionTiming {
  /** @internal Whether the keys and values are the encoding of another model, which sentences must not show. */
  readonly isEmbedded?: boolean;
  readonly nodes: ReadonlyMap<string, NodeRef<RaftProtocol>>;
  readonly voters: readonly string[];
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
  readonly reads: 'read-index' | 'lease' | 'local';
  readonly followerReads: boolean;
  /** The duration of the leader's lease, measured from sending an append that a quorum acknowledged. */
  readonly lease: Micros;
  readonly keepsVote: boolean;
  readonly batch: number;
  readonly window: number;
  readonly snapshotEvery: number;
  readonly keepEntries: number;
  readonly chunk: number;
  readonly mostSessions: number;
  readonly maxWait: Micros;
  readonly service?: Sampler | undefined;
}

/**
 * Validates the options and applies defaults.
 * @throws ConfigError if an option is invalid.
 */
export function raftSettings(options: RaftOptions): RaftSettings {
  const {
    nodes,
    voters = nodes.map(({ id }) => id),
    checkQuorum = true,
    reads = 'read-index',
    persistence = 'full',
    driftBoundPpm = 0,
  } = options;
  if (nodes.length === 0) throw new ConfigError('raft.nodes', nodes, 'at least one node');
  checkDistinctNodes(nodes, 'raft.nodes');
  if (voters.length === 0) throw new ConfigError('raft.voters', voters, 'at least one voter');
  if (new Set(voters).size < voters.length) throw new ConfigError('raft.voters', voters, 'each voter once');
  for (const id of voters) {
    if (!nodes.some((node) => node.id === id)) throw new ConfigError('raft.voters', id, 'the name of one of the nodes');
  }
  if (options.firstCandidate !== undefined) oneOf(options.firstCandidate, voters, 'raft.firstCandidate');
  const timing = electionTiming(options, 'raft');
  oneOf(reads, ['read-index', 'lease', 'local'], 'raft.reads');
  oneOf(persistence, ['full', 'no-vote'], 'raft.persistence');
  if (reads === 'lease' && !checkQuorum)
    throw new ConfigError(
      'raft.checkQuorum',
      checkQuorum,
      'true with lease reads, which rely on followers not voting while they hear a leader',
    );
  if (!(driftBoundPpm >= 0 && driftBoundPpm < 1_000_000))
    throw new ConfigError('raft.driftBoundPpm', driftBoundPpm, 'from 0 to 999,999');
  const drift = driftBoundPpm / 1_000_000;
  return {
    nodes: new Map(nodes.map((node) => [node.id, node])),
    voters,
    ...timing,
    preVote: options.preVote ?? true,
    checkQuorum,
    reads,
    followerReads: options.followerReads ?? false,
    lease: Math.floor((timing.electionTimeout * (1 - drift)) / (1 + drift)),
    keepsVote: persistence === 'full',
    batch: wholeNumber(options.batch ?? 64, 'raft.batch'),
    window: wholeNumber(options.window ?? 8, 'raft.window'),
    snapshotEvery: wholeNumber(options.snapshotEvery ?? 1_000, 'raft.snapshotEvery', { max: Infinity }),
    keepEntries: wholeNumber(options.keepEntries ?? 100, 'raft.keepEntries', { min: 0 }),
    chunk: wholeNumber(options.chunk ?? 4_096, 'raft.chunk'),
    mostSessions: wholeNumber(options.maxSessions ?? 1_000, 'raft.maxSessions'),
    maxWait: parseDuration(options.maxWait ?? '1s', 'raft.maxWait'),
    service: options.serviceTime === undefined ? undefined : compile(options.serviceTime, 'raft.serviceTime'),
  };
}

/** Returns the node with the given ID. */
export function nodeNamed({ nodes }: RaftSettings, id: string): NodeRef<RaftProtocol> {
  const node = nodes.get(id);
  if (node === undefined) throw new ConfigError('raft.nodes', id, 'the name of a node of the group');
  return node;
}
