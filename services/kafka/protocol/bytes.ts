/** Reads and writes the primitive values of Kafka's protocol. A 64-bit integer is a number, exact up to 2^53. */

/** Bytes that do not follow the protocol. */
export class MalformedMessage extends Error {}

const WORD = 2 ** 32;

export class Reader {
  private readonly source: Buffer;
  private at: number;

  constructor(source: Buffer, at = 0) {
    this.source = source;
    this.at = at;
  }

  get remaining(): number {
    return this.source.length - this.at;
  }

  int(size: number): number {
    return size === 8 ? this.int(4) * WORD + (this.int(4) >>> 0) : this.source.readIntBE(this.advance(size), size);
  }

  /** The result shares the source's memory. */
  bytes(length: number): Buffer {
    return this.source.subarray(this.advance(length), this.at);
  }

  unsignedVarint(): number {
    for (let i = 0, value = 0, scale = 1; i < 10; i++, scale *= 128) {
      const byte = this.source[this.advance(1)] as number;
      value += (byte & 127) * scale;
      if (byte < 128) return value;
    }
    throw new MalformedMessage('a varint is longer than 10 bytes');
  }

  /** Reads a zigzag-encoded integer. */
  varint(): number {
    const value = this.unsignedVarint();
    return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
  }

  private advance(length: number): number {
    if (length < 0 || length > this.remaining)
      throw new MalformedMessage(`a field has ${length} bytes, but ${this.remaining} remain`);
    return (this.at += length) - length;
  }
}

export class Writer {
  private target = Buffer.allocUnsafe(128);
  private at = 0;

  int(size: number, value: number): this {
    if (size === 8) {
      // 2^63 - 1 is rounded up to 2^63 when it is read.
      if (value >= 2 ** 63) return this.int(4, 2 ** 31 - 1).int(4, -1);
      return this.int(4, Math.floor(value / WORD)).int(4, value | 0);
    }
    this.reserve(size);
    this.at = this.target.writeIntBE(value, this.at, size);
    return this;
  }

  bytes(bytes: Uint8Array): this {
    this.reserve(bytes.length);
    this.target.set(bytes, this.at);
    this.at += bytes.length;
    return this;
  }

  unsignedVarint(value: number): this {
    this.reserve(10);
    let rest = value;
    for (; rest >= 128; rest = Math.floor(rest / 128)) this.target[this.at++] = (rest % 128) + 128;
    this.target[this.at++] = rest;
    return this;
  }

  varint(value: number): this {
    return this.unsignedVarint(value < 0 ? -2 * value - 1 : 2 * value);
  }

  finish(): Buffer {
    return this.target.subarray(0, this.at);
  }

  private reserve(length: number): void {
    if (this.at + length <= this.target.length) return;
    const larger = Buffer.allocUnsafe(2 * this.at + length + 64);
    larger.set(this.finish());
    this.target = larger;
  }
}
