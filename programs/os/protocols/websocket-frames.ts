/** Joins the frames of one direction of a WebSocket connection into messages (RFC 6455), and inflates them (RFC 7692). */
import { constants, inflateRawSync } from 'node:zlib';
import { integerAt, Unread } from './decoder.ts';

export interface WebSocketMessage {
  readonly type: 'text' | 'binary' | 'close' | 'ping' | 'pong';
  /** Undefined if the message is compressed and cannot be inflated. */
  readonly payload: Buffer | undefined;
}

const TYPES: Readonly<Record<number, WebSocketMessage['type']>> = {
  1: 'text',
  2: 'binary',
  8: 'close',
  9: 'ping',
  10: 'pong',
};
const FLAG = { final: 0x80, compressed: 0x40, control: 0x08, masked: 0x80 };
const MASK_SIZE = 4;
const MAX_CONTROL_SIZE = 125;
/** The sender removes these bytes from the end of each compressed message. */
const DEFLATE_END = Buffer.from([0, 0, 0xff, 0xff]);
const DEFLATE_WINDOW = 32_768;
const MAX_INFLATED = 16 * 1024 * 1024;

interface Header {
  readonly flags: number;
  readonly length: number;
  readonly mask: string;
}

function unmasked(bytes: string, mask: string): Buffer {
  const payload = Buffer.from(bytes, 'latin1');
  if (mask !== '')
    for (let i = 0; i < payload.length; i++) payload[i] = bytes.charCodeAt(i) ^ mask.charCodeAt(i % MASK_SIZE);
  return payload;
}

export class FrameReader {
  private readonly unread = new Unread();
  private header: Header | undefined;
  /** The message whose final frame has not arrived. Control frames can come between its frames. */
  private partial: (Pick<WebSocketMessage, 'type'> & { isCompressed: boolean; parts: Buffer[] }) | undefined;
  /** The latest inflated bytes, to which the next message can refer. */
  private window: Buffer = Buffer.alloc(0);

  /** Returns the messages that the bytes complete. It throws if a frame is malformed. */
  *read(bytes: string): Generator<WebSocketMessage> {
    this.unread.text += bytes;
    for (;;) {
      const header = (this.header ??= this.readHeader());
      const payload = header && this.unread.take(header.length);
      if (header === undefined || payload === undefined) return;
      this.header = undefined;
      const message = this.addFrame(header.flags, unmasked(payload, header.mask));
      if (message !== undefined) yield message;
    }
  }

  private readHeader(): Header | undefined {
    const { text } = this.unread;
    if (text.length < 2) return undefined;
    const flags = text.charCodeAt(0);
    const short = text.charCodeAt(1) & ~FLAG.masked;
    const opcode = flags & 0x0f;
    const isValid =
      flags & FLAG.control
        ? opcode in TYPES && (flags & FLAG.final) !== 0 && short <= MAX_CONTROL_SIZE
        : this.partial === undefined
          ? opcode in TYPES
          : opcode === 0;
    if (!isValid) throw new Error('invalid WebSocket frame');
    const lengthSize = short === 127 ? 8 : short === 126 ? 2 : 0;
    const header = this.unread.take(2 + lengthSize + (text.charCodeAt(1) & FLAG.masked ? MASK_SIZE : 0));
    if (header === undefined) return undefined;
    return {
      flags,
      length: lengthSize === 0 ? short : integerAt(header, 2, lengthSize),
      mask: header.slice(2 + lengthSize),
    };
  }

  private addFrame(flags: number, payload: Buffer): WebSocketMessage | undefined {
    const type = TYPES[flags & 0x0f] as WebSocketMessage['type'];
    if (flags & FLAG.control) return { type, payload };
    const message = (this.partial ??= { type, isCompressed: (flags & FLAG.compressed) !== 0, parts: [] });
    message.parts.push(payload);
    if ((flags & FLAG.final) === 0) return undefined;
    this.partial = undefined;
    return {
      type: message.type,
      payload: message.isCompressed ? this.inflate(message.parts) : Buffer.concat(message.parts),
    };
  }

  /** A sender without context takeover never refers to the window, so the negotiated parameters do not matter. */
  private inflate(parts: readonly Buffer[]): Buffer | undefined {
    const { window } = this;
    try {
      const payload = inflateRawSync(Buffer.concat([...parts, DEFLATE_END]), {
        finishFlush: constants.Z_SYNC_FLUSH,
        maxOutputLength: MAX_INFLATED,
        ...(window.length > 0 && { dictionary: window }),
      });
      this.window = Buffer.concat([window, payload.subarray(-DEFLATE_WINDOW)]).subarray(-DEFLATE_WINDOW);
      return payload;
    } catch {
      // A later message that refers to this one must fail too, instead of copying older bytes.
      this.window = Buffer.alloc(0);
      return undefined;
    }
  }
}
