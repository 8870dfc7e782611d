/** Follows the progress of a consumer of a log, a stream or an outbox, for all its messages and for each partition. */
import { fnv1a } from '../../models/hashing/fnv1a.ts';
import { murmur3 } from '../../models/hashing/murmur3.ts';
import { shardOfNode } from '../../sim/history/request-classes.ts';
import { clientOfRequest } from '../../sim/history/request-ids.ts';
import type { Micros, NodeRef, RunView } from '../../sim/index.ts';
import { Progress, type Timeline, type Work } from './progress.ts';

const HASHES = { murmur3, fnv1a };

/** The parts of a consumer's messages that can stall separately, and the hash by which a key selects one. */
export interface Partitioning {
  readonly names: readonly string[];
  readonly hash: keyof typeof HASHES;
}

interface Consumer {
  readonly from: readonly NodeRef[];
  readonly consumers: readonly NodeRef[];
  readonly sharedWith?: readonly NodeRef[];
  readonly partitions?: Partitioning;
}

export class ConsumerProgress {
  private readonly view: RunView;
  private readonly progress: Progress;
  private readonly common: Pick<Work, 'work' | 'consumers'>;
  private readonly partitionOf = new Map<string, string>();

  constructor(view: RunView, { from, consumers, sharedWith = [], partitions }: Consumer) {
    this.view = view;
    this.progress = new Progress(view.end);
    const name = shardOfNode(consumers[0]?.id ?? '');
    this.common = { work: `messages to ${name}`, consumers: [...consumers, ...sharedWith] };
    if (partitions === undefined) return;
    const { names, hash } = partitions;
    for (const node of from)
      view.observeMessages?.(node, (event, id, _type, key = id) => {
        if (event === 'stored') this.partitionOf.set(id, names[HASHES[hash](key) % names.length] as string);
      });
  }

  /** Call it when the consumer takes a message for the first time. */
  taken(id: string, storedAt: Micros): void {
    this.progress.add(this.owe(id, storedAt), 'done', this.view.now);
  }

  /** Call it once, when the run has ended, with the times at which the remaining messages were stored. */
  finish(waiting: ReadonlyMap<string, Micros>): readonly Timeline[] {
    for (const [id, storedAt] of waiting) this.owe(id, storedAt);
    return this.progress.timelines;
  }

  private owe(id: string, storedAt: Micros): Work {
    const partition = this.partitionOf.get(id);
    this.partitionOf.delete(id);
    const piece = { ...this.common, client: clientOfRequest(id), shards: partition === undefined ? [] : [partition] };
    this.progress.add(piece, 'owed', storedAt);
    return piece;
  }
}
