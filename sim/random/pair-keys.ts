/**
 * Random keys for ordered pairs of names, such as links. Each name is hashed once into two keys. A pair's keys are
 * mixed from those on demand, which is faster than storing a million of them. They depend only on the seed and the two
 * names, so adding or removing a node does not change the random values of other links.
 */
import { GOLDEN, mix } from './mix.ts';
import { keysFor } from './seed-key.ts';

export class PairKeys {
  private readonly salt0: number;
  private readonly salt1: number;
  /** Two keys for each name. */
  private keys = new Int32Array(128);

  /** `consumer` separates the keys of different uses. */
  constructor(seed: string, consumer: string) {
    const { key0, key1 } = keysFor(seed, consumer);
    this.salt0 = key0;
    this.salt1 = key1;
  }

  /** Stores the keys of `name` at index `place`. The caller assigns dense indices from 0. */
  set(place: number, name: string): void {
    if (2 * place + 1 >= this.keys.length) this.grow(2 * place + 2);
    let a = this.salt0;
    let b = this.salt1;
    for (let i = 0; i < name.length; i++) {
      a = Math.imul(a ^ name.charCodeAt(i), GOLDEN);
      a = (a << 13) | (a >>> 19);
      b = Math.imul(b + a, 0x85ebca77);
      b ^= b >>> 15;
    }
    this.keys[2 * place] = mix(a + Math.imul(b, GOLDEN));
    this.keys[2 * place + 1] = mix(b ^ name.length);
  }

  /** Returns the pair's first key. */
  first(from: number, to: number): number {
    return mix((this.keys[2 * from] as number) + (this.keys[2 * to + 1] as number));
  }

  /** Returns the pair's second key. Use it only together with the first, which provides the avalanche. */
  second(from: number, to: number): number {
    return (this.keys[2 * from + 1] as number) ^ Math.imul(this.keys[2 * to] as number, GOLDEN);
  }

  private grow(least: number): void {
    const keys = new Int32Array(Math.max(least, this.keys.length * 2));
    keys.set(this.keys);
    this.keys = keys;
  }
}
