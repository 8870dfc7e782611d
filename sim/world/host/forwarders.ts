/**
 * Lets a module save one of the host's functions before a run, as in `const { now } = Date`, and still get the simulated one
 * during the run. Each function is permanently replaced by a forwarder, which calls the original until an engine redirects it.
 *
 * This file imports nothing, because the Jest preset runs it before every test file, whether or not that loads an engine.
 */

type Callable = (...args: unknown[]) => unknown;
type Properties = Record<string | symbol, unknown>;

export interface Forwarder {
  readonly original: Callable;
  readonly proxy: Callable;
  target: Callable;
}

/** The key of a wrapper's original. Jest loads an engine for each test file, and their wrappers must not pile up. */
export const ORIGINAL: unique symbol = Symbol.for('orrery.original');
/** It is a key of `Symbol`, which all engines of a realm share. A global would be visible to programs. */
const FORWARDERS = Symbol.for('orrery.forwarders');

const TIMERS = ['setTimeout', 'setInterval', 'setImmediate', 'clearTimeout', 'clearInterval', 'clearImmediate'];
const RANDOM = ['randomUUID', 'randomUUIDv7', 'randomBytes', 'randomInt', 'randomFill', 'randomFillSync'];
const JOBS = ['pbkdf2', 'scrypt', 'hkdf', 'sign', 'verify', 'generateKey', 'generateKeyPair'];

/** The functions by the path of their owner. The methods of a function come before the function itself. */
const SAVED: Readonly<Record<string, readonly string[]>> = {
  Date: ['now'],
  Math: ['random'],
  performance: ['now'],
  crypto: ['getRandomValues', 'randomUUID'],
  'process.hrtime': ['bigint'],
  process: ['hrtime', 'uptime', 'exit', 'abort'],
  '': ['Date', 'MessageChannel', 'fetch', ...TIMERS],
  'node:timers': TIMERS,
  'node:crypto': [...RANDOM, ...JOBS],
};

/** Returns the forwarders by the path of their function, such as `Date.now`, if there are any. */
export const forwarders = (): ReadonlyMap<string, Forwarder> | undefined => Reflect.get(Symbol, FORWARDERS);

function forwarderOf(original: Callable): Forwarder {
  const proxy: Callable = new Proxy(original, {
    get: (_, key, self) => (key === ORIGINAL && self === proxy ? original : Reflect.get(original, key)),
    apply: (_, self, args) => Reflect.apply(forwarder.target, self, args),
    construct: (_, args, type) => Reflect.construct(forwarder.target, args, type === proxy ? forwarder.target : type),
  });
  const forwarder: Forwarder = { original, proxy, target: original };
  return forwarder;
}

/** Installs the forwarders, once in each realm. */
export function forwardSavedFunctions(): void {
  const { process } = globalThis;
  if (forwarders() !== undefined || process?.getBuiltinModule === undefined) return;
  const all = new Map<string, Forwarder>();
  Object.defineProperty(Symbol, FORWARDERS, { value: all });
  for (const [path, keys] of Object.entries(SAVED)) {
    const isModule = path.startsWith('node:');
    let owner = (isModule ? process.getBuiltinModule(path) : globalThis) as Properties | undefined;
    if (!isModule && path !== '') for (const key of path.split('.')) owner = owner?.[key] as Properties | undefined;
    for (const key of keys) {
      const found = owner?.[key] as (Callable & Properties) | undefined;
      // The command line has its wrappers in place while it loads a scenario. Those in a module may be an earlier realm's.
      if (typeof found !== 'function' || (found[ORIGINAL] !== undefined && !isModule)) continue;
      const forwarder = forwarderOf((found[ORIGINAL] as Callable | undefined) ?? found);
      let holder = owner as object;
      while (!Object.hasOwn(holder, key)) holder = Object.getPrototypeOf(holder);
      if (!Reflect.set(holder, key, forwarder.proxy)) continue;
      all.set(path === '' ? key : `${path}.${key}`, forwarder);
      // Libraries compare the constructor of an object with the global class.
      if (/^[A-Z]/.test(key)) Reflect.set(found.prototype as object, 'constructor', forwarder.proxy);
    }
  }
  process.getBuiltinModule('node:module').syncBuiltinESMExports();
}
