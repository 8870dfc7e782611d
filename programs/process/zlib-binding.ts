/**
 * Replaces `internalBinding('zlib')`. It compresses synchronously instead of on a thread, and reports completion in a
 * separate event.
 */
import type { EventLoop } from '../realm/event-loop.ts';
import { bindingOf } from '../realm/internals.ts';

interface Stream {
  init(...args: unknown[]): unknown;
  writeSync(...args: unknown[]): void;
}

const STREAMS = ['Zlib', 'BrotliEncoder', 'BrotliDecoder', 'ZstdCompress', 'ZstdDecompress'];

export function zlibBinding(loop: EventLoop): object {
  const given = bindingOf<Readonly<Record<string, new (...args: unknown[]) => Stream>>>('zlib');
  const own = STREAMS.flatMap((name) =>
    given[name] === undefined ? [] : [[name, atOnce(given[name], loop)] as const],
  );
  return { ...given, ...Object.fromEntries(own) };
}

function atOnce(given: new (...args: unknown[]) => Stream, loop: EventLoop): new () => Stream {
  return class extends given {
    private written: (() => void) | undefined;

    override init(...args: unknown[]): unknown {
      this.written = args.findLast((arg) => typeof arg === 'function') as (() => void) | undefined;
      return super.init(...args);
    }
    write(...args: unknown[]): void {
      this.writeSync(...args);
      loop.after(1, () => this.written?.call(this));
    }
  };
}
