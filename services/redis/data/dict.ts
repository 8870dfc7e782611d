/** A map with random access and a SCAN cursor. It iterates in insertion order. */

interface Slot<V> {
  readonly key: string;
  value: V;
  index: number;
}

export class Dict<V> {
  private readonly slots = new Map<string, Slot<V>>();
  /** The last slot fills the place of a deleted one, so a slot only ever moves towards index 0. */
  private readonly dense: Slot<V>[] = [];

  get size(): number {
    return this.dense.length;
  }

  has(key: string): boolean {
    return this.slots.has(key);
  }

  get(key: string): V | undefined {
    return this.slots.get(key)?.value;
  }

  /** Returns whether the key is new. */
  set(key: string, value: V): boolean {
    const slot = this.slots.get(key);
    if (slot !== undefined) slot.value = value;
    else {
      const added = { key, value, index: this.dense.length };
      this.slots.set(key, added);
      this.dense.push(added);
    }
    return slot === undefined;
  }

  delete(key: string): boolean {
    const slot = this.slots.get(key);
    if (slot === undefined) return false;
    this.slots.delete(key);
    const last = this.dense.pop() as Slot<V>;
    if (last !== slot) this.dense[(last.index = slot.index)] = last;
    return true;
  }

  keys(): string[] {
    return [...this.slots.keys()];
  }

  entries(): [string, V][] {
    return Array.from(this.slots.values(), ({ key, value }) => [key, value]);
  }

  /** `index` is less than `size`. */
  keyAt(index: number): string {
    return (this.dense[index] as Slot<V>).key;
  }

  /**
   * Walks from the last index to the first; the cursor 0 starts and ends the walk. It returns every key that is present
   * throughout, and ends however many are added. As in Redis, a deletion can make it return a key twice.
   */
  scan(cursor: number, count: number): { readonly cursor: number; readonly keys: string[] } {
    const end = cursor === 0 ? this.size : Math.min(cursor, this.size);
    const start = Math.max(0, end - count);
    return { cursor: start, keys: this.dense.slice(start, end).map(({ key }) => key) };
  }
}
