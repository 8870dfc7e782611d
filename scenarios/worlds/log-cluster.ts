/** A partitioned, replicated log with two consumer groups. Variants differ in when a message is acknowledged. */
import {
  consumerGroupInvariants,
  crash,
  exponential,
  ArrayLogView,
  messageOrder,
  messageQueueDelivery,
  ms,
  partition,
  pause,
  primaryBackupInvariants,
  s,
  sometimes,
  type Check,
  type ConsumerView,
  type Fault,
  type NemesisLimits,
  type NodeRef,
  type PrimaryBackupView,
  type QueueContents,
  type RunView,
} from '../../sim/index.ts';
import {
  groupCoordinator,
  leadingReplica,
  logBroker,
  logConsumer,
  logController,
  logProducer,
  partitionsOf,
  type Acks,
  type GroupCoordinatorProtocol,
  type GroupCoordinatorState,
  type LogBrokerProtocol,
  type LogBrokerState,
  type LogConsumerOptions,
  type LogConsumerState,
  type LogControllerProtocol,
  type LogProducerState,
  type LogRecord,
} from '../../models/index.ts';
import { strandsBroker } from './stranded-broker.ts';
import { HEALING_PROFILES, RECOVERABLE_FAULTS } from './tolerated-faults.ts';
import { someSuccess } from './stateful-checks.ts';
import type { BuildContext } from './variants.ts';

type Nothing = Record<never, never>;

export interface LogCluster {
  readonly brokers: readonly NodeRef<LogBrokerProtocol>[];
  readonly controller: NodeRef<LogControllerProtocol>;
  readonly coordinator: NodeRef<GroupCoordinatorProtocol>;
  readonly partitions: readonly string[];
  readonly producers: readonly NodeRef[];
  /** The consumers, by group. */
  readonly groups: Readonly<Record<string, readonly NodeRef[]>>;
}

export interface LogClusterOptions extends BuildContext {
  /**
   * The acknowledgements that producers wait for.
   * @defaultValue `'all'`
   */
  readonly acks?: Acks;
  /**
   * The minimum number of in-sync replicas, out of three.
   * @defaultValue `2`
   */
  readonly minInSync?: number;
  /**
   * Whether a replica that is not in sync may be elected leader.
   * @defaultValue `false`
   */
  readonly uncleanElection?: boolean;
  /**
   * The total number of messages per second from both producers.
   * @defaultValue `40`
   */
  readonly rate?: number;
  /** The partitions of additional topics, which the producers do not write to. */
  readonly otherPartitions?: readonly string[];
  /** The number of consumers and their options, by group. */
  readonly groups: Readonly<Record<string, { readonly consumers: number } & Partial<LogConsumerOptions>>>;
}

const TOPIC = 'orders';
const PARTITIONS = 2;

/**
 * Adds `controller`, brokers b1…b3, `coordinator`, producers p1 and p2, and consumers named after their group, such as
 * billing1. Producers stop five seconds before the end.
 */
export function logCluster({
  world,
  acks = 'all',
  minInSync = 2,
  uncleanElection = false,
  duration,
  rate = 40,
  otherPartitions = [],
  groups,
}: LogClusterOptions): LogCluster {
  const partitions = partitionsOf(TOPIC, PARTITIONS);
  const all = [...partitions, ...otherPartitions];
  const brokers = world.refs<LogBrokerProtocol>('b', 3);
  const controller: NodeRef<LogControllerProtocol> = world.node('controller', {
    actor: logController({ brokers, partitions: all, minInSync, uncleanElection }),
  });
  for (const ref of brokers)
    world.node(ref, { actor: logBroker({ controller, brokers, partitions: all, requestTimeout: '800ms' }) });
  const coordinator: NodeRef<GroupCoordinatorProtocol> = world.node('coordinator', {
    actor: groupCoordinator({ topics: { [TOPIC]: PARTITIONS } }),
  });
  const producer = logProducer({
    brokers,
    partitions,
    acks,
    every: exponential({ mean: Math.round(s(2) / rate) }),
    until: duration - s(5),
    timeout: '1s',
    // Even the last attempt finishes one second before the end.
    deliveryTimeout: '3s',
  });
  const producers = world.refs<Nothing>('p', 2);
  for (const ref of producers) world.node<LogProducerState, Nothing>(ref, { actor: producer });
  const members = Object.entries(groups).map(([group, { consumers, ...rest }]) => {
    const actor = logConsumer({ brokers, coordinator, group, topics: [TOPIC], ...rest });
    const refs = world.refs<Nothing>(group, consumers);
    for (const ref of refs) world.node<LogConsumerState, Nothing>(ref, { actor });
    return [group, refs] as const;
  });
  return { brokers, controller, coordinator, partitions, producers, groups: Object.fromEntries(members) };
}

/**
 * First isolates b1 together with a producer. Then partitions b2, the new leader, from the other brokers only, and
 * crashes it before it can replicate its messages. One consumer is paused meanwhile.
 */
export function leaderFaults({ brokers, producers, groups }: LogCluster): Fault[] {
  const [b1, b2, b3] = brokers;
  const [p1] = producers;
  const [away] = groups[AUDIT] ?? [];
  if (b1 === undefined || b2 === undefined || b3 === undefined || p1 === undefined || away === undefined) return [];
  return [
    partition({ at: s(3), for: s(2), groups: [[b1, p1], ['*']] }),
    partition({ at: s(6), for: s(3), groups: [[b2], [b1, b3]] }),
    pause({ node: away, at: s(7), for: s(2) }),
    crash({ node: b2, at: ms(7_500), for: s(2) }),
  ];
}

/**
 * Returns the messages that the log still holds for a group: the leaders' records from the group's committed offsets
 * onwards.
 */
function heldFor(view: RunView, cluster: LogCluster, group: string): QueueContents | undefined {
  const coordinator = view.state<GroupCoordinatorState>(cluster.coordinator);
  if (coordinator === undefined) return undefined;
  const queued: string[] = [];
  for (const partition of cluster.partitions) {
    const leader = leadingReplica(view, cluster.brokers, partition);
    if (leader === undefined) return undefined;
    const from = coordinator.groups[group]?.committed[partition] ?? 0;
    for (const { message } of leader.log.slice(from)) queued.push(message.id);
  }
  return { queued, dead: [] };
}

const BILLING = 'billing';
const AUDIT = 'audit';
const LOST = 'no acknowledged message is lost';
const EVERY = 'the audit group receives every message';

/** Returns the guarantees of the log, and the `sometimes` checks that show that the run exercised them. */
export function logClusterChecks(cluster: LogCluster): readonly Check[] {
  const { groups } = cluster;
  return [
    messageQueueDelivery({ subscriber: BILLING, contents: (view) => heldFor(view, cluster, BILLING), name: LOST }),
    ...(groups[AUDIT] === undefined
      ? []
      : [messageQueueDelivery({ subscriber: AUDIT, contents: (view) => heldFor(view, cluster, AUDIT), name: EVERY })]),
    messageOrder({
      subscriber: BILLING,
      orderingKey: ({ client, key }) => `${client} ${key}`,
      name: 'a partition preserves message order',
    }),
    ...cluster.partitions.flatMap((partition) => replicaChecks(cluster, partition)),
    ...Object.entries(groups).flatMap(([group, nodes]) =>
      consumerGroupInvariants<LogConsumerState>({ view: asMember, nodes, group, lateConfirmations: true }),
    ),
    someSuccess('a message is processed', 'process', { roles: ['consumer'] }),
  ];
}

/** Checks that a leader election took place. */
export const anotherLeader = (cluster: LogCluster): Check =>
  sometimes(
    'a new leader is elected',
    (view) =>
      cluster.partitions.some((one) => (leadingReplica(view, cluster.brokers, one)?.metadata?.leaderEpoch ?? 0) > 1),
    {
      roles: ['broker'],
    },
  );

/** Checks that no replica of a partition loses acknowledged messages. */
export function replicaChecks({ brokers }: LogCluster, partition: string): readonly Check[] {
  return primaryBackupInvariants<LogBrokerState>({
    view: (state) => asReplica(state, partition),
    nodes: brokers,
    group: partition,
  });
}

const epochOf = ({ epoch }: LogRecord): number => epoch;
const messageIdOf = ({ message }: LogRecord): string => message.id;

/** Returns a broker's view of a partition. A restarted broker has none until the controller assigns it a role. */
function asReplica({ replicas }: LogBrokerState, partition: string): PrimaryBackupView | undefined {
  const replica = replicas[partition];
  if (replica === undefined || replica.metadata === null) return undefined;
  const { log, metadata, role, highWatermark, synced } = replica;
  return {
    epoch: metadata.leaderEpoch,
    isPrimary: role === 'leader',
    log: new ArrayLogView(log, epochOf, messageIdOf),
    acknowledged: role === 'leader' ? highWatermark : 0,
    inSync: metadata.isr.filter((id) => id !== metadata.leader),
    durableIndex: synced,
  };
}

const asMember = ({ generation, partitions }: LogConsumerState): ConsumerView => ({
  generation,
  partitions: Object.entries(partitions),
});

/** Returns the limits on faults that all designs with a log share. */
export const logClusterLimits = (cluster: LogCluster): NemesisLimits => ({
  roles: {
    controller: RECOVERABLE_FAULTS,
    coordinator: RECOVERABLE_FAULTS,
    // Brokers get no load faults. A leader that serves one request in ten stays leader while its heartbeats arrive,
    // which is a gray failure that the log cannot detect.
    broker: RECOVERABLE_FAULTS.filter((family) => family !== 'load'),
    consumer: RECOVERABLE_FAULTS,
    auditor: RECOVERABLE_FAULTS,
    // Producers stop by their own clocks. With a frozen clock, one would publish until the end and leave messages in
    // flight.
    producer: RECOVERABLE_FAULTS.filter((family) => family !== 'clock'),
  },
  // Goodput is measured from three seconds after the last fault, during the producers' remaining two seconds.
  quietAfter: s(10),
  mustHeal: [(permanent) => strandsBroker(permanent, cluster)],
});

/**
 * The faults that must heal before liveness is required. Kafka clients talk to leaders, or read from a follower at its
 * pace, and a leader is not replaced if only clients cannot reach it.
 */
export const CUTS_OFF_CLIENTS: NonNullable<NemesisLimits['mustHeal']> = [
  'clog',
  'flapping',
  'partition',
  'partition-one-way',
  'partition-partial',
];

export const logClusterNemesis = { profiles: HEALING_PROFILES, limits: logClusterLimits };
