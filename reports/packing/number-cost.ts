/** Estimates the compressed size of a list of integers: its entropy plus a one-time cost for each distinct value. */

/** The bits needed to introduce a distinct value, in addition to those for its magnitude. */
const NAMING = 4;

/** Reuses its hash table between lists, because a report has thousands of them. */
export class NumberCost {
  #numbers = new Float64Array(0);
  /** The frequency of the number in each slot. 0 marks a free slot. */
  #counts = new Int32Array(0);
  /** The slots in use, in insertion order. */
  #slots = new Int32Array(0);
  #shift = 0;

  /**
   * Returns the estimated bits for the first `size` numbers, or Infinity as soon as the estimate must reach `limit`.
   */
  of(list: Float64Array, size: number, limit: number): number {
    this.#ensureCapacity(size);
    const numbers = this.#numbers;
    const counts = this.#counts;
    const slots = this.#slots;
    const distinct = this.#count(list, size, limit);
    let bits = distinct * NAMING < limit ? 0 : Infinity;
    for (let i = 0; i < distinct; i++) {
      const slot = slots[i] as number;
      const count = counts[slot] as number;
      if (bits < limit)
        bits += count * Math.log2(size / count) + NAMING + Math.log2(1 + Math.abs(numbers[slot] as number));
      counts[slot] = 0;
    }
    return bits < limit ? bits : Infinity;
  }

  /** Fills the table and returns the number of distinct values. Stops early if their cost alone reaches the limit. */
  #count(list: Float64Array, size: number, limit: number): number {
    const numbers = this.#numbers;
    const counts = this.#counts;
    const slots = this.#slots;
    const shift = this.#shift;
    const last = counts.length - 1;
    let distinct = 0;
    for (let i = 0; i < size && distinct * NAMING < limit; i++) {
      const number = list[i] as number;
      let slot = Math.imul(number, 0x9e3779b1) >>> shift;
      while (counts[slot] !== 0 && numbers[slot] !== number) slot = (slot + 1) & last;
      if (counts[slot] === 0) {
        numbers[slot] = number;
        slots[distinct++] = slot;
      }
      counts[slot] = (counts[slot] as number) + 1;
    }
    return distinct;
  }

  /** Grows the table so that it is at most half full, which keeps probe sequences short. */
  #ensureCapacity(size: number): void {
    if (size <= this.#slots.length) return;
    const bits = 33 - Math.clz32(Math.max(size, 512) - 1);
    this.#shift = 32 - bits;
    this.#numbers = new Float64Array(1 << bits);
    this.#counts = new Int32Array(1 << bits);
    this.#slots = new Int32Array(1 << (bits - 1));
  }
}
