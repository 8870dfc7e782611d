/**
 * Replaces shared built-ins through which a program could observe the host: its clock, its random numbers, garbage
 * collection and background compilation of WebAssembly.
 */
import { createHash } from 'node:crypto';
import { setFlagsFromString } from 'node:v8';
import { localize } from './locale.ts';
import { replaceMethod } from './replace.ts';
import { redirectSharedModules } from './shared-modules.ts';
import { filterStackTraces } from './stack-traces.ts';
import { currentMachine, currentView } from './turn.ts';
import { VirtualDate } from './virtual-date.ts';
import { guardHostIo } from './host-io.ts';

/** The built-ins of a context that would reveal the host. */
export type BuiltIns = Pick<typeof globalThis, 'Date' | 'Math' | 'Intl' | 'Number' | 'BigInt' | 'String' | 'Atomics'>;

/** Gives the built-ins of a context the random numbers, time zone, locale and threads of the current machine. */
export function adaptBuiltIns(builtIns: BuiltIns, date: DateConstructor): void {
  builtIns.Date.prototype.constructor = date;
  localize(builtIns);
  replaceMethod(builtIns.Math, 'random', (random) => () => currentMachine()?.random() ?? random());
  for (const name of ['wait', 'waitAsync', 'notify'])
    replaceMethod(
      builtIns.Atomics,
      name,
      (original) =>
        (...args: unknown[]) =>
          (currentView()?.atomics?.[name] ?? original)(...args),
    );
}

/** Installs the replacements. Call it once per process. */
export function replaceHostOnly(): void {
  adaptBuiltIns(globalThis, VirtualDate);
  globalThis.Date = VirtualDate;
  replaceCollection();
  replaceCompilation();
  redirectSharedModules();
  guardHostIo();
  filterStackTraces();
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

type WebAssemblyApi = Record<`${'compile' | 'instantiate'}${'' | 'Streaming'}`, unknown> & {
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
    return compiled.getOrInsertComputed(key, () => new api.Module(bytes));
  };
  api.compile = async (bytes: unknown) => compile(bytes);
  const instantiate = async (source: unknown, imports: unknown): Promise<object> => {
    if (source instanceof api.Module) return new api.Instance(source, imports);
    const module = compile(source);
    return { module, instance: new api.Instance(module, imports) };
  };
  api.instantiate = instantiate;
  api.compileStreaming = async (source: unknown) => compile(await bodyOf(source));
  api.instantiateStreaming = async (source: unknown, imports: unknown) => instantiate(await bodyOf(source), imports);
}

/** Reads a response that contains a WebAssembly module. */
async function bodyOf(source: unknown): Promise<ArrayBuffer> {
  const response = await source;
  if (!(response instanceof Response)) throw new TypeError('The "source" argument must be an instance of Response');
  const type = response.headers.get('content-type');
  if (type === 'application/wasm' && response.ok) return response.arrayBuffer();
  const what = response.ok ? `has unsupported MIME type '${type}'` : `has status code ${response.status}`;
  throw Object.assign(new TypeError(`WebAssembly response ${what}`), { code: 'ERR_WEBASSEMBLY_RESPONSE' });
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
