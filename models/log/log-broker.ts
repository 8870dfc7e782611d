/**
 * A broker of a partitioned, replicated log, modelled on Apache Kafka (Kreps, Narkhede and Rao, "Kafka: a distributed
 * messaging system for log processing", NetDB 2011). Replication follows KIP-101, KIP-497, KIP-903 and KIP-966, and
 * reading follows KIP-320 and KIP-392.
 *
 * Each partition has a leader, and followers that fetch from it. A record is committed once all in-sync replicas have
 * it, and consumers only see committed records. With `acks=all`, `min.insync.replicas` of at least two and no unclean
 * election, an acknowledged message survives any crash, pause, partition or loss that spares the disk of one in-sync
 * replica, because the controller only elects in-sync replicas. With `acks=1`, the message can be lost with the leader.
 * Within a partition, records are totally ordered by offset.
 *
 * With `fsync: 'always'` (Kafka's `flush.messages=1`), a broker that crashes keeps everything that it confirmed. With
 * `fsync: 'background'`, Kafka's default, durability depends on replication alone, and a power failure of all in-sync
 * replicas loses messages.
 *
 * Simplifications: a request carries one record, and logs have no segments, retention or compaction. High watermarks
 * are not checkpointed; a restarted broker learns them from its leader. As in Kafka, clients get metadata from any
 * broker.
 */
import {
  byName,
  CallError,
  ConfigError,
  checkOptions,
  copyOf,
  defineModel,
  oneOf,
  parsePeriod,
  wholeNumber,
  type Actor,
  type Duration,
  type Flow,
  type OptionFields,
} from '../../sim/internal.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { attempt } from '../base/attempt.ts';
import type { ClusterMetadata, PartitionMetadata } from './cluster-metadata.ts';
import { reachesQuorum } from './controller-quorum.ts';
import { adopt, shrunk } from './in-sync-replicas.ts';
import { following } from './log-follower.ts';
import { confirm, endOfEpoch, fetch, fetchReplica, produce, propose } from './log-leader.ts';
import type { LogBrokerProtocol } from './log-protocol.ts';
import { readLog } from './log-storage.ts';
import { RETRY_BACKOFF } from './partition-leaders.ts';
import { rereadTransactions } from './partition-transactions.ts';
import { sequencesOf } from './producer-sequences.ts';
import {
  appendedTo,
  emptyReplica,
  watermarkOf,
  type BrokerContext,
  type BrokerSettings,
  type FollowerProgress,
  type LogBrokerState,
  type Replica,
} from './replica-state.ts';

export interface LogBrokerOptions {
  /** The `logController` node. */
  readonly controller: BrokerSettings['controller'];
  /** All brokers of the cluster, including this one. */
  readonly brokers: BrokerSettings['brokers'];
  /** The names of the partitions (see `partitionsOf`). */
  readonly partitions: BrokerSettings['partitions'];
  /**
   * When the broker confirms a record. `always`: once it is on disk. `background`: immediately, and the disk is synced
   * every `flushEvery`.
   * @defaultValue `'always'`
   */
  readonly fsync?: 'always' | 'background';
  /**
   * The interval between fsyncs with `fsync: 'background'`.
   * @defaultValue `'1s'`
   */
  readonly flushEvery?: Duration;
  /**
   * Kafka's `replica.lag.time.max`. A follower that has not caught up for this long leaves the in-sync replicas.
   * @defaultValue `'500ms'` (Kafka: 30 s)
   */
  readonly replicaLagMax?: Duration;
  /**
   * The interval between heartbeats to the controller. Keep it well below the controller's session timeout.
   * @defaultValue `'200ms'`
   */
  readonly heartbeatEvery?: Duration;
  /**
   * Kafka's `replica.fetch.wait.max`: how long a follower's fetch waits for records. Must be less than `replicaLagMax`.
   * @defaultValue `'200ms'`
   */
  readonly fetchWait?: Duration;
  /**
   * The time that a write with `acks=all` waits for the in-sync replicas, and the timeout for requests to the
   * controller.
   * @defaultValue `'1s'`
   */
  readonly requestTimeout?: Duration;
  /**
   * The maximum number of records in a fetch response.
   * @defaultValue `50`
   */
  readonly maxRecords?: number;
  /**
   * The controller's `voters`.
   * @defaultValue None.
   */
  readonly voters?: BrokerSettings['brokers'];
}

const LOG_BROKER_OPTIONS: OptionFields<LogBrokerOptions> = {
  controller: 'a logController node',
  brokers: 'a list of brokers',
  partitions: 'a list of names',
  fsync: true,
  flushEvery: true,
  replicaLagMax: true,
  heartbeatEvery: true,
  fetchWait: true,
  requestTimeout: true,
  maxRecords: true,
  voters: true,
};

const VOCABULARY = {
  leading: ['leader'],
  // Each partition has its own leader.
  rivals: [],
  state: ['replicas', 'full', 'broken'],
  hidden: ['followers', 'before', 'brokerEpoch'],
  messages: {
    produce: 'write[ of {message.id}][ to {partition}]',
    fetch: 'fetch[ from {partition}]',
    fetchReplica: 'replication request[ for {partition}]',
    ping: 'heartbeat',
    metadata: 'metadata request',
    metadataChanged: 'metadata update',
  },
};

/**
 * Creates a Kafka-style broker that leads or follows the partitions of a replicated log.
 *
 * @throws ConfigError if an option is invalid.
 */
export function logBroker(options: LogBrokerOptions): Actor<LogBrokerState, LogBrokerProtocol> {
  checkOptions(options, LOG_BROKER_OPTIONS, 'logBroker');
  const settings = settingsOf(options);
  return defineModel<LogBrokerState, LogBrokerProtocol>({
    role: 'broker',
    vocabulary: VOCABULARY,
    init: () => stateWith(settings, emptyReplica),
    recover: (disk, ctx) =>
      stateWith(settings, (partition) => {
        const log = readLog(partition, disk, ctx);
        const replica = { ...emptyReplica(partition), log, synced: log.length };
        rereadTransactions(replica);
        return replica;
      }),
    start(_state, ctx) {
      ctx.spawn(session(settings, ctx));
      ctx.setTimer('lag', Math.ceil(settings.replicaLagMax / 2));
      if (settings.fsync === 'background') ctx.setTimer('flush', settings.flushEvery);
    },
    on: {
      metadataChanged(state, { brokerEpoch, ...metadata }, ctx) {
        // A message for an earlier incarnation must not make this one a leader. An unregistered broker must not
        // lead either, because the controller would not notice its restart, and would leave it in the same epoch.
        if (brokerEpoch > 0 && brokerEpoch === state.brokerEpoch) learn(state, metadata, settings, ctx);
      },
      offsetForLeaderEpoch: (state, request) => endOfEpoch(state, request),
      metadata: (state) =>
        Object.values(state.replicas).flatMap(({ metadata }) => (metadata === null ? [] : [copyOf(metadata)])),
    },
    flows: {
      *produce(request, ctx) {
        try {
          return yield* produce(request, settings, ctx);
        } catch (error) {
          if (error instanceof CallError && error.code === 'disk-full') ctx.update((state) => void (state.full = true));
          // With acks=0 the producer is not notified of errors.
          if (request.acks === 'none' && error instanceof CallError) return { offset: -1 };
          throw error;
        }
      },
      fetch: (request, ctx) => fetch(request, settings, ctx),
      fetchReplica: (request, ctx) => fetchReplica(request, settings, ctx),
    },
    optionalFlows: { *ping() {} },
    timers: {
      lag(state, ctx) {
        ctx.setTimer('lag', Math.ceil(settings.replicaLagMax / 2));
        for (const replica of Object.values(state.replicas)) {
          if (replica.role !== 'leader' || state.broken) continue;
          const isr = shrunk(replica, ctx.self.id, ctx.clock.monotonic, settings);
          if (isr !== undefined) propose(replica, isr, settings, ctx);
        }
      },
      flush(_state, ctx) {
        ctx.setTimer('flush', settings.flushEvery);
        ctx.spawn(flushed(ctx));
      },
    },
    phase: ({ broken, replicas }) =>
      broken ? 'broken' : settings.partitions.some((name) => replicas[name]?.role === 'leader') ? 'leader' : 'follower',
  });
}

function settingsOf(options: LogBrokerOptions): BrokerSettings {
  const { controller, brokers, partitions, maxRecords = 50, voters = [] } = options;
  if (!Array.isArray(partitions)) throw new ConfigError('logBroker.partitions', partitions, 'a list of names');
  const fsync = oneOf(options.fsync ?? 'always', ['always', 'background'], 'logBroker.fsync');
  const span = (
    field: 'flushEvery' | 'replicaLagMax' | 'heartbeatEvery' | 'fetchWait' | 'requestTimeout',
    otherwise: string,
  ): number => parsePeriod(options[field] ?? otherwise, `logBroker.${field}`);
  wholeNumber(maxRecords, 'logBroker.maxRecords', { max: Infinity });
  const replicaLagMax = span('replicaLagMax', '500ms');
  const fetchWait = span('fetchWait', '200ms');
  if (fetchWait >= replicaLagMax)
    throw new ConfigError('logBroker.fetchWait', fetchWait, `below replicaLagMax, ${replicaLagMax} µs`);
  return {
    controller,
    brokers,
    voters,
    partitions,
    fsync,
    maxRecords,
    replicaLagMax,
    fetchWait,
    flushEvery: span('flushEvery', '1s'),
    heartbeatEvery: span('heartbeatEvery', '200ms'),
    requestTimeout: span('requestTimeout', '1s'),
  };
}

const stateWith = ({ partitions }: BrokerSettings, replica: (partition: string) => Replica): LogBrokerState => ({
  brokerEpoch: 0,
  live: {},
  replicas: byName(Object.fromEntries(partitions.map((partition) => [partition, replica(partition)]))),
  full: false,
  broken: false,
});

/** Registers with the controller, then sends periodic heartbeats. */
function* session(settings: BrokerSettings, ctx: BrokerContext): Flow {
  const { controller, heartbeatEvery, requestTimeout, fsync } = settings;
  const intact = fsync === 'always';
  const callOptions = { timeout: requestTimeout };
  let incarnation = ctx.random.uint32().toString(36);
  let answered = true;
  yield* untilQuorum(settings, ctx);
  while (!ctx.state.broken) {
    const { brokerEpoch } = ctx.state;
    const broker = ctx.self.id;
    try {
      if (ctx.state.full) {
        // This write fails while the disk is still full.
        ctx.disk.write('probe', 0);
        ctx.update((state) => void (state.full = false));
      }
      const answer =
        brokerEpoch === 0
          ? yield* ctx.call(controller, 'register', { broker, incarnation, intact }, callOptions)
          : {
              ...(yield* ctx.call(controller, 'heartbeat', { broker, brokerEpoch, answered }, callOptions)),
              brokerEpoch,
            };
      answered = true;
      ctx.update((state) => {
        state.brokerEpoch = answer.brokerEpoch;
        learn(state, answer, settings, ctx);
      });
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      answered &&= error.kind === 'rejected';
      if (error.code === 'stale-broker-epoch') {
        // A delayed registration from an earlier incarnation has replaced this one.
        incarnation = ctx.random.uint32().toString(36);
        ctx.update((state) => void (state.brokerEpoch = 0));
        continue;
      }
    }
    const pause = ctx.sleep(heartbeatEvery);
    yield* settings.voters.length === 0 ? pause : ctx.all([pause, untilQuorum(settings, ctx)]);
  }
}

function* untilQuorum({ voters }: BrokerSettings, ctx: BrokerContext): Flow {
  while (!(yield* reachesQuorum(voters, ctx))) yield* ctx.sleep(RETRY_BACKOFF);
}

function* flushed(ctx: BrokerContext): Flow {
  yield* attempt(syncOrStop(ctx, (state) => void (state.broken = true)));
}

/** Applies cluster metadata from the controller. */
function learn(
  state: LogBrokerState,
  { partitions, live }: ClusterMetadata,
  settings: BrokerSettings,
  ctx: BrokerContext,
): void {
  state.live = copyOf(live);
  for (const news of partitions) {
    const replica = state.replicas[news.partition];
    if (replica === undefined || state.broken) continue;
    const epoch = replica.metadata?.leaderEpoch ?? 0;
    if (news.leaderEpoch === epoch) adopt(replica, news, settings, ctx);
    else if (news.leaderEpoch > epoch) enterEpoch(replica, copyOf(news), state.live, settings, ctx);
  }
}

function enterEpoch(
  replica: Replica,
  metadata: PartitionMetadata,
  live: LogBrokerState['live'],
  settings: BrokerSettings,
  ctx: BrokerContext,
): void {
  const { partition } = replica;
  const { leader, leaderEpoch, replicas } = metadata;
  const self = ctx.self.id;
  replica.metadata = metadata;
  replica.proposed = null;
  replica.followers = {};
  replica.producers = {};
  replica.role = leader === self ? 'leader' : leader === '' || !replicas.includes(self) ? 'offline' : 'follower';
  // Wake the requests that wait on the old leader, so that they see the change.
  ctx.signal(appendedTo(partition));
  ctx.signal(watermarkOf(partition));
  if (replica.role === 'follower') ctx.spawn(following(partition, leaderEpoch, settings, ctx));
  if (replica.role !== 'leader') return;
  ctx.note(`leads ${partition} in epoch ${leaderEpoch} from ${replica.log.length}`);
  replica.epochStart = replica.log.length;
  replica.producers = sequencesOf(replica.log);
  const now = ctx.clock.monotonic;
  for (const id of replicas) {
    if (id === self) continue;
    const unknown: FollowerProgress = {
      offset: 0,
      brokerEpoch: live[id] ?? 0,
      caughtUpAt: now,
      askedAt: now,
      endWhenAsked: Number.MAX_SAFE_INTEGER,
    };
    replica.followers[id] = unknown;
  }
  // A new leader's own log only counts towards the high watermark once it is durable.
  ctx.spawn(attempt(confirm(partition, leaderEpoch, settings, ctx)));
}
