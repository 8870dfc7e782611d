/**
 * The controller of a replicated log. It tracks broker heartbeats and elects a leader for each partition, like Kafka's
 * KRaft controller.
 *
 * Decisions are only published once they are durable, so a controller crash never undoes a decision that a broker has
 * acted on. Leader epochs and partition epochs only increase. A broker that misses its session timeout is fenced until
 * its next heartbeat. A restarted broker gets a new broker epoch, and is in no ISR until it has caught up
 * (election.ts).
 *
 * Simplifications: there is one controller instead of a Raft quorum. While it is down, leaders keep their current ISR
 * and no elections happen. Every response carries the full metadata, instead of brokers fetching it as a log.
 */
import {
  byName,
  ConfigError,
  checkOptions,
  copyOf,
  defineModel,
  ms,
  parseDuration,
  reject,
  wholeNumber,
  type Actor,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { unlessDiskFull } from '../base/unless-disk-full.ts';
import { attempt } from '../base/attempt.ts';
import type {
  AlterPartition,
  ClusterMetadata,
  Heartbeat,
  LogControllerProtocol,
  MetadataListener,
  PartitionMetadata,
  Registration,
} from './cluster-metadata.ts';
import {
  admit,
  decide,
  distrust,
  electAll,
  fence,
  initialState,
  recoveredController,
  publishedMetadata,
  type ControllerContext,
  type LogControllerState,
  type RegisteredBroker,
} from './controller-state.ts';
import { reachesQuorum } from './controller-quorum.ts';
import { withInSync } from './election.ts';
import type { Brokers } from './partition-leaders.ts';

export interface LogControllerOptions {
  /** The brokers of the cluster. */
  readonly brokers: readonly NodeRef<MetadataListener>[];
  /** The names of the partitions (see `partitionsOf`). */
  readonly partitions: readonly string[];
  /**
   * The number of replicas of each partition, at most the number of brokers.
   * @defaultValue `3`, or the number of brokers if that is less.
   */
  readonly replicationFactor?: number;
  /**
   * Kafka's `min.insync.replicas`: the minimum number of replicas that a write with `acks=all` needs. From 1 to
   * `replicationFactor`.
   * @defaultValue `1`, as in Kafka.
   */
  readonly minInSync?: number;
  /**
   * The time without a heartbeat after which a broker is fenced. It should exceed the brokers' heartbeat interval.
   * @defaultValue `'1s'` (Kafka: 9 s)
   */
  readonly sessionTimeout?: Duration;
  /**
   * Whether to elect any live replica when no in-sync replica is alive. This loses the records that the replica has not
   * fetched.
   * @defaultValue `false`, as in Kafka.
   */
  readonly uncleanElection?: boolean;
  /**
   * The brokers that run the controller. Elections need a majority of them.
   * @defaultValue None.
   */
  readonly voters?: Brokers;
  /**
   * Kafka's `broker.rack`, for each of the `brokers`. The replicas of a partition are spread over the racks.
   * @defaultValue One rack.
   */
  readonly racks?: readonly string[];
  /**
   * Whether a restarted broker can register only after the session of its previous incarnation has expired, as in Kafka.
   * @defaultValue `false`
   */
  readonly waitsForSession?: boolean;
}

const LOG_CONTROLLER_OPTIONS: OptionFields<LogControllerOptions> = {
  brokers: 'a list of brokers',
  partitions: 'a list of names',
  replicationFactor: true,
  minInSync: true,
  sessionTimeout: true,
  uncleanElection: true,
  voters: true,
  racks: true,
  waitsForSession: true,
};

const QUORUM_CHECK = ms(250);

interface Settings {
  readonly brokers: readonly NodeRef<MetadataListener>[];
  readonly unclean: boolean;
  readonly sessionTimeout: Micros;
  readonly waitsForSession: boolean;
}

/**
 * Creates a Kafka-style controller that detects broker failures, maintains the in-sync replicas and runs leader
 * election for each partition.
 *
 * @throws ConfigError if an option is invalid.
 */
export function logController(options: LogControllerOptions): Actor<LogControllerState, LogControllerProtocol> {
  checkOptions(options, LOG_CONTROLLER_OPTIONS, 'logController');
  const { brokers, uncleanElection: unclean = false, voters, waitsForSession = false } = options;
  const sessionTimeout = parseDuration(options.sessionTimeout ?? '1s', 'logController.sessionTimeout');
  if (sessionTimeout < 4) throw new ConfigError('logController.sessionTimeout', sessionTimeout, 'at least 4 µs');
  const settings: Settings = { brokers, unclean, sessionTimeout, waitsForSession };
  const checkEvery = Math.min(Math.ceil(sessionTimeout / 4), voters === undefined ? Infinity : QUORUM_CHECK);
  const placed = placement(options);
  const fresh = (): LogControllerState =>
    initialState(
      brokers.map(({ id }) => id),
      placed,
    );

  return defineModel<LogControllerState, LogControllerProtocol>({
    role: 'controller',
    vocabulary: {
      hidden: ['heardAt', 'durable', 'brokerEpochs'],
      messages: { heartbeat: 'heartbeat', register: 'registration' },
    },
    init: fresh,
    recover: (disk, ctx) => recoveredController(fresh(), disk, ctx),
    start: (_state, ctx) => ctx.setTimer('sessions', checkEvery),
    flows: {
      register: (request, ctx) => register(request, settings, ctx),
      heartbeat: (request, ctx) => heartbeat(request, settings, ctx),
      alterPartition: (request, ctx) => alterPartition(request, settings, ctx),
    },
    timers: {
      sessions(state, ctx) {
        ctx.setTimer('sessions', checkEvery);
        if (voters === undefined) expire(state, settings, ctx);
        else ctx.spawn(expireWithQuorum(voters, settings, ctx));
      },
    },
    phase: (state) => (state.broken ? 'broken' : 'controller'),
  });
}

/** Fences the brokers whose session has expired. */
function expire(state: LogControllerState, settings: Settings, ctx: ControllerContext): void {
  const { sessionTimeout, unclean } = settings;
  if (state.broken) return;
  for (const [id, { alive, heardAt }] of Object.entries(state.brokers)) {
    if (!alive || ctx.clock.monotonic - heardAt <= sessionTimeout) continue;
    unlessDiskFull(() => fence(state, id, unclean, ctx));
  }
  if (ctx.disk.unsynced > 0) ctx.spawn(attempt(settle(settings, ctx)));
}

/** A quorum that forms again gives every broker a new session. */
function* expireWithQuorum(voters: Brokers, settings: Settings, ctx: ControllerContext): Flow {
  const hasQuorum = yield* reachesQuorum(voters, ctx);
  ctx.update((state) => {
    if (hasQuorum) expire(state, settings, ctx);
    else for (const broker of Object.values(state.brokers)) broker.heardAt = ctx.clock.monotonic;
  });
}

/**
 * Spreads the leaders over the brokers in round-robin order, and places each partition's followers on the next brokers.
 */
function placement({
  brokers,
  partitions,
  replicationFactor,
  minInSync = 1,
  racks = brokers.map(() => ''),
}: LogControllerOptions): PartitionMetadata[] {
  const copies = replicationFactor ?? Math.min(3, brokers.length);
  wholeNumber(copies, 'logController.replicationFactor', { max: brokers.length });
  wholeNumber(minInSync, 'logController.minInSync', { max: copies });
  if (!Array.isArray(partitions) || partitions.length === 0)
    throw new ConfigError('logController.partitions', partitions, 'at least one name');
  if (!Array.isArray(racks) || racks.length !== brokers.length)
    throw new ConfigError('logController.racks', racks, 'one name for each broker');
  return partitions.map((partition: string, p) => {
    const order = brokers.map((_, i) => (p + i) % brokers.length);
    const rankInRack = (broker: number): number =>
      order.filter((other) => racks[other] === racks[broker]).indexOf(broker);
    const chosen = order.toSorted((a, b) => rankInRack(a) - rankInRack(b)).slice(0, copies);
    const replicas = chosen.map((broker) => (brokers[broker] as NodeRef).id);
    const leader = replicas[0] as string;
    return { partition, replicas, leader, leaderEpoch: 1, isr: replicas, elr: [], minInSync, partitionEpoch: 0 };
  });
}

function brokerIn(state: LogControllerState, id: string): RegisteredBroker {
  if (state.broken) throw reject('disk-failed');
  const known = state.brokers[id];
  if (known === undefined) throw reject('unknown-broker', `${id} is not in this cluster`);
  return known;
}

/**
 * Applies an ISR change. The partition epoch is compared first, so that a superseded request never takes effect,
 * however late it arrives.
 */
function alter(state: LogControllerState, request: AlterPartition, ctx: ControllerContext): void {
  const { broker, brokerEpoch, partition, leaderEpoch, partitionEpoch, isr } = request;
  const known = brokerIn(state, broker);
  const current = state.partitions[partition];
  if (current === undefined) throw reject('unknown-partition', partition);
  if (!known.alive || known.epoch !== brokerEpoch || current.leader !== broker || current.leaderEpoch !== leaderEpoch)
    throw reject('fenced-leader-epoch', `${broker} does not lead ${partition} any more`);
  if (current.partitionEpoch !== partitionEpoch) return;
  for (const [id, epoch] of Object.entries(isr)) {
    const member = state.brokers[id];
    if (member?.alive !== true || member.epoch !== epoch)
      throw reject('ineligible-replica', `${id} is not alive in broker epoch ${epoch}`);
  }
  const inSync = current.replicas.filter((id) => isr[id] !== undefined);
  ctx.note(`${partition}: in sync ${inSync.join(' ')}`);
  decide(state, withInSync(copyOf(current), inSync), ctx);
}

/** Makes all decisions so far durable, and notifies the brokers. */
function* settle(settings: Settings, ctx: ControllerContext): Flow<ClusterMetadata> {
  const { partitions } = ctx.state;
  const decided = byName(
    Object.fromEntries(Object.entries(partitions).map(([name, { partitionEpoch }]) => [name, partitionEpoch])),
  );
  yield* syncOrStop(ctx, (state) => void (state.broken = true));
  if (ctx.state.broken) throw reject('disk-failed', 'the disk of the controller has failed', undefined, false);
  const news = ctx.update((state) => {
    let changed = false;
    for (const [name, current] of Object.entries(state.partitions)) {
      if (current.partitionEpoch !== decided[name]) continue;
      changed ||= state.durable[name]?.partitionEpoch !== current.partitionEpoch;
      state.durable[name] = current;
    }
    return changed ? publishedMetadata(state) : undefined;
  });
  if (news !== undefined) announce(news, settings, ctx);
  return news ?? publishedMetadata(ctx.state);
}

function announce(news: ClusterMetadata, { brokers }: Settings, ctx: ControllerContext): void {
  for (const ref of brokers) {
    const brokerEpoch = news.live[ref.id];
    if (brokerEpoch !== undefined) ctx.send(ref, 'metadataChanged', { ...news, brokerEpoch });
  }
}

function* register(
  { broker, incarnation, intact }: Registration,
  settings: Settings,
  ctx: ControllerContext,
): Flow<ClusterMetadata & { brokerEpoch: number }> {
  const { unclean } = settings;
  ctx.update((state) => {
    const known = brokerIn(state, broker);
    if (known.incarnation === incarnation) return;
    if (settings.waitsForSession && known.epoch > 0 && known.alive)
      throw reject('duplicate-broker-registration', `the previous session of ${broker} has not expired`);
    if (known.epoch > 0) fence(state, broker, unclean, ctx);
    if (!intact) distrust(state, broker, ctx);
    admit(state, broker, incarnation, ctx);
    electAll(state, (id) => state.brokers[id]?.alive ?? false, unclean, ctx);
  });
  let metadata = yield* settle(settings, ctx);
  // A partition that has changed again during the fsync is not published yet. Its old metadata would let the broker
  // lead in the epoch of its previous incarnation.
  const isDeposed = ({ partition, leader, leaderEpoch }: PartitionMetadata): boolean =>
    leader === broker && leaderEpoch !== ctx.state.partitions[partition]?.leaderEpoch;
  while (metadata.partitions.some(isDeposed)) metadata = yield* settle(settings, ctx);
  const known = brokerIn(ctx.state, broker);
  if (known.incarnation !== incarnation) throw reject('stale-broker-epoch', `${broker} has registered again since`);
  return { ...metadata, brokerEpoch: known.epoch };
}

function* heartbeat(
  { broker, brokerEpoch, answered }: Heartbeat,
  settings: Settings,
  ctx: ControllerContext,
): Flow<ClusterMetadata> {
  const { unclean } = settings;
  const changed = ctx.update((state) => {
    const known = brokerIn(state, broker);
    if (known.epoch !== brokerEpoch) throw reject('stale-broker-epoch', `${broker} is in broker epoch ${known.epoch}`);
    if (!answered) return false;
    known.heardAt = ctx.clock.monotonic;
    // After a controller restart all brokers count as alive, so also check for partitions that are still without a
    // leader.
    const wanted = !known.alive || Object.values(state.partitions).some(({ leader }) => leader === '');
    known.alive = true;
    return (
      wanted && unlessDiskFull(() => void electAll(state, (id) => state.brokers[id]?.alive ?? false, unclean, ctx))
    );
  });
  return changed ? yield* settle(settings, ctx) : publishedMetadata(ctx.state);
}

function* alterPartition(request: AlterPartition, settings: Settings, ctx: ControllerContext): Flow<PartitionMetadata> {
  ctx.update((state) => alter(state, request, ctx));
  const { partitions } = yield* settle(settings, ctx);
  return partitions.find(({ partition }) => partition === request.partition) as PartitionMetadata;
}
