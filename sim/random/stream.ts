/**
 * Named random streams. Every consumer of randomness has its own stream, derived from the run's seed and a stable name
 * (`workload/c1`, `node/n3`). Streams are independent, so removing one fault or client from a run does not change the
 * random values of the others.
 */
import { ConfigError } from '../base/errors.ts';
import { drawControlOf, type DrawControl } from './draw-control.ts';
import type { RandomSource } from './random-source.ts';
import { generatorFor } from './seed-key.ts';

/** An object that can be sampled, such as a compiled distribution (sampler.ts). */
export interface Sampled<T> {
  sample(source: RandomSource): T;
}

const booleanText = (value: number): string => String(value === 1);

const offsetFrom =
  (lo: number) =>
  (value: number): string =>
    String(lo + value);

/** Describes an item of a list by its value, its id if it is a node, or else its index. */
const itemOf =
  (items: readonly unknown[]) =>
  (index: number): string => {
    const item = items[index];
    const label = typeof item === 'object' && item !== null && 'id' in item ? item.id : item;
    return ['string', 'number', 'boolean'].includes(typeof label) ? String(label) : `item ${index}`;
  };

/** A deterministic random generator, derived from the run's seed and a name. */
export class RandomStream implements RandomSource {
  readonly seed: string;
  readonly name: string;
  #draw: (() => number) | undefined;
  readonly #control: DrawControl | undefined;

  /** Creates a stream. Its generator is initialised on first use. */
  constructor(seed: string, name: string) {
    this.seed = seed;
    this.name = name;
    this.#control = drawControlOf(seed, name);
  }

  /** Returns a uniform value in [0, 1), a multiple of 2⁻³². */
  next(): number {
    this.#control?.sampled();
    return this.#next();
  }

  #next(): number {
    return (this.#draw ??= generatorFor(this.seed, this.name))();
  }

  /** Returns a uniform unsigned 32-bit integer. */
  uint32(): number {
    return this.next() * 2 ** 32;
  }

  /**
   * Returns a uniform integer from 0 to n − 1, for n from 1 to 2⁵². Rejection sampling avoids modulo bias. It consumes
   * no randomness if n is 1.
   */
  int(n: number): number {
    const sampled = this.#int(n);
    return this.#control === undefined ? sampled : this.#choose(n, sampled, `int(${n})`, String);
  }

  #int(n: number): number {
    if (!(Number.isInteger(n) && n >= 1 && n <= 2 ** 52)) throw new ConfigError('n', n, 'an integer from 1 to 2^52');
    if (n === 1) return 0;
    const range = n <= 2 ** 32 ? 2 ** 32 : 2 ** 52;
    const limit = range - (range % n);
    for (;;) {
      const first = this.#next() * 2 ** 32;
      const x = n <= 2 ** 32 ? first : Math.floor(first / 2 ** 12) * 2 ** 32 + this.#next() * 2 ** 32;
      if (x < limit) return x % n;
    }
  }

  /** Lets the control replace a sampled value. The stream has advanced either way, so its later values stay the same. */
  #choose(size: number, sampled: number, call: string, show: (value: number) => string): number {
    if (size === 1) return 0;
    const text = (value: number): string => `${call} gives ${show(value)} instead of ${show(sampled)}`;
    return this.#control?.choose({ size, sampled, text }) ?? sampled;
  }

  /** Returns a uniform integer from `lo` to `hi` inclusive. It consumes no randomness if they are equal. */
  between(lo: number, hi: number): number {
    if (!Number.isSafeInteger(lo)) throw new ConfigError('lo', lo, 'an integer');
    if (!Number.isSafeInteger(hi) || hi < lo) throw new ConfigError('hi', hi, `an integer of at least ${lo}`);
    const size = hi - lo + 1;
    const sampled = this.#int(size);
    if (this.#control === undefined) return lo + sampled;
    return lo + this.#choose(size, sampled, `between(${lo}, ${hi})`, offsetFrom(lo));
  }

  /** Returns true with probability p, from 0 to 1 inclusive. It consumes no randomness if p is 0 or 1. */
  chance(p: number): boolean {
    if (!(p >= 0 && p <= 1)) throw new ConfigError('p', p, 'a probability from 0 to 1');
    if (p === 0 || p === 1) return p === 1;
    const sampled = this.#next() < p;
    return this.#control === undefined ? sampled : this.#choose(2, Number(sampled), `chance(${p})`, booleanText) === 1;
  }

  /** Returns a uniformly chosen item. It consumes no randomness if there is only one. */
  pick<T>(items: readonly T[]): T {
    if (items.length === 0) throw new ConfigError('items', items, 'at least one item to pick from');
    const sampled = this.#int(items.length);
    if (this.#control === undefined) return items[sampled] as T;
    return items[this.#choose(items.length, sampled, 'pick', itemOf(items))] as T;
  }

  /** Returns a uniformly shuffled copy (Fisher-Yates). */
  shuffle<T>(items: readonly T[]): T[] {
    const shuffled = items.slice();
    for (let i = shuffled.length - 1; i > 0; i--) {
      let j = this.#int(i + 1);
      if (this.#control !== undefined) j = this.#choose(i + 1, j, `shuffle, at index ${i},`, itemOf(shuffled.slice()));
      const swapped = shuffled[i] as T;
      shuffled[i] = shuffled[j] as T;
      shuffled[j] = swapped;
    }
    return shuffled;
  }

  /** Reseeds the stream with `salt`, so that all future values change. */
  redraw(salt: number): void {
    this.#draw = generatorFor(this.seed, `${this.name}/redrawn/${salt}`);
  }

  /** Returns one sample of a distribution. */
  sample<T>(distribution: Sampled<T>): T {
    return distribution.sample(this);
  }
}
