/** The options of a Multi-Paxos group. */
import {
  ConfigError,
  oneOf,
  parseDuration,
  wholeNumber,
  type Duration,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import { checkDistinctNodes } from '../base/distinct-nodes.ts';
import {
  ELECTION_TIMING_OPTIONS,
  electionTiming,
  type ElectionTiming,
  type ElectionTimingOptions,
} from '../replication/election-timing.ts';
import type { MultiPaxosProtocol } from './multi-paxos-protocol.ts';
import { QUORUM_OPTIONS, quorumSizes, type QuorumOptions, type QuorumSizes } from './quorum-sizes.ts';

export interface MultiPaxosOptions extends QuorumOptions, ElectionTimingOptions {
  /** All servers of the group, without duplicates. Each acts as proposer, acceptor and learner. */
  readonly nodes: readonly NodeRef<MultiPaxosProtocol>[];
  /**
   * Whether to use pre-vote and check-quorum, which make leadership more stable. A server first asks whether a quorum
   * has lost the leader too, and a leader steps down if no quorum responds. If false, the protocol is as in the papers.
   * @defaultValue `true`
   */
  readonly canvass?: boolean;
  /**
   * How reads are made linearizable. `read-index` confirms leadership with a round of heartbeats, and `log` gives each
   * read its own log entry.
   * @defaultValue `'read-index'`
   */
  readonly reads?: 'read-index' | 'log';
  /**
   * When acceptors fsync. With `never`, they respond before their state is durable, which makes Paxos unsafe.
   * @defaultValue `'before-answering'`
   */
  readonly sync?: 'before-answering' | 'never';
  /**
   * The maximum number of slots in one message.
   * @defaultValue `64`
   */
  readonly batch?: number;
  /**
   * The number of applied slots between snapshots. Infinity disables snapshots.
   * @defaultValue `1000`
   */
  readonly snapshotEvery?: number;
  /**
   * The number of slots that stay in the log after a snapshot, so that slightly lagging servers can catch up without
   * one.
   * @defaultValue `100`
   */
  readonly keepSlots?: number;
  /**
   * The maximum number of client sessions. Beyond it, the least recently used session is evicted.
   * @defaultValue `1000`
   */
  readonly maxSessions?: number;
  /**
   * The maximum time that a leader waits for a command to be chosen or a read to be confirmed.
   * @defaultValue `'1s'`
   */
  readonly maxWait?: Duration;
}

export const MULTI_PAXOS_OPTIONS: OptionFields<MultiPaxosOptions> = {
  ...QUORUM_OPTIONS,
  ...ELECTION_TIMING_OPTIONS,
  nodes: 'a list of nodes',
  canvass: true,
  reads: true,
  sync: true,
  batch: true,
  snapshotEvery: true,
  keepSlots: true,
  maxSessions: true,
  maxWait: true,
};

/** The validated options, with defaults applied. */
export interface MultiPaxosSettings extends QuorumSizes, ElectionTiming {
  readonly nodes: readonly NodeRef<MultiPaxosProtocol>[];
  readonly canvass: boolean;
  readonly reads: 'read-index' | 'log';
  readonly syncs: boolean;
  readonly batch: number;
  readonly snapshotEvery: number;
  readonly keepSlots: number;
  readonly mostSessions: number;
  readonly maxWait: Micros;
}

/**
 * Validates the options and applies defaults.
 * @throws ConfigError if an option is invalid.
 */
export function multiPaxosSettings(options: MultiPaxosOptions): MultiPaxosSettings {
  const { nodes, reads = 'read-index', sync = 'before-answering' } = options;
  const where = 'multiPaxos';
  checkDistinctNodes(nodes, `${where}.nodes`);
  return {
    ...quorumSizes(nodes.length, options, where),
    ...electionTiming(options, where),
    nodes,
    canvass: options.canvass ?? true,
    reads: oneOf(reads, ['read-index', 'log'], `${where}.reads`),
    syncs: oneOf(sync, ['before-answering', 'never'], `${where}.sync`) === 'before-answering',
    batch: wholeNumber(options.batch ?? 64, `${where}.batch`),
    snapshotEvery: wholeNumber(options.snapshotEvery ?? 1_000, `${where}.snapshotEvery`, { max: Infinity }),
    keepSlots: wholeNumber(options.keepSlots ?? 100, `${where}.keepSlots`, { min: 0 }),
    mostSessions: wholeNumber(options.maxSessions ?? 1_000, `${where}.maxSessions`),
    maxWait: parseDuration(options.maxWait ?? '1s', `${where}.maxWait`),
  };
}

/** Returns the node with the given ID. */
export function nodeNamed({ nodes }: MultiPaxosSettings, id: string): NodeRef<MultiPaxosProtocol> {
  const node = nodes.find((one) => one.id === id);
  if (node === undefined) throw new ConfigError('multiPaxos.nodes', id, 'the name of a node of the group');
  return node;
}
