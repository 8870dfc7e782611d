/** Replaces `internalBinding('zlib')`. An asynchronous write runs in a later event instead of on the thread pool. */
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

export function zlibBinding(thread: Thread): object {
  const given = bindingOf<Readonly<Record<string, StreamClass>>>('zlib');
  const own = STREAMS.flatMap((name) =>
    given[name] === undefined ? [] : [[name, withoutThreadPool(given[name], thread)] as const],
  );
  return { ...given, ...Object.fromEntries(own) };
}

function withoutThreadPool(given: StreamClass, { loop, library }: Thread): StreamClass {
  const Resource = library('async_hooks')['AsyncResource'] as typeof AsyncResource;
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
      loop.after(1, () => this.#context.runInAsyncScope(() => this.#work(args)));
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
