/** The native object behind a `FileHandle` of `fs/promises`. It is also a stream that can be read. */
import { AsyncResource } from 'node:async_hooks';
import { bindingOf } from '../realm/internals.ts';
import type { Thread } from '../runtime/thread.ts';
import type { Descriptors } from '../../os/files/descriptors.ts';
import { attempt, Errno } from '../../os/files/errno.ts';
import { USE_PROMISES, type Requests } from './requests.ts';

interface StreamState {
  readonly streamBaseState: Int32Array;
  readonly kReadBytesOrError: number;
  readonly kArrayBufferOffset: number;
}

const CHUNK = 65_536;
const END_OF_FILE = -4095;
const CLOSED = -9;

/** `offset` and `length` limit what the stream reads. They are negative by default, for no limit. */
export type FileHandleClass = new (fd: number, offset?: number, length?: number) => object;

export function fileHandleClass(thread: Thread, descriptors: Descriptors, requests: Requests): FileHandleClass {
  return class FileHandle {
    fd: number;
    offset: number;
    length: number;
    onread: ((chunk?: ArrayBuffer) => void) | undefined;
    readonly #resource = new AsyncResource('FILEHANDLE', { requireManualDestroy: true });
    #isReading = false;
    #isScheduled = false;

    constructor(fd: number, offset = -1, length = -1) {
      this.fd = fd;
      this.offset = offset;
      this.length = length;
    }

    getAsyncId(): number {
      return this.#resource.asyncId();
    }
    close(): unknown {
      const fd = this.releaseFD();
      return requests.run(USE_PROMISES, ['close'], () => descriptors.close(fd));
    }
    closeSync(): void {
      requests.now(['close'], () => descriptors.close(this.releaseFD()));
    }
    releaseFD(): number {
      const { fd } = this;
      if (fd !== CLOSED) this.#resource.emitDestroy();
      this.fd = CLOSED;
      return fd;
    }
    readStart(): number {
      this.#isReading = true;
      if (!this.#isScheduled) thread.submit({ done: () => this.#resource.runInAsyncScope(() => this.#read()) });
      this.#isScheduled = true;
      return 0;
    }
    readStop(): number {
      this.#isReading = false;
      return 0;
    }
    /** Returns 1, which means that it has finished at once. */
    shutdown(): number {
      this.#isReading = false;
      return 1;
    }

    #read(): void {
      this.#isScheduled = false;
      if (!this.#isReading) return;
      const bytes = new Uint8Array(this.length < 0 ? CHUNK : Math.min(CHUNK, this.length));
      const count = this.fd === CLOSED ? 0 : attempt(() => descriptors.read(this.fd, bytes, this.offset));
      const status = count instanceof Errno ? count.errno : count === 0 ? END_OF_FILE : count;
      if (status > 0) {
        if (this.length >= 0) this.length -= status;
        if (this.offset >= 0) this.offset += status;
        this.readStart();
      }
      reportRead(thread, status);
      this.onread?.(status > 0 ? bytes.buffer.slice(0, status) : undefined);
    }
  };
}

/** The consumer may be one of the thread's own modules or a shared one, and these read different arrays. */
function reportRead(thread: Thread, status: number): void {
  for (const state of [thread.binding('stream_wrap') as StreamState, bindingOf<StreamState>('stream_wrap')]) {
    state.streamBaseState[state.kReadBytesOrError] = status;
    state.streamBaseState[state.kArrayBufferOffset] = 0;
  }
}
