/** Makes the objects behind `Request` and `Response` behave alike in every run, test runner and version of Node. */
import { withRealHost } from '../world/host/calls.ts';
import type { Owner, Replacement } from '../world/host/functions.ts';
import { currentLoop } from './current-loop.ts';
import { builtIn } from './host-process.ts';
import { override } from './overlay.ts';

/** Some versions of Node wait for `setImmediate` between the parts of a `Blob`, which would change a run's events. */
const blobInOneChunk: Replacement = {
  call(_host, args, original, self) {
    if (currentLoop() === undefined) return Reflect.apply(original, self, args);
    const pull = async (controller: ReadableByteStreamController): Promise<void> => {
      const bytes = new Uint8Array(await withRealHost(() => (self as Blob).arrayBuffer()));
      if (bytes.length > 0) controller.enqueue(bytes);
      controller.close();
      (controller.byobRequest as ReadableStreamBYOBRequest | undefined)?.respond(0);
    };
    return new ReadableStream({ type: 'bytes', pull });
  },
};

/** A browser reads a `Blob` in a later task, which ends a transaction of IndexedDB. */
const readBlob: Replacement = {
  call(_host, args, original, self) {
    const loop = currentLoop();
    const read = (): unknown => withRealHost(() => Reflect.apply(original, self, args));
    return loop?.web?.isBrowser ? new Promise<void>((resolve) => loop.afterWork(0, resolve)).then(read) : read();
  },
};

export const PLATFORM_OBJECTS: readonly Owner[] = [
  {
    path: ['node:buffer', 'Blob', 'prototype'],
    replacements: { stream: blobInOneChunk, arrayBuffer: readBlob, bytes: readBlob, text: readBlob },
  },
];

const CLASSES = [
  ...'Object Array Date Map Set RegExp Promise ArrayBuffer Uint8Array'.split(' '),
  ...'Error TypeError RangeError SyntaxError'.split(' '),
];

type Class = abstract new () => unknown;

/**
 * Jest gives a test its own built-in classes, while `structuredClone`, `Response` and `AbortSignal` create objects of Node's. Until the
 * returned functions are called, `instanceof` accepts both.
 */
export function acceptOuterObjects(): (() => void)[] {
  if (builtIn('node:fs') instanceof Object) return [];
  const outer = builtIn('node:vm').runInThisContext('globalThis') as Record<string, Class>;
  return CLASSES.map((name) => {
    const own = Reflect.get(globalThis, name) as Class;
    const inherits = (value: unknown, type: Class): boolean =>
      Object.prototype.isPrototypeOf.call(type.prototype, value as object);
    function value(this: Class, given: unknown): boolean {
      const isOuter = this.prototype === own.prototype && inherits(given, outer[name] as Class);
      return isOuter || Function.prototype[Symbol.hasInstance].call(this, given);
    }
    return override(own, { [Symbol.hasInstance]: { value } });
  });
}
