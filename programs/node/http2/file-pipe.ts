/** Replaces `stream_pipe`, with which `respondWithFile` and `respondWithFD` copy a file to a stream. */
import type { read } from 'node:fs';
import { PENDING } from '../network/stream-handle.ts';
import type { Thread } from '../runtime/thread.ts';
import type { Http2StreamHandle } from './stream-handle.ts';

/** The `FileHandle` of the `fs` binding. A negative offset is the current position, and a negative length is unlimited. */
interface Source {
  readonly fd: number;
  readonly offset: number;
  readonly length: number;
  onread(): void;
}

interface StreamWrap {
  readonly streamBaseState: Int32Array;
  readonly kReadBytesOrError: number;
}

const CHUNK_SIZE = 65_536;

export class FilePipe {
  declare onunpipe: () => void;
  readonly source: Source;
  readonly sink: Http2StreamHandle;
  readonly #thread: Thread;
  #offset: number;
  #remaining: number;
  #isReading = false;
  #isStopped = false;

  constructor(thread: Thread, source: Source, sink: Http2StreamHandle) {
    const { offset, length } = source;
    this.source = source;
    this.sink = sink;
    this.#thread = thread;
    this.#offset = Math.trunc(offset);
    this.#remaining = length < 0 ? Infinity : Math.trunc(length);
  }

  start(): void {
    this.sink.ondestroy = () => this.#stop();
    this.#thread.loop.soon(() => this.#read());
  }

  #read(): void {
    if (this.#isStopped) return;
    const buffer = Buffer.alloc(Math.min(CHUNK_SIZE, this.#remaining));
    const done = (error: NodeJS.ErrnoException | null, size: number): void => {
      this.#isReading = false;
      if (this.#isStopped) this.onunpipe();
      else if (error !== null) this.#fail(error);
      else this.#write(buffer.toString('latin1', 0, size));
    };
    this.#isReading = true;
    try {
      const position = this.#offset < 0 ? null : this.#offset;
      (this.#thread.library('fs')['read'] as typeof read)(this.source.fd, buffer, 0, buffer.length, position, done);
    } catch (error) {
      done(error as Error, 0);
    }
  }

  #write(bytes: string): void {
    if (bytes === '') return this.#end();
    if (this.#offset >= 0) this.#offset += bytes.length;
    this.#remaining -= bytes.length;
    if (this.sink.trySend(bytes, () => this.#read()) !== PENDING) this.#stop();
  }

  #fail({ errno = -1 }: NodeJS.ErrnoException): void {
    const { streamBaseState, kReadBytesOrError } = this.#thread.binding('stream_wrap') as StreamWrap;
    streamBaseState[kReadBytesOrError] = errno;
    this.source.onread();
    this.#end();
  }

  #end(): void {
    this.sink.sendEnd();
    this.#stop();
  }

  /** The library closes the file in `onunpipe`, so that has to wait for a read in progress. */
  #stop(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    if (!this.#isReading) this.#thread.loop.soon(() => this.onunpipe());
  }
}
