import {
  ConfigError,
  oneOf,
  parseDuration,
  type Duration,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/index.ts';
import type { MemberProtocol } from './member-state.ts';
import type { SplitBrainResolver } from './resolver.ts';

/**
 * How a rejoining member's elements are reconciled. `discard` drops them, `latest` keeps the more recently changed set
 * for each key, and `merge` takes the union.
 */
export type Reconciliation = 'discard' | 'latest' | 'merge';

export interface MemberOptions {
  /** All nodes that may belong to the group, oldest first. They form the initial view. */
  readonly nodes: readonly NodeRef<MemberProtocol>[];
  /** The strategy that decides which side of a partition survives, such as `keepMajority()`. */
  readonly resolver: SplitBrainResolver;
  /**
   * How the elements of a member that rejoins from another side are reconciled.
   * @defaultValue `'discard'`
   */
  readonly reconcile?: Reconciliation;
  /**
   * The interval between heartbeats to all other nodes.
   * @defaultValue `'50ms'`
   */
  readonly heartbeat?: Duration;
  /**
   * The period of silence after which a member is considered unreachable.
   * @defaultValue `'200ms'`
   */
  readonly timeout?: Duration;
  /**
   * The time for which reachability must stay unchanged before a side makes a decision.
   * @defaultValue `'300ms'`
   */
  readonly stableAfter?: Duration;
  /**
   * The timeout of one request to another member.
   * @defaultValue `'150ms'`
   */
  readonly attempt?: Duration;
}

export const MEMBER_OPTIONS: OptionFields<MemberOptions> = {
  nodes: 'a list of nodes',
  resolver: 'a resolver, such as keepMajority()',
  reconcile: true,
  heartbeat: true,
  timeout: true,
  stableAfter: true,
  attempt: true,
};

export interface MemberSettings {
  readonly nodes: readonly NodeRef<MemberProtocol>[];
  readonly resolver: SplitBrainResolver;
  readonly reconcile: Reconciliation;
  readonly heartbeat: Micros;
  readonly timeout: Micros;
  readonly stableAfter: Micros;
  readonly attempt: Micros;
}

const RECONCILIATIONS: readonly Reconciliation[] = ['discard', 'latest', 'merge'];

/**
 * Validates the options and applies defaults.
 * @throws ConfigError if an option is invalid.
 */
export function memberSettings(options: MemberOptions): MemberSettings {
  const { nodes, resolver, reconcile = 'discard' } = options;
  if (nodes.length === 0) throw new ConfigError('clusterMember.nodes', nodes, 'at least one node');
  oneOf(reconcile, RECONCILIATIONS, 'clusterMember.reconcile');
  const heartbeat = parseDuration(options.heartbeat ?? '50ms', 'clusterMember.heartbeat');
  const timeout = parseDuration(options.timeout ?? '200ms', 'clusterMember.timeout');
  if (heartbeat === 0 || timeout < 2 * heartbeat) {
    throw new ConfigError('clusterMember.timeout', timeout, `at least two heartbeats (${heartbeat} µs each, above 0)`);
  }
  return {
    nodes,
    resolver,
    reconcile,
    heartbeat,
    timeout,
    stableAfter: parseDuration(options.stableAfter ?? '300ms', 'clusterMember.stableAfter'),
    attempt: parseDuration(options.attempt ?? '150ms', 'clusterMember.attempt'),
  };
}

/** Returns the node with the given name. */
export const nodeNamed = ({ nodes }: MemberSettings, name: string): NodeRef<MemberProtocol> =>
  nodes.find(({ id }) => id === name) as NodeRef<MemberProtocol>;
