/**
 * The sums of i^−α for i = 1, 2, …, exactly as a plain loop rounds them, because digests depend on them.
 *
 * Only the first sums are stored singly. Of the others, one for each block is. Within a block, the binomial series gives the weights
 * from a single power. Where its error could change the rounding of a sum, the power is calculated.
 */
import { maths } from '../../sim/index.ts';

const SINGLE = 16_384;
const BLOCK = 64;
/** A bound on the relative error of the series, for α up to 10. */
const ERROR = 1e-14;
/** A table takes up to 1.4 MB. */
const MAX_TABLES = 8;

/** The latest tables, because every run of a search needs the same ones. Each depends only on its key, and never changes. */
const tables = new Map<string, Float64Array>();

export class CumulativeWeights {
  /** The first sums, and then the last sum of each block. */
  private readonly stored: Float64Array;
  /** The sums of the block that was calculated last. */
  private readonly block = new Float64Array(BLOCK);
  private readonly count: number;
  private readonly alpha: number;

  constructor(count: number, alpha: number) {
    this.count = count;
    this.alpha = alpha;
    const key = `${count} ${alpha}`;
    const known = tables.get(key);
    this.stored = known ?? new Float64Array(Math.min(count, SINGLE) + Math.ceil(Math.max(0, count - SINGLE) / BLOCK));
    if (known !== undefined) return;
    for (let i = 0, sum = 0; i < this.stored.length; i++)
      this.stored[i] = i < SINGLE ? (sum += maths.pow(i + 1, -alpha)) : (this.blockAt(i - SINGLE)[BLOCK - 1] as number);
    tables.set(key, this.stored);
    for (const oldest of [...tables.keys()].slice(0, -MAX_TABLES)) tables.delete(oldest);
  }

  at(i: number): number {
    return (i < SINGLE ? this.stored[i] : this.blockAt(Math.floor((i - SINGLE) / BLOCK))[i % BLOCK]) as number;
  }

  /** Returns the index of the first sum above `value`, or else the last index. */
  firstAbove(value: number): number {
    const i = search(this.stored, value);
    if (i < SINGLE) return i;
    return Math.min(this.count - 1, SINGLE + (i - SINGLE) * BLOCK + search(this.blockAt(i - SINGLE), value));
  }

  private blockAt(nth: number): Float64Array {
    const { alpha, block } = this;
    const middle = SINGLE + nth * BLOCK + 1 + BLOCK / 2;
    const c0 = maths.pow(middle, -alpha);
    const next = (previous: number, k: number): number => (previous * (1 - k - alpha)) / (k * middle);
    const c1 = next(c0, 1);
    const c2 = next(c1, 2);
    const c3 = next(c2, 3);
    const c4 = next(c3, 4);
    const c5 = next(c4, 5);
    const c6 = next(c5, 6);
    const error = ERROR * c0;
    let sum = this.stored[SINGLE + nth - 1] as number;
    for (let i = 0; i < BLOCK; i++) {
      const x = i - BLOCK / 2;
      const weight = c0 + x * (c1 + x * (c2 + x * (c3 + x * (c4 + x * (c5 + x * c6)))));
      const lowest = sum + (weight - error);
      block[i] = sum = lowest === sum + (weight + error) ? lowest : sum + maths.pow(middle + x, -alpha);
    }
    return block;
  }
}

function search(sums: Float64Array, value: number): number {
  let low = 0;
  let high = sums.length - 1;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (value < (sums[middle] as number)) high = middle;
    else low = middle + 1;
  }
  return low;
}
