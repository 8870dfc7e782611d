import alea from 'seedrandom/lib/alea.js';

/** The part of seedrandom's generator that the streams use. */
export interface Generator {
  (): number;
  /** Returns 32 random bits as a signed integer. */
  int32(): number;
}

/**
 * Returns the string that seeds a generator. It starts with the seed's length, so that ('ab', 'c') and ('a', 'bc')
 * differ.
 *
 * Alea's hash barely mixes the last character. For names that differ only there (n1, n2, n3), the first values form an
 * arithmetic progression for half of all seeds. Two characters are therefore appended.
 */
const seedOf = (seed: string, name: string): string => `${seed.length}:${seed}/${name}//`;

/** Creates the generator for a seed and a name. */
export const generatorFor = (seed: string, name: string): Generator => alea(seedOf(seed, name));

/** Mixes `text` into the state `n` with Alea's hash (J. Baagøe's Mash). */
function mash(n: number, text: string): number {
  for (let i = 0; i < text.length; i++) {
    n += text.charCodeAt(i);
    let h = 0.02519603282416938 * n;
    n = h >>> 0;
    h -= n;
    h *= n;
    n = h >>> 0;
    h -= n;
    n += h * 2 ** 32;
  }
  return n;
}

const unit = (n: number): number => (n >>> 0) * 2 ** -32;
const FIRST = mash(0xefc8249d, ' ');
const SECOND = mash(FIRST, ' ');
const THIRD = mash(SECOND, ' ');

/**
 * Returns the first two int32 values of `generatorFor(seed, name)` without creating the generator. A large network has
 * a million links with their own keys, and creating a generator takes three times as long.
 */
export function keysFor(seed: string, name: string): { readonly key0: number; readonly key1: number } {
  const text = seedOf(seed, name);
  const once = mash(THIRD, text);
  const twice = mash(once, text);
  // Alea's state is s0, s1, s2 and a carry that starts at 1. The first two values consume s0 and s1.
  const s0 = unit(FIRST) - unit(once);
  const s1 = unit(SECOND) - unit(twice);
  const t0 = 2_091_639 * (s0 < 0 ? s0 + 1 : s0) + 2 ** -32;
  const t1 = 2_091_639 * (s1 < 0 ? s1 + 1 : s1) + Math.floor(t0) * 2 ** -32;
  return { key0: ((t0 - Math.floor(t0)) * 2 ** 32) | 0, key1: ((t1 - Math.floor(t1)) * 2 ** 32) | 0 };
}
