/**
 * Separates the globals of machines. Node's machine-specific globals are getters that delegate to the current machine,
 * and any other global belongs to the thread that sets it. Host code still sees the original values.
 */
import { inspect, types } from 'node:util';
import { wordList } from '../../../sim/base/word-list.ts';
import { assertDeclared, nameClasses } from './assignments.ts';
import { replaceHostOnly } from './deterministic-builtins.ts';
import { acceptChange, acceptChanges, isTracked, revertChanges, track, trackWithClasses } from './patches.ts';
import { interceptReflection } from './reflection.ts';
import { currentMachine, currentView, sharedModule, type RealmMachine } from './turn.ts';
import { belongsToHost, delegated, pinned, recordGlobals } from './view.ts';
import { asHost } from '../../os/base/as-host.ts';

/** These globals are delegated even if a machine does not define them, so that it never sees the host's. */
const ALWAYS: readonly PropertyKey[] = [
  ...wordList('process console performance crypto navigator orrery structuredClone'),
  ...['localStorage', 'sessionStorage'].filter((name) => name in globalThis),
  ...wordList('setTimeout clearTimeout setInterval clearInterval setImmediate clearImmediate fetch'),
  // Copies of undici share their connection pool through these symbols, and the host's pool would reach the real
  // network.
  ...['undici.globalDispatcher.1', 'undici.globalDispatcher.2', 'undici.globalOrigin.1'].map((name) =>
    Symbol.for(name),
  ),
];

const { defineProperty, getOwnPropertyDescriptor, getPrototypeOf, setPrototypeOf, set: assign } = Reflect;
const getters = new WeakSet<object>();
const inherited = getPrototypeOf(globalThis) as object;
let isPrepared = false;

/** An assignment to a global that does not exist yet reaches the prototype of the global object. */
const trap: object = new Proxy(inherited, {
  set: function set(target, name, value, receiver): boolean {
    if (receiver !== globalThis) return assign(target, name, value, receiver);
    const view = currentView();
    if (view !== undefined) assertDeclared(name, set);
    view?.patches.claim(globalThis, name);
    const isSet = assign(target, name, value, receiver);
    if (view === undefined) acceptChange(globalThis, name);
    return isSet;
  },
});

/** Call it before each run, because the caller may have changed globals since the last one. */
export function shareGlobals(): void {
  for (const name of ALWAYS) delegated.add(name);
  for (const name of delegated) delegate(name);
  if (!isPrepared) {
    isPrepared = true;
    // The lazy globals load the host's undici, which would otherwise replace the getters of its symbols.
    track(globalThis);
    interceptReflection();
    loadLazyGlobals();
    replaceHostOnly();
    trackBuiltIns();
    // Loading the host's undici can define its symbols as non-configurable globals, which must then be pinned.
    for (const name of delegated) delegate(name);
  }
  setPrototypeOf(globalThis, trap);
  acceptChanges();
  recordGlobals();
}

/** Call it after each run. It undoes the changes that no turn has noticed. */
export function restoreGlobals(): void {
  setPrototypeOf(globalThis, inherited);
  revertChanges();
}

/**
 * Delegates the globals that the features of a machine have defined, if the running version of Node has them. Call it
 * before its program starts.
 */
export function delegateGlobalsOf(machine: RealmMachine): void {
  const names = Reflect.ownKeys(machine.globals).filter((name) => !delegated.has(name) && name in globalThis);
  if (names.length === 0) return;
  asHost(() => {
    for (const name of names) {
      delegated.add(name);
      delegate(name);
      acceptChange(globalThis, name);
    }
    recordGlobals();
  });
}

function delegate(name: PropertyKey): void {
  const was = getOwnPropertyDescriptor(globalThis, name);
  if (was?.get !== undefined && getters.has(was.get)) return;
  if (was?.configurable === false) return void (pinned.includes(name) || pinned.push(name));
  // Node defines some globals lazily on first access, which would overwrite the getter, so read the value first.
  let own: unknown = String(name).endsWith('Storage') ? undefined : Reflect.get(globalThis, name);
  const get = (): unknown => {
    const machine = currentMachine();
    return machine === undefined ? own : machine.globals[name as string];
  };
  getters.add(get);
  defineProperty(globalThis, name, {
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

const globalsOfNode = (): readonly PropertyKey[] =>
  Reflect.ownKeys(globalThis).filter((name) => !delegated.has(name) && !belongsToHost(name));

/** Turns Node's lazy globals into plain values. Their setters would store a machine's value for all machines. */
function loadLazyGlobals(): void {
  for (const name of globalsOfNode()) {
    const { get, enumerable = false } = getOwnPropertyDescriptor(globalThis, name) as PropertyDescriptor;
    if (get === undefined) continue;
    const value: unknown = Reflect.get(globalThis, name);
    defineProperty(globalThis, name, { value, enumerable, writable: true, configurable: true });
  }
}

function trackBuiltIns(): void {
  for (const name of globalsOfNode()) trackWithClasses(Reflect.get(globalThis, name));
  for (const id of ['events', 'stream', 'string_decoder']) {
    const exports = sharedModule(`node:${id}`) as object;
    trackWithClasses(exports);
    nameClasses(id, exports);
  }
  trackWithClasses(getPrototypeOf(Uint8Array));
  for (const one of [inspect, inspect.defaultOptions, inspect.styles, inspect.colors, types]) track(one);
  // The prototypes of these values have no global name.
  const generators = [(function* () {})(), (async function* () {})()];
  const iterators = [[].values(), new Map().values(), new Set().values(), ''[Symbol.iterator]()];
  for (const value of [...generators.map((one) => getPrototypeOf(one) as object), ...iterators, async () => {}])
    for (let one = getPrototypeOf(value); one !== null && !isTracked(one); one = getPrototypeOf(one)) track(one);
}
