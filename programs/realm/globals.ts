/**
 * Replaces machine-specific globals with getters that delegate to the current machine. Host code still sees the
 * original values.
 *
 * The getters are reinstalled before each run, because the caller may have replaced them.
 */
import { currentMachine, pin, type RealmMachine } from './turn.ts';
import { replaceHostOnly } from './deterministic-builtins.ts';

/** The globals that a machine, or a module that it loaded, has defined. */
const perMachine = new Set<PropertyKey>([
  ...['process', 'console', 'performance', 'crypto', 'navigator', 'orrery'],
  ...['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'setImmediate', 'clearImmediate'],
  ...['AbortController', 'AbortSignal', 'fetch', 'Headers', 'Request', 'Response', 'FormData'],
  ...['WebSocket', 'MessageEvent', 'EventSource', 'CloseEvent'],
  // Copies of undici share their connection pool through these symbols, and the host's pool would reach the real
  // network.
  ...['undici.globalDispatcher.1', 'undici.globalDispatcher.2', 'undici.globalOrigin.1'].map((name) =>
    Symbol.for(name),
  ),
]);

const define = Object.defineProperty;
const asks = new WeakSet<object>();
let ofTheHost: ReadonlySet<PropertyKey> | undefined;
let count = 0;

/** Installs the getters. Call it before each run. */
export function shareGlobals(): void {
  if (ofTheHost === undefined) {
    replaceHostOnly();
    Object.defineProperty = defineForCurrent;
  }
  for (const name of perMachine) askCurrent(name);
  if (ofTheHost !== undefined) return;
  const names = Reflect.ownKeys(globalThis);
  ofTheHost = new Set(names);
  count = names.length;
}

function askCurrent(name: PropertyKey): void {
  const was = Object.getOwnPropertyDescriptor(globalThis, name);
  if (was?.get !== undefined && asks.has(was.get)) return;
  if (was?.configurable === false) return pin(name);
  // Node defines some globals lazily on first access, which would overwrite the getter, so read the value first.
  let own: unknown = Reflect.get(globalThis, name);
  const get = (): unknown => {
    const machine = currentMachine();
    return machine === undefined ? own : machine.globals[name as string];
  };
  asks.add(get);
  define(globalThis, name, {
    configurable: true,
    enumerable: was?.enumerable ?? false,
    get,
    set(value: unknown) {
      const machine = currentMachine();
      if (machine === undefined) own = value;
      else machine.globals[name as string] = value;
    },
  });
}

/**
 * Moves the globals that modules have just defined to their machine. Some modules keep connections or load counters
 * there.
 */
export function adoptGlobals(machine: RealmMachine): void {
  machine.hasLoaded = false;
  const names = Reflect.ownKeys(globalThis);
  if (names.length === count) return;
  for (const name of names) {
    if (ofTheHost?.has(name) === true || perMachine.has(name)) continue;
    const value = (globalThis as Record<PropertyKey, unknown>)[name];
    if (!Reflect.deleteProperty(globalThis, name)) continue;
    machine.globals[name as string] = value;
    perMachine.add(name);
    askCurrent(name);
  }
  count = Reflect.ownKeys(globalThis).length;
}

/**
 * Replaces `Object.defineProperty`. A non-configurable global could not be moved later, so it is defined on the machine
 * from the start.
 */
function defineForCurrent<T>(target: T, name: PropertyKey, descriptor: PropertyDescriptor & ThisType<unknown>): T {
  const machine = currentMachine();
  if ((target as unknown) !== globalThis) return define(target, name, descriptor);
  if (machine === undefined) {
    if (!perMachine.has(name) || !('value' in descriptor)) return define(target, name, descriptor);
    // Store the host's value through the setter, so that the getter stays in place.
    Reflect.set(globalThis, name, descriptor.value);
    return target;
  }
  // A non-configurable global of the host holds the machine's value during its turn.
  if (Object.getOwnPropertyDescriptor(globalThis, name)?.configurable === false) {
    Reflect.set(globalThis, name, descriptor.value);
    return target;
  }
  define(machine.globals, name, { ...descriptor, configurable: true });
  if (!perMachine.has(name)) {
    perMachine.add(name);
    askCurrent(name);
    count = Reflect.ownKeys(globalThis).length;
  }
  return target;
}
