/** Memoises the configurations that a search has visited, with a dominance test. */

/**
 * A configuration is identified by its position, its value and the set of placed steps. The counts of used indefinite
 * steps are compared component-wise: a configuration that failed with fewer used also fails with more.
 */
export class ConfigurationMemo {
  private readonly heads: (Map<number | string, number> | undefined)[];
  private readonly countsLength: number;
  /** Linked lists of counts. Each entry is the index of the next entry (or -1), followed by the counts. */
  private pool: Int32Array;
  private size = 0;

  constructor(positions: number, countsLength: number) {
    this.heads = Array.from({ length: positions }, () => undefined);
    this.countsLength = countsLength;
    this.pool = new Int32Array(countsLength === 0 ? 0 : 256 * (countsLength + 1));
  }

  /** Returns whether this configuration, or one that dominates it, has been visited. If not, records it. */
  seen(position: number, value: number, placed: Int32Array, counts: Int32Array): boolean {
    const heads = (this.heads[position] ??= new Map());
    const key = keyOf(value, placed);
    const head = heads.get(key);
    if (head === undefined || this.countsLength === 0) {
      if (head !== undefined) return true;
      heads.set(key, this.countsLength === 0 ? 0 : this.add(-1, counts));
      return false;
    }
    for (let at = head; at !== -1; at = this.pool[at] as number) if (this.dominates(at, counts)) return true;
    heads.set(key, this.add(head, counts));
    return false;
  }

  private dominates(at: number, counts: Int32Array): boolean {
    for (let c = 0; c < this.countsLength; c++)
      if ((this.pool[at + 1 + c] as number) > (counts[c] as number)) return false;
    return true;
  }

  private add(next: number, counts: Int32Array): number {
    const at = this.size;
    this.size += this.countsLength + 1;
    if (this.size > this.pool.length) {
      const larger = new Int32Array(2 * this.pool.length);
      larger.set(this.pool);
      this.pool = larger;
    }
    this.pool[at] = next;
    this.pool.set(counts, at + 1);
    return at;
  }
}

/**
 * Returns the memoisation key: a number if at most 32 steps are open and there are fewer than 2^21 values, otherwise a
 * string.
 */
function keyOf(value: number, placed: Int32Array): number | string {
  if (placed.length <= 1 && value < 0x200000) return value * 0x100000000 + ((placed[0] ?? 0) >>> 0);
  return `${value} ${placed.join(' ')}`;
}
