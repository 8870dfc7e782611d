/**
 * MurmurHash3, x86 32-bit variant (A. Appleby, 2011). It is fast, and every input bit affects every output bit. The
 * rings of Cassandra and Envoy use hashes of this family. It is not safe for keys chosen by an attacker.
 */
import { byteString, wordAt } from './hash-function.ts';

const C1 = 0xcc9e2d51;
const C2 = 0x1b873593;

const rotl = (x: number, by: number): number => (x << by) | (x >>> (32 - by));
const scrambled = (k: number): number => Math.imul(rotl(Math.imul(k, C1), 15), C2);

/** Applies the MurmurHash3 finaliser (fmix32), a 32-bit bijection in which every input bit affects every output bit. */
export function fmix32(h: number): number {
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return (h ^ (h >>> 16)) >>> 0;
}

/** Returns the 32-bit MurmurHash3 of a string's UTF-8 bytes. */
export function murmur3(text: string, seed = 0): number {
  const bytes = byteString(text);
  const { length } = bytes;
  const whole = length & ~3;
  let h = seed | 0;
  for (let i = 0; i < whole; i += 4) h = (Math.imul(rotl(h ^ scrambled(wordAt(bytes, i)), 13), 5) + 0xe6546b64) | 0;
  let rest = 0;
  for (let i = length - 1; i >= whole; i--) rest = (rest << 8) | bytes.charCodeAt(i);
  if (whole < length) h ^= scrambled(rest);
  return fmix32(h ^ length);
}
