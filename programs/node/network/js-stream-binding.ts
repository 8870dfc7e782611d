/** Replaces `js_stream`, the handle that Node puts around any Duplex so that TLS and HTTP/2 can use it. */
import { uv } from '../../os/base/linux.ts';
import type { Thread } from '../runtime/thread.ts';
import { toLatin1 } from '../../os/network/segment.ts';
import { PENDING, StreamHandle, type Completion } from './stream-handle.ts';

/** A write, or the shutdown if there are no bytes. */
interface Operation {
  readonly bytes: string | undefined;
  readonly done: Completion;
}

class JsStreamHandle extends StreamHandle {
  // Node's library sets these.
  declare onreadstart: () => number;
  declare onreadstop: () => number;
  declare onshutdown: (request: Operation) => number;
  declare onwrite: (request: Operation, buffers: readonly Buffer[]) => number;
  /** Node accepts one operation at a time. The first one is in progress. */
  readonly #queue: Operation[] = [];

  readStart(): number {
    return this.onreadstart();
  }
  readStop(): number {
    return this.onreadstop();
  }
  protected doWrite(bytes: string, done: Completion): number {
    if (this.#queue.push({ bytes, done }) === 1) this.#startNext();
    return PENDING;
  }
  protected doShutdown(done: Completion): number {
    if (this.#queue.push({ bytes: undefined, done }) === 1) this.#startNext();
    return 0;
  }

  #startNext(): void {
    const next = this.#queue[0];
    if (next?.bytes !== undefined) this.onwrite(next, [Buffer.from(next.bytes, 'latin1')]);
    else if (next !== undefined) this.onshutdown(next);
  }

  // Calls from Node's library.

  finishWrite(_request: Operation, status: number): void {
    // After an error the stream may be closed, and Node would never complete the remaining operations.
    const finished = this.#queue.splice(0, status === 0 ? 1 : Infinity);
    this.#startNext();
    for (const { done } of finished) done(status);
  }
  finishShutdown(request: Operation, status: number): void {
    this.finishWrite(request, status);
  }
  readBuffer(bytes: Uint8Array): void {
    if (bytes.byteLength > 0) this.emitData(toLatin1(bytes));
  }
  emitEOF(): void {
    this.emitEnd(uv('EOF'));
  }
}

export const jsStreamBinding = (thread: Thread): object => ({
  JSStream: class JSStream extends JsStreamHandle {
    constructor() {
      super(thread, 'JSSTREAM');
    }
  },
});
