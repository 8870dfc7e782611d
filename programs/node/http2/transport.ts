/** Moves bytes between a session and its socket, at the same points of the event loop as Node's native session. */
import { PENDING, type Completion, type StreamHandle } from '../network/stream-handle.ts';
import type { Thread } from '../runtime/thread.ts';
import { makeCallback } from './callbacks.ts';
import { CODE } from '../../os/protocols/http2/frames.ts';
import { Receiver } from '../../os/protocols/http2/receiver.ts';
import { Sender } from '../../os/protocols/http2/sender.ts';
import type { Session } from '../../os/protocols/http2/session.ts';
import { asHost } from '../../os/base/as-host.ts';

export class Transport {
  readonly receiver: Receiver;
  readonly sender: Sender;
  bytesRead = 0;
  bytesWritten = 0;
  /** The number of writes to the socket. Node postpones a timeout while it changes. */
  writes = 0;
  /** The completions of the stream writes whose bytes are in the current write to the socket. */
  readonly completions: Completion[] = [];
  private readonly thread: Thread;
  private readonly session: Session;
  private readonly onProgress: () => void;
  private socket: StreamHandle | undefined;
  /** The reads that have not been handled yet: bytes, or the status that ends the input. */
  private readonly input: (string | number)[] = [];
  /** The error codes of the resets that wait for the current write, by stream. */
  private readonly resets = new Map<number, number>();
  private state: 'idle' | 'serialising' | 'writing' = 'idle';
  private isScheduled = false;
  private isReceiving = false;
  private isPaused = false;
  private isClosed = false;
  /** Set when closing begins, and called when the last write has finished. */
  private onClosed: (() => void) | undefined;

  /** `onProgress` is called when frames have been sent. */
  constructor(thread: Thread, session: Session, onProgress: () => void) {
    this.thread = thread;
    this.session = session;
    this.onProgress = onProgress;
    this.receiver = new Receiver(session);
    this.sender = new Sender(session);
  }

  // Reading.

  attach(socket: StreamHandle): void {
    this.socket = socket;
    const read = (item: string | number): void => {
      if (this.input.push(item) === 1) this.thread.loop.soon(() => this.handleInput(socket));
    };
    socket.consumeWith({ data: read, end: read });
  }

  /** Node's library relies on ticks running between frames, so this leaves the turn and each callback gets its own. */
  private handleInput(socket: StreamHandle): void {
    asHost(() => {
      for (const item of this.input.splice(0))
        if (typeof item === 'string') this.receive(Buffer.from(item, 'latin1'));
        else {
          socket.consumeWith(undefined);
          socket['emitEnd'](item);
        }
    });
  }

  receive(bytes: Buffer): void {
    this.bytesRead += bytes.length;
    this.isReceiving = true;
    this.receiver.receive(bytes);
    this.flush();
    this.isReceiving = false;
    this.schedule();
  }

  /** Stops reading while a write is blocked, and when the session expects nothing more. */
  private regulateReading(): void {
    const isPaused = this.onClosed === undefined && (this.state === 'writing' || !this.session.wantsRead);
    if (isPaused === this.isPaused) return;
    this.isPaused = isPaused;
    if (isPaused) this.socket?.readStop();
    else this.socket?.readStart();
  }

  // Writing.

  /** Sends the queued frames after the current callback, so that the frames of several calls share one write. */
  schedule(): void {
    if (this.isScheduled || this.isReceiving || !this.session.wantsWrite) return;
    this.isScheduled = true;
    this.thread.loop.soon(() => {
      this.isScheduled = false;
      this.flush();
    });
  }

  /** Sends the queued frames now. Returns false if a write is in progress. */
  private flush(): boolean {
    if (this.isClosed) return true;
    if (this.state !== 'idle') return false;
    this.state = 'serialising';
    const bytes = Buffer.concat(this.sender.take()).toString('latin1');
    let status: number | undefined;
    if (bytes !== '') {
      this.writes++;
      this.bytesWritten += bytes.length;
      makeCallback(this.thread, undefined, () => {
        status = this.socket?.trySend(bytes, () => this.finishWrite());
        if (status === PENDING) this.state = 'writing';
      });
    }
    if (status === PENDING) this.regulateReading();
    else this.finishWrite();
    return true;
  }

  /** As in Node, streams do not learn of a failed write: the socket reports the error when it reads. */
  private finishWrite(): void {
    this.state = 'idle';
    for (const done of this.completions.splice(0)) makeCallback(this.thread, undefined, () => done(0));
    if (this.resets.size > 0) {
      const resets = [...this.resets];
      this.resets.clear();
      this.flush();
      for (const [id, code] of resets) this.session.reset(id, code);
    }
    if (this.isClosed) return this.finishClose();
    this.regulateReading();
    this.schedule();
    this.onProgress();
  }

  /** Resets a stream after the data that can be sent now, which RST_STREAM would otherwise overtake. */
  reset(id: number, code: number): void {
    if ((this.isReceiving && code === CODE.cancel) || !this.flush()) this.resets.set(id, code);
    else this.session.reset(id, code);
    this.schedule();
  }

  /** Queues the reset of a destroyed stream, because it has no more data to wait for. */
  expedite(id: number): void {
    const code = this.resets.get(id);
    this.resets.delete(id);
    if (code !== undefined) this.session.reset(id, code);
    this.schedule();
  }

  // Closing.

  get isClosing(): boolean {
    return this.onClosed !== undefined;
  }

  /** Sends a final GOAWAY if the socket is open, and calls `done` when no write is in progress. */
  close(code: number, isSocketClosed: boolean, done: () => void): void {
    this.onClosed = done;
    this.session.ignoresInput = true;
    if (isSocketClosed) {
      this.socket?.consumeWith(undefined);
      this.socket = undefined;
    } else {
      this.session.terminate(code);
      this.flush();
    }
    this.isClosed = true;
    if (this.state === 'idle' || isSocketClosed) this.finishClose();
  }

  private finishClose(): void {
    const done = this.onClosed;
    this.onClosed = () => undefined;
    // Reading continues, to notice when the peer closes the connection.
    this.regulateReading();
    done?.();
  }
}
