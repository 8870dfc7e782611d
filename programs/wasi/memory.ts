/** The linear memory of a WebAssembly instance. Addresses are the signed 32-bit integers that imports receive. */

/** Thrown for an address outside the memory. The call then fails with EFAULT. */
export const BAD_ADDRESS: unique symbol = Symbol('bad address');

const WORD = 2 ** 32;
const NO_BYTES = Buffer.alloc(0);

export class Memory {
  private source: { readonly buffer: ArrayBuffer } | undefined;
  private current: Buffer = NO_BYTES;
  private view = new DataView(new ArrayBuffer(0));

  attach(source: { readonly buffer: ArrayBuffer } | undefined): void {
    this.source = source;
    this.current = NO_BYTES;
    this.view = new DataView(new ArrayBuffer(0));
  }

  /** The whole memory. It is valid only during one call, because the memory can grow. */
  get bytes(): Buffer {
    // Growth detaches the buffer, which then has no length.
    if (this.current.length === 0 && this.source !== undefined) {
      this.current = Buffer.from(this.source.buffer);
      this.view = new DataView(this.source.buffer);
    }
    return this.current;
  }

  /** Returns the unsigned address of a range, which must lie inside the memory. */
  check(at: number, length: number): number {
    if ((at >>> 0) + (length >>> 0) > this.bytes.length) throw BAD_ADDRESS;
    return at >>> 0;
  }

  /** Returns a range without copying it. */
  range(at: number, length: number): Buffer {
    const start = this.check(at, length);
    return this.current.subarray(start, start + (length >>> 0));
  }

  u8(at: number): number {
    const start = this.check(at, 1);
    return this.view.getUint8(start);
  }

  u32(at: number): number {
    const start = this.check(at, 4);
    return this.view.getUint32(start, true);
  }

  /** Values above 2^53 are rounded. */
  u64(at: number): number {
    return this.u32(at) + this.u32(at + 4) * WORD;
  }

  /** The setters return 0, which is the result of a call that has succeeded. */
  setU32(at: number, value: number): 0 {
    const start = this.check(at, 4);
    this.view.setUint32(start, value, true);
    return 0;
  }

  setU64(at: number, value: number): 0 {
    this.setU32(at, value % WORD);
    return this.setU32(at + 4, Math.floor(value / WORD));
  }

  /** Stores a time in nanoseconds, which a number cannot hold exactly. */
  setTime(at: number, micros: number, nanos = 0): 0 {
    const high = Math.floor(micros / WORD);
    const low = (micros - high * WORD) * 1_000 + nanos;
    this.setU32(at, low % WORD);
    return this.setU32(at + 4, high * 1_000 + Math.floor(low / WORD));
  }
}
