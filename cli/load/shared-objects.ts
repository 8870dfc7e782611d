/**
 * Finds out whether a scenario has left a trace in its thread. Its modules are evaluated again for each search, but the globals and
 * Node's modules are not, so a thread in which they have changed must not run another search.
 */
import { EventEmitter } from 'node:events';
import { builtinModules } from 'node:module';
import { getDefaultHighWaterMark } from 'node:stream';
import { inspect } from 'node:util';
import { OUTLINE_VARIABLE } from '../../harness/host/search-process.ts';
import { watchProperties } from '../../sim/async/changed-globals.ts';
import { recompiledBy } from '../../sim/async/node-file.ts';
import { isObject } from '../../sim/base/objects.ts';
import type { Global } from '../../sim/world/event-loop.ts';
import { originalOf } from '../../sim/world/host/calls.ts';
import type { HostFunction } from '../../sim/world/host/functions.ts';
import { mayShareModules } from './load-scenario.ts';

/** Loading these modules prints a warning or has other effects. */
const SKIPPED_MODULES = /^_|^node:|^(punycode|sys|wasi|domain|repl|cluster|trace_events|inspector)\b/;
/** The globals that Node defines as getters, and whose use prints no warning. */
const LAZY_GLOBALS = /^[A-Z]|^(crypto|performance|process)$/;
/** Node or the command changes these objects itself. */
const NODES_OWN = /\.(argv|mainModule|parentPort|moduleLoadList|_cache|_pathCache|Symbol\(k\w+\))$/;
/** From the global object, this reaches the members of a namespace such as `Intl`. A prototype counts as a part of its class. */
const DEPTH = 2;

const isOwner = (value: unknown): value is object => isObject(value) || typeof value === 'function';

const lazyGlobals = (): [string, unknown][] =>
  Object.getOwnPropertyNames(globalThis).flatMap((name) =>
    LAZY_GLOBALS.test(name) ? [[name, Reflect.get(globalThis, name)]] : [],
  );

/** No global leads to the prototypes of these values, which polyfills extend. */
const SAMPLES = {
  arrayIterator: [].values(),
  mapIterator: new Map().values(),
  setIterator: new Set().values(),
  stringIterator: ''[Symbol.iterator](),
  generator: function* (): Generator {},
  asyncGenerator: async function* (): AsyncGenerator {},
};

/** Returns the settings that Node keeps behind accessors and functions. */
const hiddenSettings = (): string =>
  JSON.stringify([
    process.cwd(),
    EventEmitter.defaultMaxListeners,
    inspect.defaultOptions,
    [false, true].map(getDefaultHighWaterMark),
    process.getBuiltinModule('node:buffer').INSPECT_MAX_BYTES,
  ]);

/** Returns the objects that all scenarios of a thread can reach, each with its shortest path. */
function sharedObjects(): [string, object][] {
  const modules = builtinModules.filter((name) => !SKIPPED_MODULES.test(name));
  const roots = [
    ...lazyGlobals(),
    ...Object.entries(SAMPLES),
    ...modules.map((name) => [name, process.getBuiltinModule(name)] as const),
  ];
  const found = new Map<object, { readonly path: string; readonly depth: number }>();
  const add = (path: string, value: unknown, depth: number): void => {
    if (isOwner(value) && depth <= DEPTH && !found.has(value) && !NODES_OWN.test(path))
      found.set(value, { path, depth });
  };
  add('globalThis', globalThis, 0);
  for (const [name, value] of roots) add(name, value, 1);
  for (const [owner, { path, depth }] of found) {
    add(`${path}.__proto__`, Object.getPrototypeOf(owner), depth);
    for (const key of Reflect.ownKeys(owner)) {
      const value: unknown = Object.getOwnPropertyDescriptor(owner, key)?.value;
      const isMethod = typeof value === 'function' && !/^[A-Z]/.test(String(key)) && depth > 0;
      if (!isMethod) add(`${path}.${String(key)}`, value, key === 'prototype' ? depth : depth + 1);
    }
  }
  return [...found].map(([owner, { path }]) => [path, owner]);
}

const unwrapped = (value: unknown): unknown =>
  typeof value === 'function' ? originalOf(value as HostFunction) : value;

/** The simulator leaves its wrappers in Node's modules, and restores inherited or missing properties of `process` by assignment. */
function isSimulators({ owner, key, before }: Global): boolean {
  const now = Object.getOwnPropertyDescriptor(owner, key);
  if (now === undefined || !('value' in now)) return false;
  const original = unwrapped(now.value);
  if (before === undefined) return owner === process && original === Object.getPrototypeOf(owner)[key];
  return before.get === undefined ? original === unwrapped(before.value) : original !== now.value;
}

const timerCount = (): number => process.getActiveResourcesInfo().filter((type) => type === 'Timeout').length;

export class SharedObjects {
  readonly #globals = lazyGlobals();
  readonly #changes = watchProperties(sharedObjects());
  readonly #timers = timerCount();
  readonly #settings = hiddenSettings();

  /** Forgets the files of a finished search. Returns whether the thread is as it was, so that it may run another. */
  reset(): boolean {
    recompiledBy(() => {});
    return (
      !mayShareModules() &&
      timerCount() === this.#timers &&
      hiddenSettings() === this.#settings &&
      this.#globals.every(([name, value]) => Object.is(Reflect.get(globalThis, name), value)) &&
      this.#changes().every(([name, global]) => name.endsWith(OUTLINE_VARIABLE) || isSimulators(global))
    );
  }
}
