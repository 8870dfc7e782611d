/** Encodes and decodes the messages of PostgreSQL's protocol, version 3. */
import { Buffer } from 'node:buffer';
import type { Awaited } from './engine.ts';

/** The fields of an ErrorResponse or a NoticeResponse by their codes: `S` severity, `C` SQLSTATE, `M` message. */
export type Fields = Readonly<Record<string, string>>;

export class ProtocolError extends Error {}

/** PostgreSQL's own limit. */
const MAX_MESSAGE_BYTES = 0x3fff_fffe;

export const asBuffer = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);

export const typeOf = (one: Uint8Array): string => String.fromCharCode(one[0] ?? 0);

export const int16 = (value: number): Buffer => Buffer.from([value >> 8, value]);

export const int32 = (value: number): Buffer => Buffer.from([value >> 24, value >> 16, value >> 8, value]);

/** Strings get a terminating NUL. The type of a StartupMessage is the empty string. */
export function message(type: string, ...parts: readonly (string | Uint8Array)[]): Buffer {
  const body = parts.map((part) => (typeof part === 'string' ? Buffer.from(`${part}\0`) : part));
  const length = body.reduce((sum, part) => sum + part.length, 4);
  return Buffer.concat([Buffer.from(type), int32(length), ...body]);
}

export const errorMessage = (fields: Fields, type = 'E'): Buffer =>
  message(type, ...Object.entries(fields).map(([code, text]) => code + text), '');

export const fatalMessage = (code: string, text: string): Buffer =>
  errorMessage({ S: 'FATAL', V: 'FATAL', C: code, M: text });

export function fieldsOf(one: Buffer): Fields {
  const texts = one.toString('utf8', 5).split('\0');
  return Object.fromEntries(texts.filter((text) => text !== '').map((text) => [text.charAt(0), text.slice(1)]));
}

/** Returns the first ErrorResponse among messages. */
export function errorIn(messages: readonly Buffer[]): Fields | undefined {
  const error = messages.find((one) => typeOf(one) === 'E');
  return error && fieldsOf(error);
}

/** Reads the body of a message from left to right. Each method throws a ProtocolError past the end. */
export class Cursor {
  readonly #bytes: Buffer;
  #at: number;

  constructor(bytes: Buffer, at = 5) {
    this.#bytes = bytes;
    this.#at = at;
  }

  bytes(count = this.#bytes.length - this.#at): Buffer {
    if (count < 0 || this.#at + count > this.#bytes.length) throw new ProtocolError('invalid message format');
    return this.#bytes.subarray(this.#at, (this.#at += count));
  }

  uint16(): number {
    return this.bytes(2).readUInt16BE();
  }

  int32(): number {
    return this.bytes(4).readInt32BE();
  }

  string(): string {
    const end = this.#bytes.indexOf(0, this.#at);
    if (end < 0) throw new ProtocolError('invalid string in message');
    const bytes = this.bytes(end + 1 - this.#at);
    return bytes.toString('utf8', 0, bytes.length - 1);
  }

  /** Reads a count, and then that many items. */
  list<T>(item: () => T): T[] {
    return Array.from({ length: this.uint16() }, item);
  }

  /** Reads the values of a DataRow or a Bind. */
  values(): (Buffer | null)[] {
    return this.list(() => {
      const length = this.int32();
      return length === -1 ? null : this.bytes(length);
    });
  }
}

/** Splits a byte stream into messages, in linear time. */
export class MessageReader {
  #joined: Buffer = Buffer.alloc(0);
  #chunks: Uint8Array[] = [];
  #length = 0;

  /** The number of bytes that `next` has not returned. */
  get length(): number {
    return this.#length;
  }

  push(chunk: Uint8Array): void {
    this.#chunks.push(chunk);
    this.#length += chunk.length;
  }

  /**
   * Returns the next complete message. `typeBytes` is 0 for the messages of the start-up phase.
   * @throws ProtocolError if its length is invalid or exceeds `limit`.
   */
  next(typeBytes = 1, limit = MAX_MESSAGE_BYTES): Buffer | undefined {
    if (!this.#has(typeBytes + 4)) return undefined;
    const length = this.#joined.readInt32BE(typeBytes);
    if (length < 4 || length > limit) throw new ProtocolError('invalid message length');
    if (!this.#has(typeBytes + length)) return undefined;
    const one = this.#joined.subarray(0, typeBytes + length);
    this.#joined = this.#joined.subarray(one.length);
    this.#length -= one.length;
    return one;
  }

  #has(count: number): boolean {
    if (this.#length < count) return false;
    if (this.#joined.length < count) this.#joined = Buffer.concat([this.#joined, ...this.#chunks.splice(0)]);
    return true;
  }
}

/** Splits bytes that consist of complete messages. */
export function messagesOf(bytes: Uint8Array): Buffer[] {
  const all = asBuffer(bytes);
  const found: Buffer[] = [];
  for (let at = 0; at < all.length;) found.push(all.subarray(at, (at += 1 + all.readInt32BE(at + 1))));
  return found;
}

/** Recognises the last message that a backend sends before it needs more input. */
export class Completion {
  #awaited: Awaited;

  constructor(awaited: Awaited) {
    this.#awaited = awaited;
  }

  /** Takes the type of each message in turn. */
  endsWith(type: string): boolean {
    if (type === 'G') return true;
    if (this.#awaited === 'ready') return type === 'Z';
    // After an error, the backend ignores all messages until Sync.
    return type === 'E' || ('123TnCIs'.includes(type) && --this.#awaited === 0);
  }
}

export const SYNC: Buffer = message('S');
export const FLUSH: Buffer = message('H');

/** Returns the messages that run one statement with text parameters, and leave the unnamed statement and portal alone. */
export function statementMessages(sql: string, values: readonly (string | null)[] = []): Buffer {
  const name = 'orrery';
  const close = [message('C', `P${name}`), message('C', `S${name}`)];
  const encoded = values.flatMap((value) =>
    value === null ? [int32(-1)] : [int32(Buffer.byteLength(value)), Buffer.from(value)],
  );
  return Buffer.concat([
    // An error may have left them open.
    ...close,
    message('P', name, sql, int16(0)),
    message('B', name, name, int16(0), int16(values.length), Buffer.concat(encoded), int16(0)),
    message('D', `P${name}`),
    message('E', name, int32(0)),
    ...close,
  ]);
}

/** The number of messages that complete those of `statementMessages`. */
export const STATEMENT_REPLIES = 8;

/** Changes each value of a DataRow, as a string with one character for each byte. */
export function mapRow(row: Buffer, change: (value: string) => string): Buffer {
  const values = new Cursor(row).values().map((value) => {
    const bytes = value && Buffer.from(change(value.toString('latin1')), 'latin1');
    return bytes ? Buffer.concat([int32(bytes.length), bytes]) : int32(-1);
  });
  return message('D', int16(values.length), ...values);
}

/** Returns the values of all DataRow messages as text. */
export const textRows = (messages: readonly Buffer[]): (string | null)[][] =>
  messages
    .filter((one) => typeOf(one) === 'D')
    .map((one) => new Cursor(one).values().map((value) => value?.toString() ?? null));
