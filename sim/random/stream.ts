/**
 * Named random streams. Every consumer of randomness has its own stream, derived from the run's seed and a stable name
 * (`workload/c1`, `node/n3`). Streams are independent, so removing one fault or client from a run does not change the
 * random values of the others.
 */
import { ConfigError } from '../base/errors.ts';
import { announceGenerator } from './generator-watcher.ts';
import type { RandomSource } from './random-source.ts';
import { generatorFor } from './seed-key.ts';

/** An object that can be sampled, such as a compiled distribution (sampler.ts). */
export interface Sampled<T> {
  sample(source: RandomSource): T;
}

/** A deterministic random generator, derived from the run's seed and a name. */
export class RandomStream implements RandomSource {
  readonly seed: string;
  readonly name: string;
  #draw: (() => number) | undefined;

  /** Creates a stream. Its generator is initialised on first use. */
  constructor(seed: string, name: string) {
    this.seed = seed;
    this.name = name;
    announceGenerator(this, seed, name);
  }

  /** Returns a uniform value in [0, 1), a multiple of 2⁻³². */
  next(): number {
    return (this.#draw ??= generatorFor(this.seed, this.name))();
  }

  /** @internal Takes each further value from `next`, which can call the generator. */
  intercept(next: (draw: () => number) => number): void {
    const draw = this.#draw ?? generatorFor(this.seed, this.name);
    this.#draw = () => next(draw);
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
    if (!(Number.isInteger(n) && n >= 1 && n <= 2 ** 52)) throw new ConfigError('n', n, 'an integer from 1 to 2^52');
    if (n === 1) return 0;
    const range = n <= 2 ** 32 ? 2 ** 32 : 2 ** 52;
    const limit = range - (range % n);
    for (;;) {
      const x = n <= 2 ** 32 ? this.uint32() : Math.floor(this.uint32() / 2 ** 12) * 2 ** 32 + this.uint32();
      if (x < limit) return x % n;
    }
  }

  /** Returns a uniform integer from `lo` to `hi` inclusive. It consumes no randomness if they are equal. */
  between(lo: number, hi: number): number {
    if (!Number.isSafeInteger(lo)) throw new ConfigError('lo', lo, 'an integer');
    if (!Number.isSafeInteger(hi) || hi < lo) throw new ConfigError('hi', hi, `an integer of at least ${lo}`);
    return lo + this.int(hi - lo + 1);
  }

  /** Returns true with probability p, from 0 to 1 inclusive. It consumes no randomness if p is 0 or 1. */
  chance(p: number): boolean {
    if (!(p >= 0 && p <= 1)) throw new ConfigError('p', p, 'a probability from 0 to 1');
    if (p === 0 || p === 1) return p === 1;
    return this.next() < p;
  }

  /** Returns a uniformly chosen item. It consumes no randomness if there is only one. */
  pick<T>(items: readonly T[]): T {
    if (items.length === 0) throw new ConfigError('items', items, 'at least one item to pick from');
    return items[this.int(items.length)] as T;
  }

  /** Returns a uniformly shuffled copy (Fisher-Yates). */
  shuffle<T>(items: readonly T[]): T[] {
    const shuffled = items.slice();
    for (let i = shuffled.length - 1; i > 0; i--) {
      const j = this.int(i + 1);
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
