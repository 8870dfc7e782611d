/**
 * Uses Node's native TLS implementation as a synchronous codec, without the host's event loop.
 *
 * A native `TLSWrap` reads and writes ciphertext through a native `JSStream`. It acts only within a call from here, and
 * it waits for each write of ciphertext to complete, which is reported as soon as that call has returned.
 */
import { uv } from '../../os/base/linux.ts';
import { bindingOf } from '../realm/internals.ts';
import { createNativePair, type NativeContext, type NativeRequest } from './native.ts';
import type { NativeStream, NativeStreams, NativeTls } from './native.ts';

/** Receives 0 or a libuv error number, and OpenSSL's description of the error. */
export type WriteCallback = (status: number, description?: string) => void;

export interface CodecOwner {
  /** Sends ciphertext. Returns 0, a libuv error number, or undefined if `done` will be called later. */
  send(ciphertext: Buffer, done: (status: number) => void): number | undefined;
  received(cleartext: string): void;
  /** The peer has closed its side. */
  ended(): void;
  /** Handles an error from any callback. It must not reach native code, which would end the host process. */
  uncaught(error: unknown): void;
}

/** OpenSSL starts each line of an error with the id of the host's thread. */
export const withoutThreadId = (text: string): string =>
  text.replaceAll(/\b[0-9A-F]+(?=:error:[0-9A-F]{8}:)/g, '0000000000000000');

export class Codec {
  readonly native: NativeTls;
  /** Whether any ciphertext has been produced. */
  hasSent = false;
  readonly #stream: NativeStream;
  readonly #streams = bindingOf<NativeStreams>('stream_wrap');
  readonly #owner: CodecOwner;
  /** The number of native calls in progress. */
  #depth = 0;
  /** The steps that must wait until no native call is in progress, because OpenSSL is not re-entrant. */
  readonly #deferred: (() => void)[] = [];
  /** The writes of ciphertext that are not complete. */
  readonly #sending = new Set<NativeRequest>();
  /** The writes of cleartext and the shutdown. Native code takes one at a time, and the first is in progress. */
  readonly #operations: { readonly start: () => void; readonly cancel: WriteCallback }[] = [];
  #state: 'open' | 'destroyed' | 'released' = 'open';

  constructor(context: NativeContext, isServer: boolean, owner: CodecOwner) {
    this.#owner = owner;
    [this.#stream, this.native] = createNativePair(context, isServer);
    this.#stream.onwrite = (request, buffers) => this.#send(request, buffers);
    // An error makes native code drop the request. The owner shuts the transport down itself.
    this.#stream.onshutdown = () => uv('ENOTCONN');
    this.native.onread = this.guard((buffer: ArrayBuffer | undefined) => {
      const { streamBaseState, kReadBytesOrError, kArrayBufferOffset } = this.#streams;
      if (buffer === undefined) return owner.ended();
      const bytes = Buffer.from(buffer, streamBaseState[kArrayBufferOffset], streamBaseState[kReadBytesOrError]);
      owner.received(bytes.toString('latin1'));
    });
  }

  get isOpen(): boolean {
    return this.#state === 'open';
  }

  /** Whether a callback that runs now was called by the outermost native call. */
  get isOutermost(): boolean {
    return this.#depth === 1;
  }

  /** Wraps a callback for native code. A call from the host's event loop is ignored. */
  guard<A extends unknown[], R>(callback: (...args: A) => R): (...args: A) => R | undefined {
    return (...args) => {
      try {
        return this.#state === 'released' || this.#depth === 0 ? undefined : callback(...args);
      } catch (error) {
        this.#owner.uncaught(error);
        return undefined;
      }
    };
  }

  /** Calls a native method. Most of them crash the host process after the connection has been destroyed. */
  call(method: string, ...args: readonly unknown[]): unknown {
    if (!this.isOpen) return undefined;
    return this.#enter(() => Reflect.apply(this.native[method] as () => unknown, this.native, args));
  }

  /**
   * Decodes at most one record. Native code splits its input where its buffers end, which depends on the random lengths
   * of earlier records, and does pending work after each piece. A split that is always there hides the others.
   */
  decode(bytes: Buffer): void {
    for (const piece of [bytes.subarray(0, -1), bytes.subarray(-1)])
      if (this.isOpen) this.#enter(() => this.#stream.readBuffer(piece));
  }

  decodeEnd(): void {
    if (this.isOpen) this.#enter(() => this.#stream.emitEOF());
  }

  /** `done` is called when the transport has accepted the ciphertext, possibly before this call returns. */
  write(cleartext: string, done: WriteCallback): void {
    const finish: WriteCallback = (status, description) => {
      this.#finishOperation();
      done(status, description && withoutThreadId(description));
    };
    this.#enqueue(done, () => {
      const { WriteWrap, streamBaseState, kLastWriteErr } = this.#streams;
      const given = kLastWriteErr === undefined ? new WriteWrap() : null;
      const result = this.native.writeLatin1String(given, cleartext);
      if (typeof result === 'number' && (result !== 0 || given === null)) return finish(result, given?.error);
      const request = given ?? (result as NativeRequest);
      const error = kLastWriteErr === undefined ? 0 : (streamBaseState[kLastWriteErr] ?? 0);
      if (error !== 0) return finish(error, request.error);
      request.oncomplete = this.guard((status: number) => finish(status, request.error));
    });
  }

  /** Sends the closing alert after all writes. */
  shutdown(done: WriteCallback): void {
    this.#enqueue(done, () => {
      const finish = (): void => {
        if (!this.isOpen) return;
        this.#finishOperation();
        done(0);
      };
      // Within a callback of OpenSSL, newer releases only accept the request, and act when the callback has returned.
      if (this.native.shutdown(new this.#streams.ShutdownWrap()) === 0) this.defer(finish);
      else finish();
    });
  }

  /** Frees the connection and cancels its writes. */
  destroy(): void {
    if (!this.isOpen) return;
    this.#state = 'destroyed';
    this.defer(() => {
      this.native.destroySSL();
      for (const request of this.#sending) this.#sent(request, uv('ECANCELED'));
      for (const { cancel } of this.#operations.splice(0)) this.guard(cancel)(uv('ECANCELED'));
    });
  }

  /** Frees the connection without calling the owner again. */
  release(): void {
    this.#enter(() => {
      this.destroy();
      this.#state = 'released';
    });
  }

  #enqueue(cancel: WriteCallback, start: () => void): void {
    if (!this.isOpen) cancel(uv('EPROTO'), 'Write after DestroySSL');
    else if (this.#operations.push({ start, cancel }) === 1) this.#enter(start);
  }

  #finishOperation(): void {
    this.#operations.shift();
    const next = this.#operations[0];
    if (next !== undefined) this.defer(() => void (this.isOpen && next.start()));
  }

  #send(request: NativeRequest, buffers: readonly Buffer[]): number {
    this.hasSent = true;
    this.#sending.add(request);
    const done = (status: number): void => this.defer(() => this.#sent(request, status));
    const ciphertext = buffers.length === 1 ? (buffers[0] as Buffer) : Buffer.concat(buffers);
    const status = this.isOpen ? this.guard(() => this.#owner.send(ciphertext, done))() : uv('ECANCELED');
    if (status !== undefined) done(status);
    return 0;
  }

  #sent(request: NativeRequest, status: number): void {
    if (this.#sending.delete(request)) this.#stream.finishWrite(request, status);
  }

  /** Runs `step` as soon as no native call is in progress. */
  defer(step: () => void): void {
    this.#enter(() => this.#deferred.push(step));
  }

  #enter<T>(work: () => T): T {
    this.#depth++;
    try {
      return work();
    } finally {
      try {
        while (this.#depth === 1 && this.#deferred.length > 0) this.#deferred.shift()?.();
      } finally {
        this.#depth--;
      }
    }
  }
}
