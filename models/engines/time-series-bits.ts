/**
 * Bit streams (most significant bit first) and 64-bit integers as two 32-bit halves, used to encode chunks of samples.
 */

/** A 64-bit integer as its high and low halves, each from 0 to 2^32 - 1. */
export type Wide = readonly [high: number, low: number];

const view = new DataView(new ArrayBuffer(8));

/**
 * Returns the IEEE 754 bits of a double. JavaScript engines differ in their NaN bit pattern, so this always returns the
 * same one.
 */
export function bitsOfDouble(value: number): Wide {
  if (Number.isNaN(value)) return [0x7ff80000, 0];
  view.setFloat64(0, value);
  return [view.getUint32(0), view.getUint32(4)];
}

/** Returns the double with the given bits. */
export function doubleOfBits([high, low]: Wide): number {
  view.setUint32(0, high);
  view.setUint32(4, low);
  return view.getFloat64(0);
}

/** Counts the leading zero bits. Returns 64 for 0. */
export const leadingZeros = ([high, low]: Wide): number => (high === 0 ? 32 + Math.clz32(low) : Math.clz32(high));

/** Counts the trailing zero bits. Returns 64 for 0. */
export const trailingZeros = ([high, low]: Wide): number =>
  low === 0 ? 32 + trailingOfHalf(high) : trailingOfHalf(low);

const trailingOfHalf = (half: number): number => (half === 0 ? 32 : 31 - Math.clz32(half & -half));

/** Shifts right by 0 to 63 bits. */
export function shiftedDown([high, low]: Wide, by: number): Wide {
  if (by >= 32) return [0, high >>> (by - 32)];
  return by === 0 ? [high, low] : [high >>> by, ((low >>> by) | (high << (32 - by))) >>> 0];
}

/** Shifts left by 0 to 63 bits. */
export function shiftedUp([high, low]: Wide, by: number): Wide {
  if (by >= 32) return [(low << (by - 32)) >>> 0, 0];
  return by === 0 ? [high, low] : [((high << by) | (low >>> (32 - by))) >>> 0, (low << by) >>> 0];
}

/** Writes a bit stream. */
export class BitWriter {
  /** The bits as 32-bit words. The last word is padded with zeros. */
  readonly words: number[] = [];
  /** The number of bits written. */
  bits = 0;

  /** Writes the lowest `count` bits of `value`, at most 32. */
  put(value: number, count: number): void {
    const used = this.bits % 32;
    if (used === 0 && count > 0) this.words.push(0);
    const capacity = 32 - used;
    const last = this.words.length - 1;
    const lowest = count === 32 ? value : value & ((1 << count) - 1);
    if (count <= capacity) {
      this.words[last] = (this.words[last] as number) | (lowest << (capacity - count));
    } else {
      this.words[last] = (this.words[last] as number) | (lowest >>> (count - capacity));
      this.words.push(lowest << (32 - count + capacity));
    }
    this.bits += count;
  }

  /** Writes the lowest `count` bits of a 64-bit integer. */
  putWide([high, low]: Wide, count = 64): void {
    if (count > 32) this.put(high, count - 32);
    this.put(low, Math.min(count, 32));
  }
}

/** Reads a bit stream written by `BitWriter`. Reading past the end returns zeros. */
export class BitReader {
  private readonly words: readonly number[];
  private at = 0;

  constructor(words: readonly number[]) {
    this.words = words;
  }

  /** Reads 1 to 32 bits as an unsigned integer. */
  take(count: number): number {
    const used = this.at % 32;
    const place = (this.at - used) / 32;
    const next = used === 0 ? 0 : (this.words[place + 1] ?? 0) >>> (32 - used);
    this.at += count;
    return (((this.words[place] ?? 0) << used) | next) >>> (32 - count);
  }

  /** Reads up to 64 bits. */
  takeWide(count = 64): Wide {
    const high = count > 32 ? this.take(count - 32) : 0;
    return [high, this.take(Math.min(count, 32))];
  }
}
