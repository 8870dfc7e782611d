/**
 * Replaces shared built-ins through which a program could observe the host: its clock, its random numbers, garbage
 * collection and background compilation of WebAssembly.
 */
import { createHash } from 'node:crypto';
import { setFlagsFromString } from 'node:v8';
import { currentMachine } from './turn.ts';
import { VirtualDate, HostDate } from './virtual-date.ts';

/** Installs the replacements. Call it once per process. */
export function replaceHostOnly(): void {
  globalThis.Date = VirtualDate;
  HostDate.prototype.constructor = VirtualDate;
  const { random } = Math;
  Math.random = () => currentMachine()?.random() ?? random();
  replaceCollection();
  replaceCompilation();
  replaceFormats();
  takeErrors();
  // V8's compilation cache would keep every ES module of every run alive, and its machine with it. The entries are
  // never reused.
  setFlagsFromString('--no-compilation-cache');
}

/** Garbage collection is not deterministic, so a `WeakRef` never clears and finalizers never run. */
export class KeptRef {
  readonly #target: object;
  constructor(target: object) {
    this.#target = target;
  }
  deref(): object {
    return this.#target;
  }
}

export class SilentRegistry {
  register(): void {}
  unregister(): boolean {
    return false;
  }
}

function replaceCollection(): void {
  define('WeakRef', KeptRef);
  define('FinalizationRegistry', SilentRegistry);
}

function define(name: string, value: new (target: object) => object): void {
  Object.defineProperty(value, 'name', { value: name });
  Reflect.set(globalThis, name, value);
}

type WebAssemblyApi = Record<'compile' | 'instantiate', unknown> & {
  readonly Module: new (bytes: unknown) => object;
  readonly Instance: new (module: object, imports: unknown) => object;
};

/**
 * Compiled WebAssembly modules, by the hash of their bytes. They are stateless, and compiling a database takes seconds.
 */
const compiled = new Map<string, object>();

/** Makes WebAssembly compilation synchronous. */
function replaceCompilation(): void {
  const api = (globalThis as unknown as { readonly WebAssembly: WebAssemblyApi }).WebAssembly;
  const compile = (bytes: unknown): object => {
    const key = createHash('sha256')
      .update(
        new Uint8Array(
          ArrayBuffer.isView(bytes) ? bytes.buffer : (bytes as ArrayBuffer),
          ArrayBuffer.isView(bytes) ? bytes.byteOffset : 0,
          (bytes as ArrayBuffer).byteLength,
        ),
      )
      .digest('hex');
    let module = compiled.get(key);
    if (module === undefined) compiled.set(key, (module = new api.Module(bytes)));
    return module;
  };
  api.compile = async (bytes: unknown) => compile(bytes);
  api.instantiate = async (source: unknown, imports: unknown) => {
    if (source instanceof api.Module) return new api.Instance(source, imports);
    const module = compile(source);
    return { module, instance: new api.Instance(module, imports) };
  };
}

/** Makes date formatters default to the simulated time instead of the host's. */
function replaceFormats(): void {
  const { prototype } = Intl.DateTimeFormat;
  const { get } = Object.getOwnPropertyDescriptor(prototype, 'format') as { get: () => (date: unknown) => string };
  Object.defineProperty(prototype, 'format', {
    configurable: true,
    get(this: Intl.DateTimeFormat) {
      const format = get.call(this);
      return (date: unknown = VirtualDate.now()) => format(date);
    },
  });
  const { formatToParts } = prototype;
  prototype.formatToParts = function (date: Date | number = VirtualDate.now()) {
    return formatToParts.call(this, date);
  };
}

/**
 * Routes uncaught errors and unhandled rejections to the current machine, so that they end only the simulated process.
 */
function takeErrors(): void {
  const { emit } = process;
  const take = (event: string | symbol, [first, second]: readonly unknown[]): boolean => {
    const machine = currentMachine();
    if (machine === undefined) return false;
    if (event === 'unhandledRejection') machine.rejected(first, second as Promise<unknown>);
    else if (event === 'uncaughtException') machine.uncaught(first);
    else return event === 'uncaughtExceptionMonitor' || event === 'rejectionHandled' || event === 'warning';
    return true;
  };
  process.emit = function (this: NodeJS.Process, event: string | symbol, ...args: unknown[]) {
    return take(event, args) || (emit as (...all: unknown[]) => boolean).call(this, event, ...args);
  } as typeof process.emit;
}
