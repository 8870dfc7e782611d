/** Decompresses the records of a batch. The batch has its own checksum, so those of LZ4 frames are skipped. */
import zlib from 'node:zlib';
import { asHost } from '../../../programs/os/base/as-host.ts';
import { MalformedMessage, Reader } from './bytes.ts';
import { MAX_FRAME } from './frames.ts';

/** The Java client wraps snappy blocks in the framing of the xerial library. Most others send one raw block. */
const XERIAL = { magic: '\x82SNAPPY\0', headerBytes: 16 };
const LZ4 = { magic: 0x184d2204, contentChecksum: 4, contentSize: 8, blockChecksum: 16, stored: 2 ** 31 };

const malformed = (): Error => new MalformedMessage('the records cannot be decompressed');
const littleEndian = (reader: Reader, size: number): number => reader.bytes(size).readUIntLE(0, size);

/** The output of a decoder, which consists of literals and copies of earlier output. */
class Output {
  length = 0;
  private target = Buffer.alloc(0);

  literal(bytes: Buffer): void {
    const at = this.extend(bytes.length);
    this.target.set(bytes, at);
  }

  /** The source may overlap the copy. */
  copy(distance: number, count: number): void {
    if (distance === 0 || distance > this.length) throw malformed();
    for (let at = this.extend(count); at < this.length; at++) this.target[at] = this.target[at - distance] as number;
  }

  finish(): Buffer {
    return this.target.subarray(0, this.length);
  }

  private extend(count: number): number {
    if ((this.length += count) > MAX_FRAME) throw malformed();
    if (this.length > this.target.length) this.target = Buffer.concat([this.target], 2 * this.length);
    return this.length - count;
  }
}

function snappyBlock(reader: Reader, output: Output): void {
  const end = output.length + reader.unsignedVarint();
  while (reader.remaining > 0) {
    const tag = littleEndian(reader, 1);
    const kind = tag & 3;
    const size = tag >> 2;
    if (kind === 0) output.literal(reader.bytes(1 + (size < 60 ? size : littleEndian(reader, size - 59))));
    else if (kind === 1) output.copy((size >> 3) * 256 + littleEndian(reader, 1), 4 + (size & 7));
    else output.copy(littleEndian(reader, kind === 2 ? 2 : 4), 1 + size);
  }
  if (output.length !== end) throw malformed();
}

function snappy(body: Buffer): Buffer {
  const output = new Output();
  if (body.toString('latin1', 0, XERIAL.magic.length) === XERIAL.magic) {
    const reader = new Reader(body, XERIAL.headerBytes);
    while (reader.remaining > 0) snappyBlock(new Reader(reader.bytes(reader.int(4))), output);
  } else snappyBlock(new Reader(body), output);
  return output.finish();
}

function lz4Block(reader: Reader, output: Output): void {
  const lengthFrom = (nibble: number): number => {
    let length = nibble;
    for (let byte = nibble === 15 ? 255 : 0; byte === 255; length += byte) byte = littleEndian(reader, 1);
    return length;
  };
  while (reader.remaining > 0) {
    const token = littleEndian(reader, 1);
    output.literal(reader.bytes(lengthFrom(token >> 4)));
    if (reader.remaining > 0) output.copy(littleEndian(reader, 2), 4 + lengthFrom(token & 15));
  }
}

function lz4(body: Buffer): Buffer {
  const reader = new Reader(body);
  const output = new Output();
  if (littleEndian(reader, 4) !== LZ4.magic) throw malformed();
  const flags = littleEndian(reader, 1);
  reader.bytes(flags & LZ4.contentSize ? 10 : 2);
  for (let size = littleEndian(reader, 4); size > 0; size = littleEndian(reader, 4)) {
    if (size >= LZ4.stored) output.literal(reader.bytes(size - LZ4.stored));
    else lz4Block(new Reader(reader.bytes(size)), output);
    if (flags & LZ4.blockChecksum) reader.bytes(4);
  }
  if (flags & LZ4.contentChecksum) reader.bytes(4);
  return output.finish();
}

/**
 * Returns undefined for an unknown codec.
 * @throws MalformedMessage
 */
export function decompress(codec: string | undefined, body: Buffer): Buffer | undefined {
  if (codec === 'none') return body;
  if (codec === 'snappy') return snappy(body);
  if (codec === 'lz4') return lz4(body);
  const native = codec === 'gzip' ? zlib.gunzipSync : codec === 'zstd' ? zlib.zstdDecompressSync : undefined;
  try {
    return asHost(() => native?.(body, { maxOutputLength: MAX_FRAME }));
  } catch {
    throw malformed();
  }
}
