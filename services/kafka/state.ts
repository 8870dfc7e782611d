/**
 * Saves and restores topics, and lists the records that have been committed since. A consumer keeps its position in its
 * own memory, so a restore can hide new records, but cannot make a consumer read old ones again.
 */
import { partitionPoint } from '../../sim/base/binary-search.ts';
import {
  UnrestorableState,
  type Change,
  type SavedState,
  type ServiceState,
} from '../../programs/clients/load/service-state.ts';
import { decodeBytes, parseBytes } from '../base/row-values.ts';
import { UndoLog } from '../base/undo-log.ts';
import type { Cluster } from './cluster/cluster.ts';
import { isInternal, keyOf } from './cluster/metadata.ts';
import type { Log } from './log/log.ts';
import { recordsOf, type Batch } from './protocol/batch.ts';

/** Returns the log of a partition on a broker, if that is serving it. */
type LogOf = (broker: number, key: string) => Log | undefined;

interface LivePartition {
  readonly topic: string;
  readonly start: number;
  readonly log: Log;
}

interface SavedPartition {
  readonly topic: string;
  readonly start: number;
  readonly end: number;
}

function isCommitted({ producers, highWatermark }: Log, batch: Batch): boolean {
  const { offset, producerId } = batch;
  if (batch.isControl || batch.end > highWatermark) return false;
  if (!batch.isTransactional) return true;
  const later = producers.aborted.slice(partitionPoint(producers.aborted, ({ last }) => last < offset));
  return ![...later, producers.get(producerId)?.open].some(
    (one) => one?.producerId === producerId && one.first <= offset,
  );
}

function changesIn(table: string, batch: Batch): Change[] {
  const records = recordsOf(batch);
  if (records === undefined) throw new UnrestorableState(`the records of ${table} have an unknown compression codec`);
  return records.map(({ key, value, headers }) => ({
    table,
    after: {
      key: key && decodeBytes(key),
      value: value && parseBytes(value),
      headers: Object.fromEntries(headers.map(([name, bytes]) => [name, bytes && decodeBytes(bytes)])),
    },
  }));
}

export class ClusterState implements ServiceState {
  readonly kind = 'messages';
  private readonly cluster: Cluster;
  private readonly logOf: LogOf;
  /** Records the lowest offset of each partition that has reached a consumer for the first time. */
  private readonly log = new UndoLog<string, number>();

  constructor(cluster: Cluster, logOf: LogOf) {
    this.cluster = cluster;
    this.logOf = logOf;
  }

  save(): SavedState {
    const saved = new Map<string, SavedPartition>();
    for (const [key, { topic, start, log }] of this.partitions()) {
      if (log.lastStable < log.end) throw new UnrestorableState(`the topic ${topic} has uncommitted records`);
      saved.set(key, { topic, start, end: log.end });
    }
    this.cluster.onFirstFetch = (key, offset) => this.log.record(key, () => offset);
    return this.log.save({ changes: () => this.changes(saved), restore: (fetched) => this.restore(saved, fetched) });
  }

  private changes(saved: ReadonlyMap<string, SavedPartition>): Change[] {
    const changes: Change[] = [];
    for (const [key, { topic, log }] of this.partitions())
      for (let offset = saved.get(key)?.end ?? 0; offset < log.end;) {
        const { from, to } = this.cluster.undone.next(key, offset);
        for (const batch of log.read(from, to, Infinity, true))
          if (isCommitted(log, batch)) changes.push(...changesIn(topic, batch));
        offset = to;
      }
    return changes;
  }

  /** A new topic remains, without its records. */
  private restore(saved: ReadonlyMap<string, SavedPartition>, fetched: ReadonlyMap<string, number>): void {
    const partitions = this.partitions();
    for (const [key, { topic, start, end }] of saved) {
      const now = partitions.get(key);
      if (now === undefined || now.log.end < end || Math.min(now.start, end) > start)
        throw new UnrestorableState(`records of the topic ${topic} have been deleted since the save`);
      if ((fetched.get(key) ?? Infinity) < end)
        throw new UnrestorableState(
          `a consumer has read records that were waiting in the topic ${topic} at the save, and would not read them again`,
        );
    }
    for (const [key, { log }] of partitions) this.cluster.undone.add(key, saved.get(key)?.end ?? 0, log.end);
  }

  private partitions(): Map<string, LivePartition> {
    const all = new Map<string, LivePartition>();
    for (const topic of this.cluster.metadata.topics.filter(({ name }) => !isInternal(name)))
      for (const [index, { leader, start }] of topic.partitions.entries()) {
        const log = this.logOf(leader, keyOf(topic, index));
        if (log === undefined) throw new UnrestorableState(`the topic ${topic.name} has a partition without a leader`);
        all.set(keyOf(topic, index), { topic: topic.name, start, log });
      }
    return all;
  }
}
