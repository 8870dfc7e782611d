/**
 * Processors read orders from one topic and write a bill for each to another. Variants differ in how they commit their
 * offsets.
 */
import {
  constant,
  crash,
  eachHasOne,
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
  logProcessor,
  messagesIn,
  partitionsOf,
  transactionCoordinator,
  type GroupCoordinatorState,
  type LogConsumerState,
  type TransactionCoordinatorProtocol,
} from '../../models/index.ts';
import { HEALING_PROFILES, RECOVERABLE_FAULTS } from './tolerated-faults.ts';
import { CUTS_OFF_CLIENTS, logCluster, logClusterLimits, replicaChecks, type LogCluster } from './log-cluster.ts';
import type { BuildContext } from './variants.ts';

export interface OrderProcessors extends LogCluster {
  readonly bills: readonly string[];
  readonly processors: readonly NodeRef[];
}

export interface OrderProcessorsOptions extends BuildContext {
  /** The number of orders per second. */
  readonly rate: number;
  /** Whether the processors commit their offsets before writing the bills, after it, or in the same transaction. */
  readonly commit: 'before' | 'after' | 'together';
}

const GROUP = 'billing';

/**
 * Adds a correctly configured log (log-cluster.ts) and the processors billing1 and billing2. With `together`, also adds
 * the `transactions` coordinator.
 */
export function orderProcessors({ world, duration, rate, commit }: OrderProcessorsOptions): OrderProcessors {
  const bills = partitionsOf('bills', 2);
  const cluster = logCluster({ world, duration, rate, groups: {}, otherPartitions: bills });
  const { brokers, coordinator } = cluster;
  const member = { brokers, coordinator, group: GROUP, topics: ['orders'], output: bills, work: constant(ms(15)) };
  const processors = world.refs<Record<never, never>>(GROUP, 2);
  const transactional = (): { readonly transactions: NodeRef<TransactionCoordinatorProtocol> } => ({
    transactions: world.node('transactions', { actor: transactionCoordinator({ brokers, groups: coordinator }) }),
  });
  const actor = logProcessor({ ...member, ...(commit === 'together' ? transactional() : { commit }) });
  for (const ref of processors) world.node<LogConsumerState, Record<never, never>>(ref, { actor });
  return { ...cluster, bills, processors };
}

/**
 * Pauses billing1 until its partitions have moved to billing2, without its knowledge. billing2 then crashes while
 * working through the backlog, and later each crashes once more.
 */
export function processorFaults({ processors }: OrderProcessors): Fault[] {
  const [first, second] = processors;
  if (first === undefined || second === undefined) return [];
  return [
    pause({ node: first, at: s(4), for: ms(2_500) }),
    crash({ node: second, at: ms(5_400), for: s(1) }),
    crash({ node: first, at: ms(8_500), for: ms(500) }),
    crash({ node: second, at: ms(10_500), for: ms(500) }),
  ];
}

export const BILLED_ONCE = 'each order has one bill';

export const orderProcessorsChecks = (orders: OrderProcessors): readonly Check[] => [
  eachHasOne({
    name: BILLED_ONCE,
    cause: 'order',
    effect: 'bill',
    causes: (view) => messagesIn(view, orders.brokers, orders.partitions)?.map(({ id }) => id),
    effects: (view) => messagesIn(view, orders.brokers, orders.bills)?.map(({ body }) => String(body)),
  }),
  ...[...orders.partitions, ...orders.bills].flatMap((partition) => replicaChecks(orders, partition)),
  sometimes('a bill is written', (view) => (messagesIn(view, orders.brokers, orders.bills)?.length ?? 0) > 0, {
    roles: ['broker'],
  }),
  sometimes(
    'a partition is reassigned',
    (view) => (view.state<GroupCoordinatorState>(orders.coordinator)?.groups[GROUP]?.generation ?? 0) > 1,
    { roles: ['coordinator'] },
  ),
];

/**
 * Slowdowns must heal: a slow in-sync broker delays every write, and a processor waits for each write before the next.
 * A broker may stay down permanently.
 */
const SLOWS_DOWN = [
  'slow',
  'stall',
  'crash-loop',
  'noisy-neighbour',
  'disk-slow',
  'link-delay',
  'jitter',
  'reorder',
  'loss',
  'bandwidth',
  'node-bandwidth',
] as const;

function limits(cluster: LogCluster): NemesisLimits {
  const { mustHeal = [], roles, ...shared } = logClusterLimits(cluster);
  return {
    ...shared,
    mustHeal: [...mustHeal, ...CUTS_OFF_CLIENTS, ...SLOWS_DOWN],
    roles: { ...roles, processor: RECOVERABLE_FAULTS },
  };
}

export const orderProcessorsNemesis = { profiles: HEALING_PROFILES, limits };
