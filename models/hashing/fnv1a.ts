/**
 * Computes the 32-bit FNV-1a hash (G. Fowler, L. C. Noll, K.-P. Vo, 1991; draft-eastlake-fnv). It does one XOR and one
 * multiplication per byte and has no finaliser, so names that differ only at the end (`server#1`, `server#2`) get
 * similar hashes. Virtual nodes with such names cluster on a ring, and shares deviate about four times as much as with
 * a well-mixed hash. It is included because real systems use it, and to show this effect.
 *
 * FNV has no seed; a non-zero `seed` changes the offset basis.
 */
import { byteString } from './hash-function.ts';

/** Returns the 32-bit FNV-1a hash of a string. It mixes poorly, so similar names give an uneven ring. */
export function fnv1a(text: string, seed = 0): number {
  const bytes = byteString(text);
  let h = 0x811c9dc5 ^ seed;
  for (let i = 0; i < bytes.length; i++) h = Math.imul(h ^ bytes.charCodeAt(i), 0x01000193);
  return h >>> 0;
}
