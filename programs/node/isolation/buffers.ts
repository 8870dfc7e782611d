/** A thread's `buffer` module, and its own pool of zeroed memory. The class `Buffer` is shared. */
import { evaluateModule } from '../library/library.ts';
import { sharedModule, viewOf } from '../realm/turn.ts';
import type { Replacements } from '../realm/view.ts';
import { lazyGlobal, type Exports, type Feature, type Library, type Thread } from '../runtime/thread.ts';

let Real: new (...args: unknown[]) => object;
let internals: Exports | undefined;

/** Stands in for the class of buffers in a copy of `buffer`, which then leaves their prototype alone. */
function FastBuffer(source: unknown, offset: unknown, length: unknown): object {
  return new Real(source, offset, length);
}

const require: Library = (id) => {
  const shared = sharedModule(id) as Exports;
  if (id !== 'internal/buffer') return shared;
  Real = shared['FastBuffer'] as typeof Real;
  const createUnsafeBuffer = (size: number): object => new Real(size);
  return (internals ??= {
    ...shared,
    FastBuffer,
    createUnsafeBuffer,
    // The padding for an alignment would depend on the host's addresses.
    createUnsafeAlignedBuffer: createUnsafeBuffer,
    addBufferPrototypeMethods() {},
  });
};

function allocatorsOf(thread: Thread): Replacements {
  const { Buffer: copy } = evaluateModule('buffer', require, thread.process, thread.binding);
  // The copy has filled the prototype, which would keep the thread alive.
  FastBuffer.prototype = {};
  const { from, allocUnsafe, allocUnsafeSlow } = copy as Replacements;
  return { from, allocUnsafe, allocUnsafeSlow } as Replacements;
}

export function buffersFeature(thread: Thread): Feature {
  // The default `lastModified` of a file is the current time.
  const file = (): unknown => thread.library('internal/file')['File'];
  const exports = (): object => {
    const shared = sharedModule('node:buffer') as Exports;
    const own = Object.defineProperties(
      {},
      { ...Object.getOwnPropertyDescriptors(shared), File: { configurable: true } },
    );
    return Object.defineProperty(own, 'File', { get: file, enumerable: true });
  };
  return {
    modules: { buffer: exports },
    install() {
      viewOf(thread).allocators = allocatorsOf(thread);
      lazyGlobal(thread, 'File', file);
    },
  };
}
