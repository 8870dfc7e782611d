/** The behaviour of a partition leader: it appends producers' messages, and serves them to followers and consumers. */
import { copyOf, reject, type Flow } from '../../sim/index.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { signalBefore } from '../base/wait-for-signal.ts';
import type { PartitionMetadata } from './cluster-metadata.ts';
import { advance, changeInSync, grown, noteFetch } from './in-sync-replicas.ts';
import type { Fetched, FetchRequest, ProduceRequest, ReplicaFetch } from './log-protocol.ts';
import { epochEnd, lastEpoch, type EpochEnd, type LogRecord } from './log-record.ts';
import { writeRecord } from './log-storage.ts';
import { isAborted, knownEnd, lastStableOffset } from './partition-transactions.ts';
import { knownOffset, noteSequence } from './producer-sequences.ts';
import {
  appendedTo,
  hasRole,
  syncedUpTo,
  watermarkOf,
  type BrokerContext,
  type BrokerSettings,
  type LogBrokerState,
  type Replica,
} from './replica-state.ts';

/**
 * Returns the replica that this broker leads.
 * @throws CallError `not-leader` if it is not the leader.
 */
function led(state: LogBrokerState, partition: string): { readonly replica: Replica; readonly epoch: number } {
  const replica = state.replicas[partition];
  if (
    replica === undefined ||
    replica.metadata === null ||
    !hasRole(state, partition, 'leader', replica.metadata.leaderEpoch)
  )
    throw reject('not-leader', `this broker does not lead ${partition}`);
  return { replica, epoch: replica.metadata.leaderEpoch };
}

export function* produce(
  request: ProduceRequest,
  settings: BrokerSettings,
  ctx: BrokerContext,
): Flow<{ readonly offset: number }> {
  const { partition, acks } = request;
  const { offset, epoch } = ctx.update((state) => append(state, request, ctx));
  ctx.signal(appendedTo(partition));
  yield* confirm(partition, epoch, settings, ctx);
  if (acks === 'all') yield* replicated(partition, epoch, offset, settings, ctx);
  if (acks !== 'none') ctx.narrator?.say(acknowledgementSentence(ctx.state, request, offset));
  return { offset };
}

function acknowledgementSentence(
  state: LogBrokerState,
  { partition, message }: ProduceRequest,
  offset: number,
): string {
  const { followers, synced } = state.replicas[partition] as Replica;
  const holders = Object.entries(followers).flatMap(([id, follower]) => (follower.offset > offset ? id : []));
  const sentence = `acknowledges ${message.id}${synced > offset ? '' : ' without waiting for fsync'}`;
  if (Object.keys(followers).length === 0) return sentence;
  return `${sentence}; ${holders.length === 0 ? 'no follower has confirmed it' : `it is also on ${holders.join(', ')}`}`;
}

function append(
  state: LogBrokerState,
  { partition, message, acks }: ProduceRequest,
  ctx: BrokerContext,
): { readonly offset: number; readonly epoch: number } {
  const { replica, epoch } = led(state, partition);
  const { isr, minInSync } = replica.metadata as PartitionMetadata;
  if (acks === 'all' && isr.length < minInSync)
    throw reject('not-enough-replicas', `${isr.length} of ${minInSync} are in sync`);
  const known = knownEnd(replica, message) ?? knownOffset(replica.producers, message);
  if (known !== undefined) {
    ctx.narrator?.say(`recognises ${message.id} as a duplicate`);
    return { offset: known, epoch };
  }
  const offset = replica.log.length;
  const record: LogRecord = { offset, epoch, before: lastEpoch(replica.log), message: copyOf(message) };
  writeRecord(replica, record, ctx);
  ctx.narrator?.say(`appends ${message.id} to partition ${partition} at offset ${offset}`);
  noteSequence(replica.producers, record);
  return { offset, epoch };
}

/** Waits until the leader's own appends are durable, and advances the high watermark. */
export function* confirm(partition: string, epoch: number, settings: BrokerSettings, ctx: BrokerContext): Flow {
  yield* flush(partition, settings, ctx);
  ctx.update((state) => {
    if (hasRole(state, partition, 'leader', epoch)) advance(state.replicas[partition] as Replica, settings, ctx);
  });
}

/** Waits until the current log of a partition is durable, if the broker uses `fsync: 'always'`. */
export function* flush(partition: string, { fsync }: BrokerSettings, ctx: BrokerContext): Flow {
  if (fsync !== 'always') return;
  const { log } = ctx.state.replicas[partition] as Replica;
  const end = log.length;
  const epoch = lastEpoch(log);
  yield* syncOrStop(ctx, (state) => void (state.broken = true));
  ctx.update((state) => syncedUpTo(state.replicas[partition] as Replica, end, epoch));
}

function* replicated(
  partition: string,
  epoch: number,
  offset: number,
  { requestTimeout }: BrokerSettings,
  ctx: BrokerContext,
): Flow {
  const deadline = ctx.clock.monotonic + requestTimeout;
  for (;;) {
    // The outcome is indefinite: the next leader may or may not have the record.
    if (!hasRole(ctx.state, partition, 'leader', epoch))
      throw reject('not-leader', `${partition} has another leader now`, undefined, false);
    if ((ctx.state.replicas[partition] as Replica).highWatermark > offset) return;
    if (!(yield* signalBefore(watermarkOf(partition), deadline, ctx)))
      throw reject(
        'request-timed-out',
        `offset ${offset} of ${partition} is not on all in-sync replicas`,
        undefined,
        false,
      );
  }
}

/**
 * Serves a consumer's fetch. A follower also serves the records that it knows to be committed (KIP-392), for consumers
 * that cannot reach the leader.
 */
export function* fetch(
  { partition, offset, wait, leaderEpoch, isolation }: FetchRequest,
  { maxRecords }: BrokerSettings,
  ctx: BrokerContext,
): Flow<Fetched> {
  const deadline = ctx.clock.monotonic + wait;
  for (;;) {
    const replica = readable(ctx.state, partition);
    const { highWatermark, log, role, metadata } = replica;
    const end = isolation === 'committed' ? lastStableOffset(replica) : highWatermark;
    const epoch = metadata?.leaderEpoch ?? 0;
    if (leaderEpoch !== undefined && epoch !== leaderEpoch)
      throw reject(
        epoch < leaderEpoch ? 'unknown-leader-epoch' : 'fenced-leader-epoch',
        `this broker is in epoch ${epoch} of ${partition}`,
      );
    if (offset > log.length) {
      if (role === 'leader') throw reject('offset-out-of-range', `${partition} ends at ${log.length}`, { end });
      throw reject('offset-not-available', `this follower has ${partition} up to ${log.length}`);
    }
    const records = copyOf(log.slice(offset, Math.min(end, offset + maxRecords)));
    if (records.length > 0 && isolation === 'committed') {
      const aborted = records.flatMap((record) => (isAborted(replica, record) ? [record.offset] : []));
      return { records, highWatermark, aborted };
    }
    if (records.length > 0) return { records, highWatermark };
    if (!(yield* signalBefore(watermarkOf(partition), deadline, ctx))) return { records, highWatermark };
  }
}

function readable({ replicas, broken }: LogBrokerState, partition: string): Replica {
  const replica = replicas[partition];
  if (broken || replica === undefined || replica.role === 'offline')
    throw reject('not-leader', `this broker has no active replica of ${partition}`);
  return replica;
}

export function* fetchReplica(request: ReplicaFetch, settings: BrokerSettings, ctx: BrokerContext): Flow<Fetched> {
  const { partition, leaderEpoch, offset } = request;
  ctx.update((state) => takeFetch(state, request, settings, ctx));
  const deadline = ctx.clock.monotonic + settings.fetchWait;
  for (;;) {
    const { highWatermark, log } = inEpoch(ctx.state, partition, leaderEpoch);
    const records = copyOf(log.slice(offset, offset + settings.maxRecords));
    if (records.length > 0) return { records, highWatermark };
    if (!(yield* signalBefore(appendedTo(partition), deadline, ctx))) return { records, highWatermark };
  }
}

function inEpoch(state: LogBrokerState, partition: string, leaderEpoch: number): Replica {
  const { replica, epoch } = led(state, partition);
  if (epoch !== leaderEpoch) throw reject('fenced-leader-epoch', `${partition} is in epoch ${epoch}`);
  return replica;
}

function takeFetch(state: LogBrokerState, request: ReplicaFetch, settings: BrokerSettings, ctx: BrokerContext): void {
  const { partition, leaderEpoch, broker, brokerEpoch } = request;
  const replica = inEpoch(state, partition, leaderEpoch);
  if (brokerEpoch < (replica.followers[broker]?.brokerEpoch ?? 0))
    throw reject('stale-broker-epoch', `${broker} has registered again since`);
  noteFetch(replica, request, ctx.clock.monotonic);
  const wanted = grown(replica, broker, state.live);
  if (wanted !== undefined) propose(replica, wanted, settings, ctx);
  advance(replica, settings, ctx);
}

/** Starts a change of the in-sync replicas. */
export function propose(
  replica: Replica,
  wanted: readonly string[],
  settings: BrokerSettings,
  ctx: BrokerContext,
): void {
  ctx.note(`${replica.partition}: proposes in-sync replicas ${wanted.join(' ')}`);
  replica.proposed = [...wanted];
  ctx.spawn(changeInSync(replica.partition, replica.metadata?.leaderEpoch ?? 0, settings, ctx));
}

export function endOfEpoch(
  state: LogBrokerState,
  {
    partition,
    leaderEpoch,
    epoch,
  }: { readonly partition: string; readonly leaderEpoch: number; readonly epoch: number },
): EpochEnd {
  return epochEnd(inEpoch(state, partition, leaderEpoch).log, epoch);
}
