/** Replaces `internalBinding('zlib')`. An asynchronous write runs synchronously, when its simulated job completes. */
import type { AsyncResource } from 'node:async_hooks';
import { bindingOf } from '../realm/internals.ts';
import type { Thread } from '../runtime/thread.ts';

interface Stream {
  onerror: (...args: unknown[]) => void;
  init(...args: unknown[]): unknown;
  writeSync(...args: unknown[]): void;
  close(): void;
}

type StreamClass = new (...args: unknown[]) => Stream;

const STREAMS = ['Zlib', 'BrotliEncoder', 'BrotliDecoder', 'ZstdCompress', 'ZstdDecompress'];

/** A typical speed, by the size of the input. */
const BYTES_PER_MICROSECOND = 100;

export function zlibBinding(thread: Thread): object {
  const given = bindingOf<Readonly<Record<string, StreamClass>>>('zlib');
  const own = STREAMS.flatMap((name) =>
    given[name] === undefined ? [] : [[name, onSimulatedPool(given[name], thread)] as const],
  );
  return { ...given, ...Object.fromEntries(own) };
}

function onSimulatedPool(given: StreamClass, thread: Thread): StreamClass {
  const Resource = thread.library('async_hooks')['AsyncResource'] as typeof AsyncResource;
  return class extends given {
    readonly #context = new Resource('ZLIB');
    #written: (() => void) | undefined;
    #isWriting = false;
    #isClosing = false;

    override init(...args: unknown[]): unknown {
      this.#written = args.findLast((arg) => typeof arg === 'function') as (() => void) | undefined;
      return super.init(...args);
    }
    write(...args: unknown[]): void {
      this.#isWriting = true;
      const [_flush, _input, _offset, length] = args;
      const cost = Number(length) / BYTES_PER_MICROSECOND;
      thread.submit({ cost, done: () => this.#context.runInAsyncScope(() => this.#work(args)) });
    }
    /** Closing waits for a pending write, as in Node. */
    override close(): void {
      this.#isClosing = true;
      if (!this.#isWriting) super.close();
    }
    /** Calls either the error handler or the write callback. */
    #work(args: readonly unknown[]): void {
      const { onerror } = this;
      let failure: unknown[] | undefined;
      this.onerror = (...details) => void (failure = details);
      this.writeSync(...args);
      this.onerror = onerror;
      this.#isWriting = false;
      const wasClosing = this.#isClosing;
      if (failure === undefined) this.#written?.call(this);
      else onerror.apply(this, failure);
      if (wasClosing) this.close();
    }
  };
}
