/** The messages and options of a multi-primary store. */
import {
  ConfigError,
  compile,
  ms,
  oneOf,
  parseDuration,
  type Distribution,
  type Duration,
  type Micros,
  type NodeRef,
  type OptionFields,
  type Sampler,
} from '../../sim/internal.ts';
import type { ComponentProtocol } from '../base/component-request.ts';
import { checkDistinctNodes } from '../base/distinct-nodes.ts';
import type { Change, ReadRequest, UpdateReply } from '../replication/command.ts';
import type { VersionVector } from '../versioning/version-vector.ts';
import type { ConflictPolicy, Reading, SentEdit } from './conflict-policy.ts';

/** One node's copy of a key. */
export interface Cell {
  /** The conflict policy's CRDT state. */
  readonly state: unknown;
  /** The version vector of the edits that this state includes, keyed by the replica name that accepted them. */
  readonly delivered: VersionVector;
}

/** A key's new state, which a node sends to the others as soon as it accepts an edit. */
export interface Replicated {
  /** The node that accepted the edit. In a ring, forwarding stops before this node. */
  readonly origin: string;
  readonly key: string;
  readonly cell: Cell;
}

export interface MultiPrimaryProtocol extends ComponentProtocol {
  read(request: ReadRequest): Reading;
  edit(edit: SentEdit): UpdateReply;
  replicate(message: Replicated): void;
  /** Anti-entropy: sends the sender's version vector for each key. */
  compare(message: { readonly from: string; readonly delivered: Readonly<Record<string, VersionVector>> }): void;
  /** Anti-entropy: sends the cells that the receiver lacks, and requests the keys in `wanted`. */
  repair(message: {
    readonly from: string;
    readonly cells: Readonly<Record<string, Cell>>;
    readonly wanted: readonly string[];
  }): void;
}

export interface MultiPrimaryOptions {
  /** All nodes, without duplicates. In a ring, each replicates to the next, and the last to the first. */
  readonly nodes: readonly NodeRef<MultiPrimaryProtocol>[];
  /**
   * The policy that resolves concurrent edits, or a function that returns the policy for a key. It must be the same on
   * every node.
   */
  readonly policy: ConflictPolicy | ((key: string) => ConflictPolicy);
  /**
   * The replication topology. In a `mesh`, a node sends its edits to all others. In a `ring`, it sends them to the next
   * node, which forwards them.
   * @defaultValue `'mesh'`
   */
  readonly topology?: 'mesh' | 'ring';
  /**
   * The interval between anti-entropy rounds, which repair lost messages. Each round uses the next peer in turn (in a
   * ring, always the next node). Without faults, two nodes converge within this interval times the number of nodes.
   * With `'off'`, lost messages are never repaired.
   * @defaultValue `'300ms'`
   */
  readonly antiEntropy?: Duration | 'off';
  /**
   * With `'always'`, an edit is acknowledged once it is on its node's disk. With a duration, edits are acknowledged
   * immediately and the disk is synced at that interval, so a crash loses the edits that are neither synced nor
   * replicated.
   * @defaultValue `'always'`
   */
  readonly fsync?: 'always' | Duration;
  /**
   * The meaning of a write that arrives as a component request (`ask`): `value` replaces the key's value, `element`
   * adds to its set, and `amount` increments its counter.
   * @defaultValue `'value'`
   */
  readonly writes?: 'value' | 'element' | 'amount';
  /**
   * The CPU time that a read or an edit takes.
   * @defaultValue No CPU time.
   */
  readonly serviceTime?: Distribution;
  /**
   * The role name by which faults and checks select the node. Give each node its own role if no node can replace
   * another: a search may permanently break a minority of the nodes in a role, which loses their unreplicated edits.
   * @defaultValue `'primary'`
   */
  readonly role?: string;
}

export const MULTI_PRIMARY_OPTIONS: OptionFields<MultiPrimaryOptions> = {
  nodes: 'a list of nodes',
  policy: 'a conflict policy, such as siblings()',
  topology: true,
  antiEntropy: true,
  fsync: true,
  writes: true,
  serviceTime: true,
  role: true,
};

/** The options after validation, with defaults applied. */
export interface MultiPrimarySettings {
  readonly nodes: readonly NodeRef<MultiPrimaryProtocol>[];
  readonly policyOf: (key: string) => ConflictPolicy;
  readonly topology: 'mesh' | 'ring';
  /** The anti-entropy interval, or undefined if it is off. */
  readonly antiEntropy: Micros | undefined;
  /** The fsync interval, or undefined to sync before every acknowledgement. */
  readonly flushEvery: Micros | undefined;
  readonly changeAsked: (key: string, value: string | number) => Change;
  readonly service: Sampler | undefined;
}

/** Converts a component write into a change, for each value of the option `writes`. */
const CHANGES_ASKED = {
  value: (key, value) => ({ f: 'write', key, value }),
  element: (key, value) => ({ f: 'add', key, value }),
  // A write without a numeric value increments by one.
  amount: (key, value) => ({ f: 'increment', key, by: typeof value === 'number' ? value : 1 }),
} satisfies Record<string, MultiPrimarySettings['changeAsked']>;

/**
 * Validates the options and applies the defaults.
 * @throws ConfigError if an option is invalid.
 */
export function multiPrimarySettings(options: MultiPrimaryOptions): MultiPrimarySettings {
  const { nodes, policy, topology = 'mesh', antiEntropy = ms(300), fsync = 'always', writes = 'value' } = options;
  if (nodes.length === 0) throw new ConfigError('multiPrimary.nodes', nodes, 'at least one node');
  checkDistinctNodes(nodes, 'multiPrimary.nodes');
  if (typeof policy !== 'function' && typeof policy?.merge !== 'function')
    throw new ConfigError('multiPrimary.policy', policy, 'a conflict policy such as lwwValues(), or a function');
  const above0 = (value: Duration, field: string): Micros => {
    const duration = parseDuration(value, `multiPrimary.${field}`);
    if (duration <= 0) throw new ConfigError(`multiPrimary.${field}`, value, 'a positive duration');
    return duration;
  };
  return {
    nodes,
    policyOf: typeof policy === 'function' ? policy : () => policy,
    topology: oneOf(topology, ['mesh', 'ring'], 'multiPrimary.topology'),
    antiEntropy: antiEntropy === 'off' ? undefined : above0(antiEntropy, 'antiEntropy'),
    flushEvery: fsync === 'always' ? undefined : above0(fsync, 'fsync'),
    changeAsked: CHANGES_ASKED[oneOf(writes, ['value', 'element', 'amount'], 'multiPrimary.writes')],
    service: options.serviceTime === undefined ? undefined : compile(options.serviceTime, 'multiPrimary.serviceTime'),
  };
}
