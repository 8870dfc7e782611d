/** What a list of whole numbers takes when it is packed: frequent ones are short, and each that there is has to be named once. */

/** Bits to name a number, besides those of its magnitude. */
const NAMING = 4;

/** Keeps its table from one list to the next: a page has thousands of lists. */
export class NumberCost {
  #numbers = new Float64Array(0);
  /** How often each number comes; 0: the slot is free. */
  #counts = new Int32Array(0);
  /** Slots in use, in the order in which their numbers first came. */
  #slots = new Int32Array(0);
  #shift = 0;

  /** Bits for the first `size` numbers; Infinity as soon as they are certain to be `limit` or more. */
  of(list: Float64Array, size: number, limit: number): number {
    this.#makeRoom(size);
    const [numbers, counts, slots] = [this.#numbers, this.#counts, this.#slots];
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

  /** Fills the table. Returns how many different numbers it met before they alone reached the limit. */
  #count(list: Float64Array, size: number, limit: number): number {
    const [numbers, counts, slots, shift] = [this.#numbers, this.#counts, this.#slots, this.#shift];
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

  /** At most half full, so that free slots are near. */
  #makeRoom(size: number): void {
    if (size <= this.#slots.length) return;
    const bits = 33 - Math.clz32(Math.max(size, 512) - 1);
    this.#shift = 32 - bits;
    this.#numbers = new Float64Array(1 << bits);
    this.#counts = new Int32Array(1 << bits);
    this.#slots = new Int32Array(1 << (bits - 1));
  }
}
