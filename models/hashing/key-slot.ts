/**
 * Redis Cluster key slots ("Key distribution model" in its specification): the key's CRC-16 modulo 16,384. If the key
 * has a *hash tag* (non-empty text between the first `{` and the next `}`), only the tag is hashed, so that related
 * keys share a slot.
 */
import { crc16 } from './crc16.ts';

/** The number of key slots in Redis Cluster. */
export const KEY_SLOTS = 16_384;

/** Returns the Redis Cluster slot of a key, from 0 to 16,383, respecting hash tags. */
export function keySlot(key: string): number {
  const open = key.indexOf('{');
  const close = open < 0 ? -1 : key.indexOf('}', open + 1);
  return crc16(close > open + 1 ? key.slice(open + 1, close) : key) % KEY_SLOTS;
}
