/** Reads and writes the encodings of WebAssembly's binary format. */

/** A binary that cannot run. Its message names the cause and the remedy, and follows the name of the file. */
export class BinaryError extends Error {}

export const malformed = (detail: string): BinaryError =>
  new BinaryError(`is truncated or damaged (${detail}); build it again`);

export class Reader {
  at: number;
  private readonly bytes: Buffer;

  constructor(bytes: Buffer, at = 0) {
    this.bytes = bytes;
    this.at = at;
  }

  get isAtEnd(): boolean {
    return this.at >= this.bytes.length;
  }

  byte(): number {
    const byte = this.bytes[this.at++];
    if (byte === undefined) throw malformed('it ends unexpectedly');
    return byte;
  }

  /** Reads an unsigned LEB128 integer. */
  integer(): number {
    for (let value = 0, scale = 1; scale < 2 ** 64; scale *= 128) {
      const byte = this.byte();
      value += (byte & 127) * scale;
      if (byte < 128) return value;
    }
    throw malformed('an integer is too long');
  }

  /** Reads a length and that many bytes. */
  sized(): Buffer {
    const length = this.integer();
    if (length > this.bytes.length - this.at) throw malformed('it ends unexpectedly');
    return this.bytes.subarray(this.at, (this.at += length));
  }

  name(): string {
    return this.sized().toString();
  }

  /** Reads a count and that many elements. */
  list<T>(element: () => T): T[] {
    const elements: T[] = [];
    for (let left = this.integer(); left > 0; left--) elements.push(element());
    return elements;
  }
}

export const encodeInteger = (value: number): number[] =>
  value < 128 ? [value] : [(value & 127) | 128, ...encodeInteger(value >>> 7)];

export const encodeSized = (bytes: Uint8Array): Buffer =>
  Buffer.concat([Buffer.from(encodeInteger(bytes.length)), bytes]);

export const encodeName = (name: string): Buffer => encodeSized(Buffer.from(name));

export const encodeList = (elements: readonly Uint8Array[]): Buffer =>
  Buffer.concat([Buffer.from(encodeInteger(elements.length)), ...elements]);
