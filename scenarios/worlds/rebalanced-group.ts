/**
 * A consumer group loses one member for longer than its session timeout, and then the other. Variants differ in when
 * offsets are committed.
 */
import {
  always,
  crash,
  exponential,
  ms,
  pause,
  s,
  sometimes,
  type Check,
  type Fault,
  type NemesisLimits,
  type NodeRef,
} from '../../sim/index.ts';
import {
  effectStore,
  type EffectStoreProtocol,
  type EffectStoreState,
  type GroupCoordinatorState,
  type LogConsumerOptions,
} from '../../models/index.ts';
import { HEALING_PROFILES, RECOVERABLE_FAULTS } from './tolerated-faults.ts';
import { CUTS_OFF_CLIENTS, logCluster, logClusterChecks, logClusterLimits, type LogCluster } from './log-cluster.ts';
import type { BuildContext } from './variants.ts';

export interface RebalancedGroup extends LogCluster {
  readonly store: NodeRef<EffectStoreProtocol>;
}

export interface RebalancedGroupOptions extends Pick<LogConsumerOptions, 'commit' | 'idempotent'>, BuildContext {}

/** Adds a correctly configured log (log-cluster.ts) and the consumers billing1 and billing2, which write to `store`. */
export function rebalancedGroup({ world, duration, ...consuming }: RebalancedGroupOptions): RebalancedGroup {
  const store: NodeRef<EffectStoreProtocol> = world.node('store', { actor: effectStore() });
  const work = exponential({ mean: ms(12) });
  const cluster = logCluster({ world, duration, groups: { billing: { consumers: 2, store, work, ...consuming } } });
  return { ...cluster, store };
}

/**
 * Pauses billing1 until its messages have moved to billing2, then crashes billing2 while it works through the backlog.
 */
export function rebalancedGroupFaults({ groups }: RebalancedGroup): Fault[] {
  const [first, second] = groups['billing'] ?? [];
  if (first === undefined || second === undefined) return [];
  return [pause({ node: first, at: s(4), for: ms(2_500) }), crash({ node: second, at: ms(5_400), for: s(1) })];
}

export const rebalancedGroupChecks = (group: RebalancedGroup): readonly Check[] => [
  ...logClusterChecks(group),
  always(
    'no effect happens twice',
    (view) => {
      const again = view.state<EffectStoreState>(group.store)?.again ?? [];
      return again.length === 0 || `${again[0]} took effect a second time`;
    },
    { roles: ['store'] },
  ),
  sometimes(
    'a rebalance',
    (view) => (view.state<GroupCoordinatorState>(group.coordinator)?.groups['billing']?.generation ?? 0) > 1,
    { roles: ['coordinator'] },
  ),
];

function limits(cluster: LogCluster): NemesisLimits {
  const { mustHeal = [], roles, ...shared } = logClusterLimits(cluster);
  return {
    ...shared,
    mustHeal: [...mustHeal, ...CUTS_OFF_CLIENTS],
    roles: { ...roles, store: RECOVERABLE_FAULTS },
  };
}

export const rebalancedGroupNemesis = { profiles: HEALING_PROFILES, limits };
