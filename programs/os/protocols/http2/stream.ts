/** The protocol state of one stream, and the flow control of incoming data. */
import { DEFAULT_WEIGHT } from './frames.ts';
import { Message } from './message.ts';

/** The window that this side grants to its peer, for a stream or for the whole session. */
export class ReceiveWindow {
  size: number;
  /** The bytes that have arrived and that no WINDOW_UPDATE has returned yet. It is negative after the window has shrunk. */
  received = 0;
  /** Whether a WINDOW_UPDATE is waiting to be sent. */
  isUpdating = false;
  private consumed = 0;
  /** The part of the window that the peer still has, although the window has shrunk. */
  private reduction = 0;

  constructor(size: number) {
    this.size = size;
  }

  /** Counts bytes that have arrived. Returns false if they exceed the window. */
  receive(count: number): boolean {
    if (this.received + count > this.size) return false;
    this.received += count;
    return true;
  }

  /** Counts bytes that the program has read. Returns the increment to send, which is 0 until half the window is free. */
  consume(count: number): number {
    this.consumed += count;
    const increment = Math.min(this.consumed, this.received);
    if (this.isUpdating || increment <= 0 || increment < Math.floor(this.size / 2)) return 0;
    this.received -= increment;
    this.consumed -= increment;
    return increment;
  }

  /** Changes the size. Returns the increment to send. */
  resize(size: number): number {
    const change = size - this.size;
    const withheld = Math.min(change, this.reduction);
    this.size = size;
    this.reduction -= withheld;
    this.received += withheld;
    return change - withheld;
  }
}

/** The payload of one DATA frame. */
export interface BodyPart {
  readonly chunks: readonly Uint8Array[];
  readonly size: number;
  /** What follows the part: more data, trailers, or nothing. */
  readonly next: 'data' | 'trailers' | 'end';
}

/** Provides at most `limit` bytes of an outgoing body, or undefined if it has none yet. */
export type Body = (limit: number) => BodyPart | undefined;

export class Stream {
  readonly id: number;
  /** A stream is `opening` until its response begins, and `closing` while its RST_STREAM waits to be sent. */
  state: 'reserved' | 'opening' | 'open' | 'closing';
  /** Whether the stream is promised and does not count as concurrent yet. */
  isPromised: boolean;
  hasSentEnd = false;
  hasReceivedEnd = false;
  weight: number = DEFAULT_WEIGHT;
  sendWindow: number;
  body: Body | undefined;
  readonly window: ReceiveWindow;
  readonly message: Message = new Message();

  constructor(id: number, isPromised: boolean, sendWindow: number, receiveWindow: number) {
    this.id = id;
    this.state = isPromised ? 'reserved' : 'opening';
    this.isPromised = isPromised;
    this.sendWindow = sendWindow;
    this.window = new ReceiveWindow(receiveWindow);
  }
}
