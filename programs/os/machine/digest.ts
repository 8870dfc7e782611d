/** The hash of a machine's activity, by which two runs are compared. */
import { crc32 } from 'node:zlib';

const FNV_PRIME = 0x01000193;
/** From this length on, native code is faster in spite of the cost of calling it. */
const LONG = 512;

/** Returns the digest after an integer and a string have been added to it. */
export function extendDigest(digest: number, text: string, detail: number): number {
  let hash = Math.imul(digest ^ detail, FNV_PRIME);
  if (text.length >= LONG) return crc32(text, hash >>> 0) | 0;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), FNV_PRIME);
  return hash;
}
