/**
 * Encodes integers as zigzag LEB128 varints. Callers write deltas where values are correlated, such as the time since
 * the previous row, because small numbers take fewer bytes.
 */

/** Writes integers with a magnitude of up to 2^52. */
export class VarintWriter {
  #bytes = new Uint8Array(1 << 16);
  #size = 0;

  write(value: number): void {
    if (this.#size + 9 > this.#bytes.length) {
      const larger = new Uint8Array(this.#bytes.length * 2);
      larger.set(this.#bytes);
      this.#bytes = larger;
    }
    // Use arithmetic instead of shifts, because the values can exceed 32 bits.
    let rest = value < 0 ? -2 * value - 1 : 2 * value;
    while (rest >= 128) {
      this.#bytes[this.#size++] = (rest % 128) | 128;
      rest = Math.floor(rest / 128);
    }
    this.#bytes[this.#size++] = rest;
  }

  finish(): Uint8Array {
    return this.#bytes.slice(0, this.#size);
  }
}

export class VarintReader {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  read(): number {
    let value = 0;
    let scale = 1;
    for (;;) {
      const byte = this.#bytes[this.#at++];
      if (byte === undefined) throw new RangeError('the column ends in the middle of a number');
      value += (byte & 127) * scale;
      if (byte < 128) break;
      scale *= 128;
    }
    return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
  }
}
