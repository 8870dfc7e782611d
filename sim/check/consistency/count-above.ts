import { countAtMost, countBelow } from '../../base/binary-search.ts';

/**
 * Counts how many of the numbers added so far exceed a bound. It is a Fenwick tree over a set of numbers that is known
 * in advance.
 */
export class CountAbove {
  private readonly sorted: readonly number[];
  private readonly tree: Int32Array;
  private added = 0;

  constructor(numbers: readonly number[]) {
    this.sorted = numbers.toSorted((a, b) => a - b);
    this.tree = new Int32Array(numbers.length + 1);
  }

  /** Adds a number, which must be one of those passed to the constructor. */
  add(number: number): void {
    this.added++;
    for (let i = countBelow(this.sorted, number) + 1; i < this.tree.length; i += i & -i)
      this.tree[i] = (this.tree[i] as number) + 1;
  }

  count(bound: number): number {
    let below = 0;
    for (let i = countAtMost(this.sorted, bound); i > 0; i -= i & -i) below += this.tree[i] as number;
    return this.added - below;
  }
}
