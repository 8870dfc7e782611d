/**
 * The behaviour of a follower. Once it knows its leader, it truncates the records that the leader does not have
 * (KIP-101) and then fetches.
 *
 * It asks where its own last epoch ends in the leader's log, and truncates there. If the leader does not know that
 * epoch, it repeats this with the highest epoch that both have (KIP-279). Truncating at the high watermark instead, as
 * Kafka once did, loses acknowledged records, because a follower learns the high watermark one fetch late.
 */
import { CallError, ms, type Flow, type NodeRef } from '../../sim/index.ts';
import { flush } from './log-leader.ts';
import { epochAt, epochEnd, lastEpoch } from './log-record.ts';
import { truncate, writeRecord } from './log-storage.ts';
import type { Fetched, LogBrokerProtocol } from './log-protocol.ts';
import { hasRole, watermarkOf, type BrokerContext, type BrokerSettings, type Replica } from './replica-state.ts';

/** The time beyond `fetchWait` after which a follower retries its fetch. */
const GRACE = ms(300);

/** Replicates from the leader of an epoch until a later epoch begins. */
export function* following(partition: string, epoch: number, settings: BrokerSettings, ctx: BrokerContext): Flow {
  let aligned = false;
  const follows = (): boolean => hasRole(ctx.state, partition, 'follower', epoch);
  while (follows()) {
    try {
      if (!aligned) {
        // The first fetch confirms all records from earlier epochs, so sync them first.
        yield* flush(partition, settings, ctx);
        if (follows()) yield* align(partition, epoch, settings, ctx);
        aligned = true;
      }
      if (follows()) yield* fetchOnce(partition, epoch, settings, ctx);
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      yield* ctx.sleep(ms(50));
    }
  }
}

function leaderOf(partition: string, { brokers }: BrokerSettings, ctx: BrokerContext): NodeRef<LogBrokerProtocol> {
  const leader = ctx.state.replicas[partition]?.metadata?.leader;
  return brokers.find(({ id }) => id === leader) as NodeRef<LogBrokerProtocol>;
}

function* align(partition: string, leaderEpoch: number, settings: BrokerSettings, ctx: BrokerContext): Flow {
  const leader = leaderOf(partition, settings, ctx);
  for (;;) {
    const epoch = lastEpoch((ctx.state.replicas[partition] as Replica).log);
    if (epoch === 0) return;
    const request = { partition, leaderEpoch, epoch };
    const theirs = yield* ctx.call(leader, 'offsetForLeaderEpoch', request, { timeout: settings.requestTimeout });
    const done = ctx.update((state) => {
      if (!hasRole(state, partition, 'follower', leaderEpoch)) return true;
      const replica = state.replicas[partition] as Replica;
      const own = epochEnd(replica.log, theirs.epoch);
      truncate(replica, Math.min(own.endOffset, theirs.endOffset), ctx);
      return own.epoch === theirs.epoch;
    });
    if (done) return;
  }
}

function* fetchOnce(partition: string, leaderEpoch: number, settings: BrokerSettings, ctx: BrokerContext): Flow {
  const offset = (ctx.state.replicas[partition] as Replica).log.length;
  const { brokerEpoch } = ctx.state;
  const request = { partition, leaderEpoch, offset, broker: ctx.self.id, brokerEpoch };
  const timeout = settings.fetchWait + GRACE;
  const fetched = yield* ctx.call(leaderOf(partition, settings, ctx), 'fetchReplica', request, { timeout });
  if (!hasRole(ctx.state, partition, 'follower', leaderEpoch)) return;
  ctx.update((state) => take(state.replicas[partition] as Replica, fetched, ctx));
  if (fetched.records.length > 0) yield* flush(partition, settings, ctx);
}

function take(replica: Replica, { records, highWatermark }: Fetched, ctx: BrokerContext): void {
  for (const record of records) {
    // A full disk may have dropped the end of an earlier response.
    if (record.offset !== replica.log.length || record.before !== epochAt(replica.log, record.offset - 1)) continue;
    writeRecord(replica, record, ctx);
    ctx.narrator?.say(`copies ${record.message.id} from ${replica.metadata?.leader}`);
  }
  const known = Math.min(highWatermark, replica.log.length);
  if (known <= replica.highWatermark) return;
  replica.highWatermark = known;
  ctx.signal(watermarkOf(replica.partition));
}
