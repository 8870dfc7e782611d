/**
 * The base class of stream handles, like Node's native `StreamBase`. Bytes are latin1 strings, one character per byte.
 *
 * A subclass implements `doWrite`, `doShutdown`, `readStart` and `readStop`, and reports what it reads with `emitData`
 * and `emitEnd`. A layer above another handle, such as TLS, takes over that handle's reads with `consumeWith`, starts
 * them with `readStart`, and writes with `send` and `sendEnd`.
 */
import { bindingOf } from '../realm/internals.ts';
import { Handle, Request } from './handle.ts';
import type { Input, Tap, Valve } from '../../os/network/network.ts';
import { encoded, fromLatin1, toLatin1 } from '../../os/network/segment.ts';

/** The result of `doWrite` if the write completes later. */
export const PENDING = 1;

/** Receives 0 or a libuv error number. It is called inside a turn of the handle's thread. */
export type Completion = (status: number) => void;

/** Receives a handle's reads instead of Node's library, inside a turn of the handle's thread. */
export interface StreamConsumer {
  data(bytes: string): void;
  /** `status` is `uv('EOF')` or another libuv error number. Without this method, Node's library receives it. */
  end?(status: number): void;
}

interface StreamWrap {
  readonly kReadBytesOrError: number;
  readonly kArrayBufferOffset: number;
  readonly kBytesWritten: number;
  /** The slot that says whether the last write is asynchronous. Newer releases store its error number there instead. */
  readonly kLastWriteWasAsync?: number;
  readonly kLastWriteErr?: number;
  readonly streamBaseState: Int32Array;
}

class WriteWrap extends Request {
  /** Newer releases of Node take any other value to mean that the write has already completed. */
  readonly writeStatus = null;
}
class ShutdownWrap extends Request {}

/** Replaces `stream_wrap`. Each thread has its own array for the results that Node reads after a call. */
export function streamBinding(): object {
  const given = bindingOf<StreamWrap>('stream_wrap');
  return { ...given, streamBaseState: new Int32Array(given.streamBaseState.length), WriteWrap, ShutdownWrap };
}

const ignore = (): void => undefined;

export abstract class StreamHandle extends Handle {
  bytesRead = 0;
  bytesWritten = 0;
  declare onread?: (buffer?: ArrayBufferLike) => Uint8Array | undefined;
  readonly #wrap = this.thread.binding('stream_wrap') as StreamWrap;
  #consumer: StreamConsumer | undefined;
  #userBuffer: Uint8Array | undefined;
  #tap: Tap | undefined;
  /** The layer that has the cleartext, if this handle carries ciphertext. */
  #above: StreamHandle | undefined;

  /** TLS and HTTP/2 use a handle directly only if this is true. */
  get isStreamBase(): boolean {
    return true;
  }

  /** The number of bytes in pending writes. Node postpones a socket's timeout while it changes. */
  get writeQueueSize(): number {
    return 0;
  }

  abstract readStart(): number;
  abstract readStop(): number;

  /** Returns 0 if the write is complete, a libuv error number, or `PENDING` if `done` will be called later. */
  protected abstract doWrite(bytes: string, done: Completion): number;

  /** Closes the sending side after the pending writes. Returns a libuv error number, or 0 if `done` will be called later. */
  protected abstract doShutdown(done: Completion): number;

  // Calls from a layer above.

  /** Sends all further reads to `consumer`. Undefined gives them back to Node's library. */
  consumeWith(consumer: StreamConsumer | undefined): void {
    this.#consumer = consumer;
  }

  /** Gives the reads back to Node's library, unless another layer has taken them over from `consumer`. */
  unconsume(consumer: StreamConsumer): void {
    if (this.#consumer === consumer) this.#consumer = undefined;
  }

  /**
   * Writes bytes. Writes can overlap and keep their order. `done` is called once, never before this call returns, when
   * the handle has accepted the bytes or has failed.
   */
  send(bytes: string, done?: Completion): void {
    const status = this.trySend(bytes, done ?? ignore);
    if (status !== PENDING && done !== undefined) this.thread.loop.soon(() => done(status));
  }

  /** Like `send`, but with the result of `doWrite`: `done` is called only after `PENDING`. */
  trySend(bytes: string, done: Completion): number {
    this.thread.assertRunning();
    this.bytesWritten += bytes.length;
    const isWithheld = this.#tap?.valve?.passes(bytes, () => this.doWrite(bytes, ignore)) === false;
    const status = isWithheld ? 0 : this.doWrite(bytes, done);
    if (this.#tap !== undefined && status >= 0) this.tapWrite(this.#tap, bytes);
    return status;
  }

  /** Makes the next write count as part of the last one, so that Nagle's algorithm does not hold it back. */
  joinWrites(): void {}

  /** Closes the sending side. `done` is called as for `send`. */
  sendEnd(done: Completion = ignore): void {
    const status = this.doShutdown(done);
    if (status !== 0) this.thread.loop.soon(() => done(status));
  }

  // Calls from a subclass.

  protected setTap(tap: Tap | undefined): void {
    if (this.#above === undefined) this.#tap = tap;
    else this.#above.setTap(tap);
  }

  /** Moves the tap of the handle below to this one, even if that handle connects later. */
  protected takeTapOf(below: StreamHandle): void {
    this.#tap = below.#tap;
    below.#tap = undefined;
    below.#above = this;
  }

  protected tapWrite(tap: Tap, bytes: string): void {
    tap.wrote(bytes, this);
  }

  /** The most that one read can take, if the program reads into its own buffer. */
  protected get readLimit(): number {
    return (this.#consumer === undefined && this.#userBuffer?.length) || Infinity;
  }

  protected emitData(bytes: string): void {
    if (this.#tap?.valve === undefined) this.#deliverData(bytes);
    else this.#emitThrough(this.#tap.valve, bytes);
  }

  /** `status` is `uv('EOF')` or another libuv error number. */
  protected emitEnd(status: number): void {
    if (this.#tap?.valve === undefined) this.#deliverEnd(status);
    else this.#emitThrough(this.#tap.valve, status);
  }

  #emitThrough(valve: Valve, input: Input): void {
    valve.admit(input, (own) => (typeof own === 'string' ? this.#deliverData(own) : this.#deliverEnd(own)));
  }

  #deliverData(bytes: string): void {
    this.bytesRead += bytes.length;
    this.#tap?.read(bytes);
    this.within(() => {
      if (this.#consumer !== undefined) return this.#consumer.data(bytes);
      const buffer = fromLatin1(bytes);
      if (this.#userBuffer === undefined) this.#read(bytes.length, buffer.buffer);
      else this.#readIntoUserBuffer(buffer, this.#userBuffer);
    });
  }

  #deliverEnd(status: number): void {
    this.within(() => (this.#consumer?.end === undefined ? this.#read(status) : this.#consumer.end(status)));
  }

  #read(sizeOrError: number, buffer?: ArrayBufferLike): Uint8Array | undefined {
    const { streamBaseState, kReadBytesOrError, kArrayBufferOffset } = this.#wrap;
    streamBaseState[kReadBytesOrError] = sizeOrError;
    streamBaseState[kArrayBufferOffset] = 0;
    return this.onread?.(buffer);
  }

  #readIntoUserBuffer(bytes: Uint8Array, first: Uint8Array): void {
    for (let at = 0, target = first; at < bytes.length && target.length > 0;) {
      const size = Math.min(target.length, bytes.length - at);
      target.set(bytes.subarray(at, at + size));
      at += size;
      this.#userBuffer = target = this.#read(size) ?? target;
    }
  }

  // Calls from Node's library.

  useUserBuffer(buffer: Uint8Array): void {
    this.#userBuffer = buffer;
  }
  writeBuffer(request: Request | null, bytes: Uint8Array): number | Request {
    if (!ArrayBuffer.isView(bytes))
      throw Object.assign(new TypeError('Second argument must be a buffer'), { code: 'ERR_INVALID_ARG_TYPE' });
    return this.#write(request, toLatin1(bytes));
  }
  writeUtf8String(request: Request | null, text: string): number | Request {
    return this.#write(request, encoded(text, 'utf8'));
  }
  writeLatin1String(request: Request | null, text: string): number | Request {
    return this.#write(request, encoded(text, 'latin1'));
  }
  writeAsciiString(request: Request | null, text: string): number | Request {
    return this.#write(request, encoded(text, 'ascii'));
  }
  writeUcs2String(request: Request | null, text: string): number | Request {
    return this.#write(request, encoded(text, 'utf16le'));
  }
  writev(request: Request | null, chunks: readonly unknown[], areBuffers: boolean): number | Request {
    let bytes = '';
    for (let i = 0; i < chunks.length; i += areBuffers ? 1 : 2) {
      const chunk = chunks[i] as string | Uint8Array;
      bytes += typeof chunk === 'string' ? encoded(chunk, chunks[i + 1] as BufferEncoding) : toLatin1(chunk);
    }
    return this.#write(request, bytes);
  }

  /** Newer releases of Node pass no request, and expect one as the result if the write is asynchronous. */
  #write(given: Request | null, bytes: string): number | Request {
    const request = given ?? new WriteWrap();
    const status = this.trySend(bytes, (result) => request.complete(result, this, undefined));
    const { streamBaseState, kBytesWritten, kLastWriteWasAsync, kLastWriteErr } = this.#wrap;
    streamBaseState[kBytesWritten] = bytes.length;
    streamBaseState[kLastWriteWasAsync ?? kLastWriteErr ?? 0] = Number(status === PENDING && given !== null);
    if (status !== PENDING) return status;
    request.dispatch('WRITEWRAP');
    return given === null ? request : 0;
  }

  shutdown(request: Request): number {
    this.thread.assertRunning();
    request.dispatch('SHUTDOWNWRAP');
    return this.doShutdown((status) => request.complete(status, this, undefined));
  }
}
