/**
 * A transitively closed strict partial order on numbered nodes. It rejects edges that would close a cycle, and supports
 * undo.
 */
export class Precedence {
  private readonly size: number;
  private readonly words: number;
  /** A bit matrix in which row u holds the nodes that come after u. */
  private readonly after: Uint32Array;
  /** The undo log, as alternating indexes and previous values. */
  private readonly changes: number[] = [];

  constructor(size: number) {
    this.size = size;
    this.words = Math.ceil(size / 32);
    this.after = new Uint32Array(size * this.words);
  }

  isBefore(a: number, b: number): boolean {
    return (((this.after[a * this.words + (b >>> 5)] as number) >>> (b & 31)) & 1) === 1;
  }

  /** Orders `a` before `b`. Returns false, and changes nothing, if `b` already precedes `a`. */
  add(a: number, b: number): boolean {
    if (a === b || this.isBefore(b, a)) return false;
    if (this.isBefore(a, b)) return true;
    const { words, after } = this;
    // The set of b and all nodes after it.
    const row = after.slice(b * words, (b + 1) * words);
    row[b >>> 5] = (row[b >>> 5] as number) | (1 << (b & 31));
    const filled = [...row.keys()].filter((word) => row[word] !== 0);
    for (let node = 0; node < this.size; node++) {
      // A node that already precedes b also precedes everything after b.
      if ((node !== a && !this.isBefore(node, a)) || this.isBefore(node, b)) continue;
      for (const word of filled) {
        const place = node * words + word;
        const before = after[place] as number;
        const next = (before | (row[word] as number)) >>> 0;
        if (next === before) continue;
        this.changes.push(place, before);
        after[place] = next;
      }
    }
    return true;
  }

  /** A checkpoint to pass to `undo`. */
  get mark(): number {
    return this.changes.length;
  }

  /** Reverts all changes since `mark`. */
  undo(mark: number): void {
    while (this.changes.length > mark) {
      const value = this.changes.pop() as number;
      this.after[this.changes.pop() as number] = value;
    }
  }
}
