/** A client's cache of partition leaders. The client refreshes it from any broker, like Kafka's metadata request. */
import { ms, s, type Context, type Flow, type NodeRef } from '../../sim/index.ts';
import { attempt } from '../base/attempt.ts';
import type { PartitionMetadata } from './cluster-metadata.ts';
import type { LogBrokerProtocol } from './log-protocol.ts';

export interface PartitionLeader {
  readonly leader: string;
  readonly leaderEpoch: number;
}

/** The leader of each partition. */
export type PartitionLeaders = Record<string, PartitionLeader>;

export interface LeaderCache {
  leaders: PartitionLeaders;
  /** The time of the last metadata request, on the client's monotonic clock. */
  askedAt: number;
}

export const emptyLeaderCache = (): LeaderCache => ({ leaders: {}, askedAt: 0 });

export type Brokers = readonly NodeRef<LogBrokerProtocol>[];

/** The delay between a client's retries (Kafka's `retry.backoff.ms`). */
export const RETRY_BACKOFF = ms(100);

function leaderIn(
  leaders: PartitionLeaders,
  partition: string,
  brokers: Brokers,
): NodeRef<LogBrokerProtocol> | undefined {
  const leader = leaders[partition]?.leader;
  return brokers.find(({ id }) => id === leader);
}

/**
 * Returns the leader of a partition, and requests metadata if it is not cached. Returns undefined if the broker knows
 * no leader either.
 */
export function* findLeader<S extends LeaderCache>(
  partition: string,
  brokers: Brokers,
  ctx: Context<S>,
): Flow<NodeRef<LogBrokerProtocol> | undefined> {
  const known = leaderIn(ctx.state.leaders, partition, brokers);
  if (known !== undefined) return known;
  yield* askForLeaders(brokers, ctx);
  return leaderIn(ctx.state.leaders, partition, brokers);
}

/**
 * An idle reader refreshes its metadata after this time, because it may be reading from a deposed leader that gets no
 * new records.
 */
const METADATA_MAX_AGE = s(1);

/** Refreshes the metadata if it is stale (Kafka's `metadata.max.age.ms`). */
export function* refreshLeaders<S extends LeaderCache>(brokers: Brokers, ctx: Context<S>): Flow {
  if (ctx.clock.monotonic - ctx.state.askedAt > METADATA_MAX_AGE) yield* askForLeaders(brokers, ctx);
}

/** Requests metadata from a random broker, and keeps any newer entries. */
export function* askForLeaders<S extends LeaderCache>(brokers: Brokers, ctx: Context<S>): Flow {
  yield* askBroker(ctx.random.pick(brokers), ctx);
}

/**
 * Requests metadata from every broker. Use it after a long timeout, where one dead or deposed broker would cost that
 * time again.
 */
export function* askAllForLeaders<S extends LeaderCache>(brokers: Brokers, ctx: Context<S>): Flow {
  for (const broker of brokers) yield* askBroker(broker, ctx);
}

function* askBroker<S extends LeaderCache>(broker: NodeRef<LogBrokerProtocol>, ctx: Context<S>): Flow {
  ctx.update((state) => void (state.askedAt = ctx.clock.monotonic));
  const answer = yield* attempt(ctx.call(broker, 'metadata', undefined, { timeout: ms(200) }));
  if (answer !== undefined)
    ctx.update((state) => {
      for (const news of answer) noteLeader(state.leaders, news);
    });
}

function noteLeader(leaders: PartitionLeaders, { partition, leader, leaderEpoch }: PartitionMetadata): void {
  if (leaderEpoch >= (leaders[partition]?.leaderEpoch ?? 0)) leaders[partition] = { leader, leaderEpoch };
}
