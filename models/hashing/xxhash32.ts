/**
 * xxHash, 32-bit variant (Y. Collet, 2012; specified in that project's doc/xxhash_spec.md). It mixes as well as
 * MurmurHash3 and is faster on long inputs, which it processes in four lanes. It is not safe for keys chosen by an
 * attacker.
 */
import { byteString, wordAt } from './hash-function.ts';

const P1 = 0x9e3779b1;
const P2 = 0x85ebca77;
const P3 = 0xc2b2ae3d;
const P4 = 0x27d4eb2f;
const P5 = 0x165667b1;

const rotl = (x: number, by: number): number => (x << by) | (x >>> (32 - by));
const round = (lane: number, word: number): number => Math.imul(rotl((lane + Math.imul(word, P2)) | 0, 13), P1);

/** Returns the 32-bit xxHash of a string's UTF-8 bytes. */
export function xxhash32(text: string, seed = 0): number {
  const bytes = byteString(text);
  const { length } = bytes;
  let h: number;
  let i = 0;
  if (length >= 16) {
    let v1 = (seed + P1 + P2) | 0;
    let v2 = (seed + P2) | 0;
    let v3 = seed | 0;
    let v4 = (seed - P1) | 0;
    for (; i + 16 <= length; i += 16) {
      v1 = round(v1, wordAt(bytes, i));
      v2 = round(v2, wordAt(bytes, i + 4));
      v3 = round(v3, wordAt(bytes, i + 8));
      v4 = round(v4, wordAt(bytes, i + 12));
    }
    h = (rotl(v1, 1) + rotl(v2, 7) + rotl(v3, 12) + rotl(v4, 18)) | 0;
  } else {
    h = (seed + P5) | 0;
  }
  h = (h + length) | 0;
  for (; i + 4 <= length; i += 4) h = Math.imul(rotl((h + Math.imul(wordAt(bytes, i), P3)) | 0, 17), P4);
  for (; i < length; i++) h = Math.imul(rotl((h + Math.imul(bytes.charCodeAt(i), P5)) | 0, 11), P1);
  h = Math.imul(h ^ (h >>> 15), P2);
  h = Math.imul(h ^ (h >>> 13), P3);
  return (h ^ (h >>> 16)) >>> 0;
}
