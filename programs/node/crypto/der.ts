/** Reads and writes the small part of ASN.1 DER that keys and signatures use. It reads only OpenSSL's own output. */
import { bytesOf, integerOf } from './integers.ts';

export const TAG = { integer: 0x02, bitString: 0x03, octetString: 0x04, sequence: 0x30 } as const;

/** Both buffers are views of the input. */
export interface Element {
  readonly tag: number;
  readonly body: Buffer;
  /** The element with its tag and length. */
  readonly encoded: Buffer;
}

/** Reads the element at the start of `bytes`. */
export function decode(bytes: Buffer): Element {
  const first = bytes.readUInt8(1);
  const start = first < 0x80 ? 2 : 2 + (first & 0x7f);
  const end = start + (first < 0x80 ? first : bytes.readUIntBE(2, start - 2));
  return { tag: bytes.readUInt8(0), body: bytes.subarray(start, end), encoded: bytes.subarray(0, end) };
}

/** Returns a nested element. Each number of the path is a position among the children of a sequence. */
export function child(parent: Element, ...path: readonly number[]): Element {
  return path.reduce(({ body }, position) => {
    let rest = body;
    for (let i = 0; i < position; i++) rest = rest.subarray(decode(rest).encoded.length);
    return decode(rest);
  }, parent);
}

export const integerAt = (parent: Element, ...path: readonly number[]): bigint =>
  integerOf(child(parent, ...path).body);

export function encode(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const body = Buffer.concat(parts);
  const length = bytesOf(BigInt(body.length));
  const head = body.length < 0x80 ? [tag] : [tag, 0x80 | length.length];
  return Buffer.concat([Uint8Array.from(head), length, body]);
}

export const sequence = (...parts: readonly Uint8Array[]): Buffer => encode(TAG.sequence, ...parts);

/** Encodes an integer that is not negative. */
export function integer(value: bigint): Buffer {
  const bytes = bytesOf(value);
  return encode(TAG.integer, new Uint8Array(bytes.readUInt8(0) >> 7), bytes);
}
