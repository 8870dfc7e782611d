/**
 * Universally unique identifiers, as specified in RFC 9562 (2024).
 *
 * Version 4 has 122 random bits, needs no coordination and has no order. The probability of a collision reaches ½ after
 * 2.7 · 10¹⁸ IDs (the birthday bound).
 *
 * Version 7 has 48 bits of Unix milliseconds, a 12-bit counter (§6.2, method 1: "fixed bit-length dedicated counter")
 * and 62 random bits. IDs from one generator increase. The counter orders them within a millisecond. If it overflows,
 * the timestamp runs ahead of the clock, and if the clock moves backwards, the last timestamp is kept. A restart loses
 * this state: IDs are still unique, but may sort before older ones if the clock has moved backwards.
 */
import type { RandomSource } from '../../sim/index.ts';

/** The state of a version 7 generator. */
export interface UuidV7State {
  /** The timestamp of the last ID in Unix milliseconds, or −1 if there is none. */
  timestamp: number;
  counter: number;
}

const word = (random: RandomSource): number => Math.floor(random.next() * 2 ** 32);
const hex = (value: number, digits: number): string => value.toString(16).padStart(digits, '0');

/** Returns the last 64 bits: the variant bits `10` and 62 random bits. */
function tail(random: RandomSource): string {
  const high = ((word(random) & 0x3fff_ffff) | 0x8000_0000) >>> 0;
  const text = hex(high, 8);
  return `${text.slice(0, 4)}-${text.slice(4)}${hex(word(random), 8)}`;
}

/** Returns a version 4 UUID with 122 random bits. It consumes 4 random numbers. */
export function uuidV4(random: RandomSource): string {
  const second = word(random);
  return `${hex(word(random), 8)}-${hex(second >>> 16, 4)}-4${hex(second & 0xfff, 3)}-${tail(random)}`;
}

/**
 * Returns a version 7 UUID for the time `unixMs` that is greater than all earlier ones from `state`. It consumes 2
 * random numbers, plus one in each new millisecond.
 */
export function uuidV7(state: UuidV7State, unixMs: number, random: RandomSource): string {
  if (unixMs > state.timestamp) {
    state.timestamp = unixMs;
    // Start in the lower half of the range, so that at least 2,048 IDs fit into the millisecond.
    state.counter = word(random) & 0x7ff;
  } else if (state.counter >= 0xfff) {
    state.timestamp++;
    state.counter = word(random) & 0x7ff;
  } else state.counter++;
  const time = hex(state.timestamp, 12);
  return `${time.slice(0, 8)}-${time.slice(8)}-7${hex(state.counter, 3)}-${tail(random)}`;
}

/** Returns the version number of a UUID. */
export const uuidVersion = (id: string): number => Number.parseInt(id.charAt(14), 16);
