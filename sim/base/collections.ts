/** Helpers for lists and maps. */

/** Appends an item to the list of a key. */
export function appendTo<K, T>(lists: Map<K, T[]>, key: K, item: T): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}

export const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** At least this many of the latest keys of a `FirstValues` are remembered, and at most twice as many. It must fit in 16 bits. */
const GENERATION = 50_000;
const BUCKET_BITS = 16;

/** A hash table with chaining. Its entries are numbered from 1, and 0 ends a chain. */
class Generation<T> {
  readonly values: T[] = [];
  private readonly heads = new Uint16Array(1 << BUCKET_BITS);
  /** For each entry, the two words of its hash and the next entry of its chain. */
  private readonly entries = new Int32Array(3 * (GENERATION + 1));

  get(high: number, low: number): T | undefined {
    const { entries } = this;
    for (let i = this.heads[bucketOf(high)] as number; i !== 0; i = entries[3 * i + 2] as number)
      if (entries[3 * i] === high && entries[3 * i + 1] === low) return this.values[i - 1];
    return undefined;
  }

  add(high: number, low: number, value: T): void {
    const { entries, heads } = this;
    const i = this.values.push(value);
    entries[3 * i] = high;
    entries[3 * i + 1] = low;
    entries[3 * i + 2] = heads[bucketOf(high)] as number;
    heads[bucketOf(high)] = i;
  }
}

const bucketOf = (high: number): number => high >>> (32 - BUCKET_BITS);

/**
 * A map of bounded size that keeps the first value of each key.
 *
 * Every request can add a key, and the garbage collector would copy each of those strings twice. Only their 64-bit hashes
 * are therefore stored. About one lookup in 10^14 gets the value of another key, and does so in every repetition of its run.
 */
export class FirstValues<T> {
  private recent: Generation<T> | undefined = undefined;
  private older: Generation<T> | undefined = undefined;

  /** Returns the first value that was given for `key`. */
  first(key: string, value: T): T {
    let high = 1;
    let low = key.length;
    for (let i = 0; i < key.length; i++) {
      low = Math.imul(low ^ key.charCodeAt(i), 0x85ebca77);
      low ^= low >>> 15;
      high = Math.imul(high ^ (high >>> 13) ^ low, 0x9e3779b1);
      low = (low + high) | 0;
    }
    const known = this.recent?.get(high, low) ?? this.older?.get(high, low);
    if (known !== undefined) return known;
    if (this.recent === undefined || this.recent.values.length === GENERATION) {
      this.older = this.recent;
      this.recent = new Generation();
    }
    this.recent.add(high, low, value);
    return value;
  }
}
