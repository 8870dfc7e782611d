/**
 * Maintains the in-sync replicas (ISR) of a partition and its high watermark.
 *
 * A follower is in sync if it has caught up with the leader within `replica.lag.time.max`. The controller stores the
 * ISR. While a change is pending, the leader keeps using the old ISR, except that a follower being added already counts
 * for the high watermark (KIP-497's maximal ISR). Any leader that the controller can elect then has every acknowledged
 * record, whether or not the change was applied. The high watermark does not advance while the ISR is smaller than
 * `min.insync.replicas` (KIP-966).
 */
import { byName, CallError, copyOf, reject, type Flow } from '../../sim/index.ts';
import type { LiveBrokers, PartitionMetadata } from './cluster-metadata.ts';
import { reachesQuorum } from './controller-quorum.ts';
import {
  confirmedEnd,
  hasRole,
  watermarkOf,
  type BrokerContext,
  type BrokerSettings,
  type LogBrokerState,
  type Replica,
} from './replica-state.ts';
import type { ReplicaFetch } from './log-protocol.ts';

/** Advances the high watermark to the lowest log end offset in the ISR. */
export function advance(replica: Replica, settings: BrokerSettings, ctx: BrokerContext): void {
  const { metadata, proposed, followers } = replica;
  if (replica.role !== 'leader' || metadata === null || metadata.isr.length < metadata.minInSync) return;
  let end = confirmedEnd(replica, settings);
  for (const id of metadata.replicas) {
    if (id === ctx.self.id || !(metadata.isr.includes(id) || proposed?.includes(id))) continue;
    end = Math.min(end, followers[id]?.offset ?? 0);
  }
  if (end <= replica.highWatermark) return;
  replica.highWatermark = end;
  ctx.signal(watermarkOf(replica.partition));
}

/** Records a follower's progress from its fetch request. */
export function noteFetch(replica: Replica, { broker, brokerEpoch, offset }: ReplicaFetch, now: number): void {
  const known = replica.followers[broker];
  const end = replica.log.length;
  const same = known?.brokerEpoch === brokerEpoch ? known : undefined;
  const caughtUpAt =
    offset >= end ? now : same !== undefined && offset >= same.endWhenAsked ? same.askedAt : (same?.caughtUpAt ?? 0);
  replica.followers[broker] = {
    // Requests can arrive out of order, but a follower's log only grows within an epoch.
    offset: Math.max(offset, same?.offset ?? 0),
    brokerEpoch,
    caughtUpAt: Math.max(caughtUpAt, same?.caughtUpAt ?? 0),
    askedAt: now,
    endWhenAsked: end,
  };
}

/**
 * Returns the ISR with a caught-up follower added, or undefined if the follower is already in it or not eligible yet.
 */
export function grown(replica: Replica, broker: string, live: LiveBrokers): readonly string[] | undefined {
  const { metadata, proposed, followers, highWatermark, epochStart } = replica;
  const follower = followers[broker];
  if (metadata === null || proposed !== null || follower === undefined || metadata.isr.includes(broker))
    return undefined;
  if (live[broker] !== follower.brokerEpoch || follower.offset < highWatermark || follower.offset < epochStart)
    return undefined;
  return metadata.replicas.filter((id) => id === broker || metadata.isr.includes(id));
}

/** Returns the ISR without the followers that have lagged for too long, or undefined if there are none. */
export function shrunk(
  replica: Replica,
  self: string,
  now: number,
  { replicaLagMax }: BrokerSettings,
): readonly string[] | undefined {
  const { metadata, proposed, followers, log } = replica;
  if (metadata === null || proposed !== null) return undefined;
  const isr = metadata.isr.filter((id) => {
    const follower = followers[id];
    return (
      id === self ||
      (follower !== undefined && (follower.offset >= log.length || now - follower.caughtUpAt <= replicaLagMax))
    );
  });
  return isr.length === metadata.isr.length ? undefined : isr;
}

/** Applies partition metadata for the current leader epoch, unless the replica already has a newer version. */
export function adopt(replica: Replica, news: PartitionMetadata, settings: BrokerSettings, ctx: BrokerContext): void {
  const { metadata } = replica;
  if (metadata === null || news.leaderEpoch !== metadata.leaderEpoch || news.partitionEpoch <= metadata.partitionEpoch)
    return;
  replica.metadata = copyOf(news);
  advance(replica, settings, ctx);
}

/**
 * Sends the proposed ISR to the controller until it responds. If the controller rejects a follower, an earlier attempt
 * may still be in flight, so the leader cannot simply drop the proposal. It proposes the current ISR instead, which
 * invalidates the earlier attempt.
 */
export function* changeInSync(partition: string, epoch: number, settings: BrokerSettings, ctx: BrokerContext): Flow {
  let withdrawn = false;
  while (hasRole(ctx.state, partition, 'leader', epoch)) {
    const { brokerEpoch, replicas } = ctx.state;
    const { metadata, proposed } = replicas[partition] as Replica;
    if (metadata === null || proposed === null) return;
    const members = withdrawn ? metadata.isr : proposed;
    const isr = memberEpochs(ctx.state, partition, members, ctx.self.id);
    const { partitionEpoch } = metadata;
    const request = { broker: ctx.self.id, brokerEpoch, partition, leaderEpoch: epoch, partitionEpoch, isr };
    try {
      if (!(yield* reachesQuorum(settings.voters, ctx))) throw reject('no-quorum');
      const answer = yield* ctx.call(settings.controller, 'alterPartition', request, {
        timeout: settings.requestTimeout,
      });
      ctx.update((state) => {
        const replica = state.replicas[partition] as Replica;
        if (!hasRole(state, partition, 'leader', epoch)) return;
        if (answer.partitionEpoch > partitionEpoch) replica.proposed = null;
        adopt(replica, answer, settings, ctx);
        advance(replica, settings, ctx);
      });
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      if (error.code === 'ineligible-replica') withdrawn = true;
      yield* ctx.sleep(settings.heartbeatEvery);
    }
  }
}

function memberEpochs(state: LogBrokerState, partition: string, members: readonly string[], self: string): LiveBrokers {
  const { followers } = state.replicas[partition] as Replica;
  return byName(
    Object.fromEntries(
      members.map((id) => [id, id === self ? state.brokerEpoch : (followers[id]?.brokerEpoch ?? state.live[id] ?? 0)]),
    ),
  );
}
