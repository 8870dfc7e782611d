/** Header compression (HPACK, RFC 7541). The encoder chooses the same representations as nghttp2. */
import { decodeHuffman, encodeHuffman, huffmanSize } from './huffman.ts';

/** A header field. Its name and value are Latin-1 strings. */
export interface Field {
  readonly name: string;
  readonly value: string;
  /** Whether the field must never enter a compression table. */
  readonly isSensitive?: boolean;
}

const STATIC: readonly Field[] = [
  ':authority|:method=GET|:method=POST|:path=/|:path=/index.html|:scheme=http|:scheme=https|:status=200|:status=204',
  ':status=206|:status=304|:status=400|:status=404|:status=500|accept-charset|accept-encoding=gzip, deflate',
  'accept-language|accept-ranges|accept|access-control-allow-origin|age|allow|authorization|cache-control',
  'content-disposition|content-encoding|content-language|content-length|content-location|content-range|content-type',
  'cookie|date|etag|expect|expires|from|host|if-match|if-modified-since|if-none-match|if-range|if-unmodified-since',
  'last-modified|link|location|max-forwards|proxy-authenticate|proxy-authorization|range|referer|refresh|retry-after',
  'server|set-cookie|strict-transport-security|transfer-encoding|user-agent|vary|via|www-authenticate',
]
  .flatMap((line) => line.split('|'))
  .map((entry) => {
    const [name = '', value = ''] = entry.split('=');
    return { name, value };
  });

/** The values of these fields rarely repeat, so the encoder keeps them out of its table. */
const VOLATILE = /^(:path|age|content-length|etag|if-modified-since|if-none-match|location|set-cookie)$/;
const DEFAULT_CAPACITY = 4096;
/** The longest encoded name or value that the decoder accepts. */
const MAX_STRING = 65_536;

/** The bit patterns that begin each representation. */
const INDEXED = 0x80;
const ADDED = 0x40;
const RESIZED = 0x20;
const NEVER_INDEXED = 0x10;
const HUFFMAN = 0x80;

/** Returns the size of a field as tables and limits count it. */
export const sizeOf = ({ name, value }: Field): number => name.length + value.length + 32;

/** The static table, followed by the dynamic table with its newest entry first. */
class Table {
  readonly entries: Field[] = [...STATIC];
  size = 0;
  capacity = DEFAULT_CAPACITY;

  add(field: Field): void {
    this.entries.splice(STATIC.length, 0, field);
    this.size += sizeOf(field);
    this.resize(this.capacity);
  }

  resize(capacity: number): void {
    this.capacity = capacity;
    while (this.size > capacity) this.size -= sizeOf(this.entries.pop() as Field);
  }
}

function writeInteger(bytes: number[], pattern: number, bits: number, value: number): void {
  const most = (1 << bits) - 1;
  bytes.push(pattern | Math.min(value, most));
  if (value < most) return;
  let rest = value - most;
  for (; rest >= 128; rest >>>= 7) bytes.push(128 | (rest & 127));
  bytes.push(rest);
}

function writeString(bytes: number[], text: string): void {
  const size = huffmanSize(text);
  writeInteger(bytes, size < text.length ? HUFFMAN : 0, 7, Math.min(size, text.length));
  if (size < text.length) encodeHuffman(text, bytes);
  else for (let i = 0; i < text.length; i++) bytes.push(text.charCodeAt(i));
}

export class Encoder {
  readonly table: Table = new Table();
  private readonly maxCapacity: number;
  /** The smallest capacity since the last block, if the peer has yet to learn of a change. */
  private smallest: number | undefined;

  constructor(maxCapacity: number) {
    this.maxCapacity = maxCapacity;
    if (maxCapacity < DEFAULT_CAPACITY) this.limit(maxCapacity);
  }

  /** Applies the peer's SETTINGS_HEADER_TABLE_SIZE. */
  limit(capacity: number): void {
    this.table.resize(Math.min(capacity, this.maxCapacity));
    this.smallest = Math.min(this.smallest ?? Infinity, this.table.capacity);
  }

  encode(fields: readonly Field[]): Buffer {
    const bytes: number[] = [];
    if (this.smallest !== undefined) {
      if (this.smallest < this.table.capacity) writeInteger(bytes, RESIZED, 5, this.smallest);
      writeInteger(bytes, RESIZED, 5, this.table.capacity);
      this.smallest = undefined;
    }
    for (const field of fields) this.write(bytes, field);
    return Buffer.from(bytes);
  }

  private write(bytes: number[], field: Field): void {
    const { name, value } = field;
    const { table } = this;
    const isSecret = field.isSensitive || name === 'authorization' || (name === 'cookie' && value.length < 20);
    let named = 0;
    for (let index = 1; index <= table.entries.length; index++) {
      const entry = table.entries[index - 1] as Field;
      if (entry.name !== name) continue;
      if (entry.value === value && !isSecret) return writeInteger(bytes, INDEXED, 7, index);
      named ||= index;
    }
    if (isSecret) writeInteger(bytes, NEVER_INDEXED, 4, named);
    else if (VOLATILE.test(name) || sizeOf(field) > (table.capacity * 3) / 4) writeInteger(bytes, 0, 4, named);
    else {
      writeInteger(bytes, ADDED, 6, named);
      table.add(field);
    }
    if (named === 0) writeString(bytes, name);
    writeString(bytes, value);
  }
}

/** Reads the primitives of one header block. After an error, the results are meaningless. */
class BlockReader {
  isMalformed = false;
  private readonly block: Buffer;
  private at = 0;

  constructor(block: Buffer) {
    this.block = block;
  }

  /** The next byte, or undefined at the end and after an error. */
  get next(): number | undefined {
    return this.isMalformed ? undefined : this.block[this.at];
  }

  integer(bits: number): number {
    const most = (1 << bits) - 1;
    let value = this.byte() & most;
    for (let weight = 1, isOpen = value === most; isOpen && !this.isMalformed; weight *= 128) {
      const byte = this.byte();
      value += (byte & 127) * weight;
      isOpen = byte >= 128;
      if (weight > 2 ** 28) this.isMalformed = true;
    }
    return value;
  }

  string(): string {
    const isHuffman = (this.next ?? 0) >= HUFFMAN;
    const size = this.integer(7);
    const bytes = this.block.subarray(this.at, (this.at += size));
    const text = isHuffman ? decodeHuffman(bytes) : bytes.toString('latin1');
    if (text === undefined || size > MAX_STRING || bytes.length < size) this.isMalformed = true;
    return text ?? '';
  }

  private byte(): number {
    if (this.at >= this.block.length) this.isMalformed = true;
    return this.block[this.at++] ?? 0;
  }
}

export class Decoder {
  readonly table: Table = new Table();
  private maxCapacity = DEFAULT_CAPACITY;

  /** Applies this side's SETTINGS_HEADER_TABLE_SIZE. */
  limit(capacity: number): void {
    this.maxCapacity = capacity;
    this.table.resize(Math.min(capacity, this.table.capacity));
  }

  /** Returns the fields of a header block, or undefined if it is malformed. */
  decode(block: Buffer): Field[] | undefined {
    const { table } = this;
    const reader = new BlockReader(block);
    const fields: Field[] = [];
    for (let first = reader.next; first !== undefined; first = reader.next) {
      if (first >= RESIZED && first < ADDED) {
        const capacity = reader.integer(5);
        if (capacity > this.maxCapacity || fields.length > 0) return undefined;
        table.resize(capacity);
        continue;
      }
      const index = reader.integer(first >= INDEXED ? 7 : first >= ADDED ? 6 : 4);
      const entry = table.entries[index - 1];
      if (entry === undefined && (index > 0 || first >= INDEXED)) return undefined;
      const isSensitive = first >= NEVER_INDEXED && first < RESIZED;
      const field =
        first >= INDEXED
          ? (entry as Field)
          : { name: entry?.name ?? reader.string(), value: reader.string(), isSensitive };
      if (first >= ADDED && first < INDEXED) table.add(field);
      fields.push(field);
    }
    return reader.isMalformed ? undefined : fields;
  }
}
