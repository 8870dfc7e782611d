/** Derives random bytes and integers from a machine's seeded stream. */
import { createHash } from 'node:crypto';
import { bitLength, integerOf } from './integers.ts';

export interface RandomSource {
  /** Returns a random number in [0, 1). */
  random(): number;
}

export const SEED_BYTES = 32;

/** Expands a seed to any number of bytes. */
export const expand = (seed: Uint8Array | string, outputLength: number): Buffer =>
  createHash('shake256', { outputLength }).update(seed).digest();

/** Long results are expanded from a seed, which is faster and takes few numbers from the stream. */
export function randomBytes(source: RandomSource, length: number): Buffer {
  if (length > SEED_BYTES) return expand(randomBytes(source, SEED_BYTES), length);
  const bytes = Buffer.alloc(length);
  for (let at = 0; at < length; at += 3) {
    const size = Math.min(3, length - at);
    bytes.writeUIntBE(Math.floor(source.random() * 256 ** size), at, size);
  }
  return bytes;
}

/** Returns an integer in [1, limit). The 64 extra bits make the bias negligible. */
export const randomBelow = (source: RandomSource, limit: bigint): bigint =>
  1n + (integerOf(randomBytes(source, Math.ceil(bitLength(limit) / 8) + 8)) % (limit - 1n));
