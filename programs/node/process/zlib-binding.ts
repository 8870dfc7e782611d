/** Replaces `internalBinding('zlib')`. An asynchronous write runs synchronously, when its simulated job completes. */
import type { AsyncResource } from 'node:async_hooks';
import { deferWrites, ZLIB_STREAMS, type ZlibStream } from '../../../sim/async/zlib-streams.ts';
import { bindingOf } from '../realm/internals.ts';
import type { Thread } from '../runtime/thread.ts';

type StreamClass = new (...args: unknown[]) => ZlibStream;

export function zlibBinding(thread: Thread): object {
  const given = bindingOf<Readonly<Record<string, StreamClass>>>('zlib');
  const own = ZLIB_STREAMS.flatMap((name) =>
    given[name] === undefined ? [] : [[name, onSimulatedPool(given[name], thread)] as const],
  );
  return { ...given, ...Object.fromEntries(own) };
}

function onSimulatedPool(given: StreamClass, thread: Thread): StreamClass {
  const Resource = thread.library('async_hooks')['AsyncResource'] as typeof AsyncResource;
  return class extends given {
    constructor(...args: unknown[]) {
      super(...args);
      const context = new Resource('ZLIB');
      deferWrites(this, (cost, done) => thread.submit({ cost, done: () => context.runInAsyncScope(done) }));
    }
  };
}
