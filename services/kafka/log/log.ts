/** The log of one replica, in memory and on the broker's disk. */
import type { Context } from '../../../sim/index.ts';
import { partitionPoint } from '../../../sim/base/binary-search.ts';
import { parseBatch, type Batch } from '../protocol/batch.ts';
import { Producers } from './producers.ts';

export type Disk = Pick<Context['disk'], 'read' | 'write' | 'log' | 'append' | 'truncate' | 'remove'>;

/** One batch on disk. The epoch of its predecessor reveals a truncation that a crash has undone. */
export type Entry = readonly [previousEpoch: number, highWatermark: number, batch: string];

export const batchToText = ({ bytes }: Batch): string => bytes.toString('base64');
export const batchFromText = (text: string): Batch => parseBatch(Buffer.from(text, 'base64'));

/** Reads a log up to its first lost or damaged batch, as Kafka's recovery does. */
export function recoverLog(disk: Disk, file: string): { readonly batches: Batch[]; readonly highWatermark: number } {
  const batches: Batch[] = [];
  let highWatermark = 0;
  for (const [previousEpoch, checkpoint, text] of disk.log<Entry>(file)) {
    const batch = batchFromText(text);
    const last = batches.at(-1);
    if (batch.offset !== (last?.end ?? 0) || previousEpoch !== (last?.epoch ?? -1)) break;
    batches.push(batch);
    highWatermark = checkpoint;
  }
  return { batches, highWatermark };
}

export class Log {
  readonly batches: Batch[];
  highWatermark: number;
  producers: Producers;
  private readonly disk: Disk;
  private readonly file: string;

  constructor(disk: Disk, file: string) {
    this.disk = disk;
    this.file = file;
    ({ batches: this.batches, highWatermark: this.highWatermark } = recoverLog(disk, file));
    this.producers = new Producers(this.batches);
    disk.truncate(file, this.batches.length);
  }

  /** The log end offset. */
  get end(): number {
    return this.batches.at(-1)?.end ?? 0;
  }

  get lastEpoch(): number {
    return this.batches.at(-1)?.epoch ?? -1;
  }

  get lastStable(): number {
    return this.producers.lastStable(this.highWatermark);
  }

  append(batch: Batch): void {
    this.disk.append(this.file, [this.lastEpoch, this.highWatermark, batchToText(batch)] satisfies Entry);
    this.batches.push(batch);
    this.producers.add(batch);
  }

  truncate(offset: number): void {
    this.batches.length = this.indexOf(offset);
    this.disk.truncate(this.file, this.batches.length);
    this.highWatermark = Math.min(this.highWatermark, this.end);
    this.producers = new Producers(this.batches);
  }

  /** Returns the index of the batch that contains `offset`, or the number of batches. */
  indexOf(offset: number): number {
    return partitionPoint(this.batches, ({ end }) => end <= offset);
  }

  /** Returns the batches from `offset` to `limit` that fit into `maxBytes`. With `atLeastOne`, the first one always fits. */
  read(offset: number, limit: number, maxBytes: number, atLeastOne: boolean): Batch[] {
    const found: Batch[] = [];
    if (offset >= limit) return found;
    for (let i = this.indexOf(offset), size = 0; ; i++) {
      const batch = this.batches[i];
      if (batch === undefined || batch.end > limit) return found;
      size += batch.bytes.length;
      if (size > maxBytes && !(atLeastOne && found.length === 0)) return found;
      found.push(batch);
    }
  }

  /** Returns the latest epoch up to `epoch` that the log has, and the offset at which it ends (KIP-101, KIP-279). */
  endOfEpoch(epoch: number): { readonly epoch: number; readonly end: number } {
    const last = this.batches[partitionPoint(this.batches, (batch) => batch.epoch <= epoch) - 1];
    return { epoch: last?.epoch ?? -1, end: last?.end ?? 0 };
  }
}
