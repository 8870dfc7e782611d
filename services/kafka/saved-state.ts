/** Saves the topics and logs that a set-up step has left. Every replica starts with them, and no fault can lose them. */
import type { Cluster } from './cluster/cluster.ts';
import { keyOf, type Metadata } from './cluster/metadata.ts';
import type { ReadReplica } from './handle.ts';
import { batchToText, type Disk, type Entry } from './log/log.ts';

export interface SavedState
  extends Pick<Cluster, 'nextProducerId' | 'committed'>, Pick<Metadata, 'topics' | 'topicsCreated'> {
  /** The log of each partition, by key. */
  readonly logs: ReadonlyMap<string, readonly Entry[]>;
}

export function saveState({ metadata, nextProducerId, committed }: Cluster, replica: ReadReplica): SavedState {
  const { topics, topicsCreated } = metadata;
  const logs = new Map<string, Entry[]>();
  for (const topic of topics)
    for (const [index, { lastLeader }] of topic.partitions.entries()) {
      const key = keyOf(topic, index);
      const { batches } = replica(lastLeader, key);
      logs.set(
        key,
        batches.map((batch, i) => [batches[i - 1]?.epoch ?? -1, batch.end, batchToText(batch)]),
      );
    }
  return { topics, topicsCreated, nextProducerId, committed, logs };
}

export function restoreState(cluster: Cluster, { topics, topicsCreated, nextProducerId, committed }: SavedState): void {
  Object.assign(cluster.metadata, { topics: structuredClone(topics), topicsCreated });
  Object.assign(cluster, { nextProducerId, committed: structuredClone(committed) });
}

/** Returns a disk on which each log starts with its saved batches. All replicas have them, so none truncates them. */
export const withSavedLogs = (disk: Disk, { logs }: SavedState): Disk => ({
  read: (file) => disk.read(file),
  log: <T>(file: string) => [...((logs.get(file) ?? []) as readonly T[]), ...disk.log<T>(file)],
  write: (file, value) => disk.write(file, value),
  append: (file, value) => disk.append(file, value),
  truncate: (file, length) => disk.truncate(file, Math.max(0, length - (logs.get(file)?.length ?? 0))),
  remove: (file) => disk.remove(file),
});
