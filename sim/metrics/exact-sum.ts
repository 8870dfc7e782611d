import { assert } from '../base/assert.ts';

const CARRY = 2 ** 52;
const CARRY_BITS = 52n;

/** An exact sum of integers. It never rounds, so the order and number of terms do not matter. */
export class ExactSum {
  #low = 0;
  /** The high part, in units of 2⁵². Bigints are slow, but carries are rare. */
  #high = 0n;

  /** Adds an integer from 0 to 2⁵². */
  add(term: number): void {
    this.#low += term;
    if (this.#low >= CARRY) {
      this.#low -= CARRY;
      this.#high += 1n;
    }
  }

  /** Adds a non-negative integer of any size. This is slow. */
  addBig(term: bigint): void {
    assert(term >= 0n, `ExactSum.addBig: ${term} is negative`);
    this.#high += term >> CARRY_BITS;
    this.add(Number(term & ((1n << CARRY_BITS) - 1n)));
  }

  /** Returns the exact sum. */
  toBigInt(): bigint {
    return (this.#high << CARRY_BITS) + BigInt(this.#low);
  }
}
