/**
 * Translates between real TLS records and their stand-ins on the simulated network.
 *
 * A stand-in has the header of its record, an identifier and padding. Its length cannot be the real one, because
 * signatures and tickets vary in size, so it is derived from the amount of cleartext. A ClientHello keeps everything
 * that is not random, so that a proxy can route by server name. Bytes that are not a stand-in pass through unchanged.
 */
import { clientHelloIn, EXTENSION, uint16At, type ClientHello } from './client-hello.ts';
import type { Endpoint, StandIns } from './stand-ins.ts';
import { HEADER, ID_END, ID_START, OVERHEAD, TYPE } from '../../os/tls/record-layout.ts';

/** The size of the stand-in of a session ticket. */
export const TICKET_SIZE = 192;

const MAX_CLEARTEXT = 16_384;
const MAX_BODY = MAX_CLEARTEXT + 2_048;
/** With this size per record, a handshake is about as long as a real one. */
const HANDSHAKE_BODY = 256;
const PADDING = '.';

const uint16 = (value: number): string => String.fromCharCode(value >> 8, value & 0xff);
const withLength = (text: string): string => uint16(text.length) + text;

export class RecordWriter {
  /** Whether the first handshake is complete. */
  isEstablished = false;
  /** The number of bytes of cleartext that no stand-in has accounted for yet. */
  cleartext = 0;
  readonly #standIns: StandIns;
  readonly #sender: Endpoint;
  #isFirst = true;
  #partial: Buffer | undefined;
  #output = '';

  constructor(standIns: StandIns, sender: Endpoint) {
    this.#standIns = standIns;
    this.#sender = sender;
  }

  /** Returns the stand-ins. If the ciphertext ends within a record, they are held back until the rest has come. */
  write(ciphertext: Buffer): string {
    let rest = this.#partial === undefined ? ciphertext : Buffer.concat([this.#partial, ciphertext]);
    while (rest.length >= HEADER && rest.length >= HEADER + rest.readUInt16BE(3)) {
      const end = HEADER + rest.readUInt16BE(3);
      this.#output += this.#replace(rest.subarray(0, end));
      rest = rest.subarray(end);
    }
    this.#partial = rest.length > 0 ? rest : undefined;
    const ready = rest.length > 0 ? '' : this.#output;
    this.#output = this.#output.slice(ready.length);
    return ready;
  }

  #replace(real: Buffer): string {
    // An unencrypted alert or ChangeCipherSpec has nothing random in it.
    if (real.length <= HEADER + 2) return real.toString('latin1');
    const id = String(this.#standIns.nextId()).padStart(ID_END - ID_START, '0');
    const hello = this.#isFirst ? clientHelloIn(real) : undefined;
    this.#isFirst = false;
    const body = hello
      ? maskHello(hello, id)
      : (PADDING.repeat(ID_START - HEADER) + id).padEnd(this.#bodySize(real), PADDING);
    const standIn = real.toString('latin1', 0, 3) + withLength(body);
    this.#standIns.records.set(id, { real, standIn, sender: this.#sender });
    return standIn;
  }

  #bodySize(real: Buffer): number {
    if (!this.isEstablished || real[0] === TYPE.handshake) return HANDSHAKE_BODY;
    const size = real[0] === TYPE.data ? Math.min(this.cleartext, MAX_CLEARTEXT) : 0;
    this.cleartext -= size;
    return OVERHEAD + size;
  }
}

/** Returns the message with its random parts replaced. */
function maskHello({ version, sessionId, algorithms, extensions }: ClientHello, id: string): string {
  let list = '';
  for (const [type, real] of extensions) {
    const isTicket = real !== '' && (type === EXTENSION.ticket || type === EXTENSION.preSharedKey);
    const value = type === EXTENSION.keyShare ? real.slice(0, 6).padEnd(real.length, PADDING) : real;
    if (type !== EXTENSION.padding) list += uint16(type) + withLength(isTicket ? PADDING.repeat(TICKET_SIZE) : value);
  }
  const session = String.fromCharCode(sessionId.length) + PADDING.repeat(sessionId.length);
  return `\x01\x00${withLength(version + id.padEnd(32, PADDING) + session + algorithms + withLength(list))}`;
}

export class RecordReader {
  /** The sender of the last stand-in. */
  peer: Endpoint | undefined;
  readonly #standIns: StandIns;
  #input = '';

  constructor(standIns: StandIns) {
    this.#standIns = standIns;
  }

  push(bytes: string): void {
    this.#input += bytes;
  }

  /** Returns the next real record, or bytes that are not TLS, or undefined if more input is needed. */
  next(): Buffer | undefined {
    const input = this.#input;
    if (input.length < HEADER) return undefined;
    const type = input.charCodeAt(0);
    const size = uint16At(input, 3);
    const isRecord = type >= TYPE.first && type <= TYPE.data && input[1] === '\x03' && size <= MAX_BODY;
    const end = isRecord ? HEADER + size : input.length;
    if (input.length < end) return undefined;
    const bytes = input.slice(0, end);
    const id = input.slice(ID_START, ID_END);
    this.#input = input.slice(end);
    const record = this.#standIns.records.get(id);
    // OpenSSL rejects a stand-in that has been changed or replayed, as it would reject the real record.
    if (record?.standIn !== bytes) return Buffer.from(bytes, 'latin1');
    this.#standIns.records.delete(id);
    this.peer = record.sender;
    return record.real;
  }
}
