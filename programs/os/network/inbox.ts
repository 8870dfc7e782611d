/** The bytes that a TCP connection has received in order, and the time from which its program can read them. */
import type { EventLoop } from '../base/event-loop.ts';
import { ByteQueue } from './byte-queue.ts';

/** The longest wait for the rest of a write that a fault has split. */
const SPLIT_DELAY = 2_000;
/** After a late read, a connection is punctual for this many times as long, so it keeps most of its throughput. */
const PUNCTUAL_FACTOR = 3;

/** The connection that an inbox belongs to. */
interface Reader {
  readonly onReady: (() => void) | undefined;
}

export class Inbox extends ByteQueue {
  /** The number of bytes at the end that the program cannot read yet. */
  withheld = 0;
  private isLate = false;
  private punctualUntil = 0;
  private readonly loop: EventLoop;
  private readonly reader: Reader;

  constructor(loop: EventLoop, reader: Reader) {
    super();
    this.loop = loop;
    this.reader = reader;
  }

  /** Adds data, of which only the first `readable` bytes can be read at once. */
  receive(data: string, readable: number): void {
    this.push(data);
    const rest = data.length - readable;
    if (this.isLate) this.withheld += data.length;
    else {
      if (rest > 0 && this.withheld === 0) this.loop.after(SPLIT_DELAY, () => this.isLate || this.release());
      this.withheld = rest;
    }
  }

  /** Withholds the data that arrives from now on for `delay` microseconds, unless the last delay was recent. */
  postpone(delay: number): void {
    const { now } = this.loop;
    if (now < this.punctualUntil) return;
    this.punctualUntil = now + (1 + PUNCTUAL_FACTOR) * delay;
    this.isLate = true;
    this.loop.after(delay, () => this.release());
  }

  private release(): void {
    this.withheld = 0;
    this.isLate = false;
    this.reader.onReady?.();
  }
}
