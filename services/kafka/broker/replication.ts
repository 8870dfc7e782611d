/** Followers fetch from their leaders, and truncate what the leader's log does not have (KIP-101, KIP-595). */
import { batchFromText, batchToText } from '../log/log.ts';
import { SECOND, type Scheduler } from '../runtime/scheduler.ts';
import type { Partition } from './partition.ts';

/** Kafka's `replica.fetch.max.bytes`, `replica.fetch.response.max.bytes` and `replica.fetch.wait.max.ms`. */
const PARTITION_BYTES = 1024 * 1024;
const RESPONSE_BYTES = 10 * PARTITION_BYTES;
const HIGH_WATERMARK_DELAY = SECOND / 2;

interface Position {
  readonly key: string;
  /** The leader epoch that the follower knows. */
  readonly epoch: number;
  readonly end: number;
  readonly lastEpoch: number;
  readonly highWatermark: number;
}

export interface ReplicaFetch {
  readonly id: number;
  readonly incarnation: number;
  readonly positions: readonly Position[];
}

export type ReplicaUpdate = { readonly key: string } & (
  | { readonly diverges: { readonly epoch: number; readonly end: number } }
  | { readonly batches: readonly string[]; readonly highWatermark: number }
);

export const positionOf = ({ key, state, log }: Partition): Position => ({
  key,
  epoch: state.epoch,
  end: log.end,
  lastEpoch: log.lastEpoch,
  highWatermark: log.highWatermark,
});

/**
 * Responds when there is something new, or after `maxWait`. A partition whose epoch differs is left out until the side
 * that is behind has learned the new one.
 */
export async function serveReplica(
  scheduler: Scheduler,
  partitions: ReadonlyMap<string, Partition>,
  { id, incarnation, positions }: ReplicaFetch,
  maxWait: number,
): Promise<ReplicaUpdate[]> {
  const divergences = new Map<Position, ReplicaUpdate | undefined>();
  const led = (position: Position): Partition | undefined => {
    const partition = partitions.get(position.key);
    if (partition?.leaderEpoch !== position.epoch) return undefined;
    if (divergences.has(position)) return partition;
    const diverges = partition.log.endOfEpoch(position.lastEpoch);
    const matches = diverges.epoch === position.lastEpoch && diverges.end >= position.end;
    divergences.set(position, matches ? undefined : { key: position.key, diverges });
    if (matches) partition.fetchedBy(id, incarnation, position.end);
    return partition;
  };
  const has = (isNews: (partition: Partition, position: Position) => boolean): boolean =>
    positions.filter((position) => {
      const partition = led(position);
      return partition !== undefined && (divergences.get(position) !== undefined || isNews(partition, position));
    }).length > 0;
  const hasRecords = (): boolean => has(({ log }, { end }) => log.end > end);
  const hasNews = (): boolean =>
    has(({ log }, { end, highWatermark }) => log.end > end || log.highWatermark > highWatermark);
  if (await scheduler.until(hasNews, maxWait))
    await scheduler.until(hasRecords, Math.min(maxWait, HIGH_WATERMARK_DELAY));
  let budget = RESPONSE_BYTES;
  return positions.flatMap((position) => {
    const partition = led(position);
    if (partition === undefined || divergences.get(position) !== undefined) return divergences.get(position) ?? [];
    const { key, log } = partition;
    const batches = budget > 0 ? log.read(position.end, log.end, PARTITION_BYTES, true) : [];
    for (const { bytes } of batches) budget -= bytes.length;
    partition.sentTo(id);
    if (batches.length === 0 && log.highWatermark <= position.highWatermark) return [];
    return { key, batches: batches.map(batchToText), highWatermark: log.highWatermark };
  });
}

export function follow(partition: Partition, update: ReplicaUpdate, report: (line: string) => void): void {
  const { log, topic, index } = partition;
  if ('diverges' in update) {
    const before = log.end;
    log.truncate(Math.min(update.diverges.end, log.endOfEpoch(update.diverges.epoch).end));
    return report(`truncated ${topic.name}[${index}] from offset ${before} to ${log.end}`);
  }
  for (const batch of update.batches) partition.store(batchFromText(batch));
  log.highWatermark = Math.max(log.highWatermark, Math.min(update.highWatermark, log.end));
}
