/**
 * Counter-based random numbers (Salmon et al., "Parallel random numbers: as easy as 1, 2, 3", SC 2011). The values for
 * message i on a link depend only on (seed, link, i), and not on how many values other messages consumed. Removing one
 * fault from a schedule therefore leaves the random values of all other messages unchanged.
 *
 * Each value is a hash of the keys, the index and the *lane* (its position among the values of that index), using a
 * 32-bit finalizer with full avalanche. `at` applies two rounds to the index. Each value takes one more round over a
 * Weyl sequence, as in G. Steele et al., "Fast splittable pseudorandom number generators", 2014.
 */
import { announceGenerator } from './generator-watcher.ts';
import { GOLDEN, mix } from './mix.ts';
import type { RandomSource } from './random-source.ts';
import { keysFor } from './seed-key.ts';

/** A counter-based random generator, whose values depend only on the seed, its name and an index. */
export class KeyedRandom implements RandomSource {
  #key0: number;
  #key1: number;
  /** The state of the current lane. It advances by GOLDEN. */
  #lane = 0;

  /**
   * Creates a generator at index 0. `seed` is the run's seed, and `name` identifies the consumer, such as
   * `workload/c1/gaps`.
   */
  constructor(seed: string, name: string) {
    const { key0, key1 } = keysFor(seed, name);
    this.#key0 = key0;
    this.#key1 = key1;
    this.at(0);
    announceGenerator(this, seed, name);
  }

  /** Moves to lane 0 of `index`, an integer from 0 to 2⁵³ − 1. */
  at(index: number): this {
    const high = (index / 2 ** 32) | 0;
    const low = mix((index | 0) ^ this.#key0);
    this.#lane = mix((low + Math.imul(high, GOLDEN)) ^ this.#key1);
    return this;
  }

  /** Switches to other keys and moves to lane 0 of `index`, so that one object can serve many consumers in turn. */
  under(key0: number, key1: number, index: number): this {
    this.#key0 = key0;
    this.#key1 = key1;
    return this.at(index);
  }

  /** Reseeds the generator with `salt` and moves to index 0. */
  redraw(salt: number): void {
    this.#key0 = mix(this.#key0 ^ mix(salt + GOLDEN));
    this.#key1 = mix(this.#key1 ^ mix(salt ^ GOLDEN));
    this.at(0);
  }

  /** Returns the next value of the current index: uniform in [0, 1), and a multiple of 2⁻³². */
  next(): number {
    return (mix((this.#lane = (this.#lane + GOLDEN) | 0)) >>> 0) * 2 ** -32;
  }
}
