/**
 * The records that the restore of a saved state has undone. They stay in the logs, so that offsets and the sequence
 * numbers of producers continue. Consumers skip them, as they skip the records that compaction has removed.
 */
import { partitionPoint } from '../../../sim/base/binary-search.ts';

interface Range {
  readonly from: number;
  readonly to: number;
}

export class UndoneRecords {
  /** The ascending ranges of offsets of each partition. No two are adjacent. */
  private readonly ranges = new Map<string, readonly Range[]>();

  /** `to` is the end of the partition's log. */
  add(partition: string, from: number, to: number): void {
    if (from >= to) return;
    const all = this.ranges.get(partition) ?? [];
    const earlier = all.filter((range) => range.to < from);
    this.ranges.set(partition, [...earlier, { from: Math.min(from, all[earlier.length]?.from ?? from), to }]);
  }

  /** Returns the first range of offsets from `offset` on that is not undone. */
  next(partition: string, offset: number): Range {
    const all = this.ranges.get(partition) ?? [];
    const index = partitionPoint(all, ({ from }) => from <= offset);
    return { from: Math.max(offset, all[index - 1]?.to ?? offset), to: all[index]?.from ?? Infinity };
  }

  has(partition: string, offset: number): boolean {
    return this.next(partition, offset).from > offset;
  }
}
