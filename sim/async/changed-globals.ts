/**
 * The two steps by which sim/run/lasting-state.ts finds out whether nodes depend on a global, or on a change of a built-in object,
 * that they share.
 */

import type { Global, Globals } from '../world/event-loop.ts';
import { realProcess } from './host-process.ts';
import { DATA, override, restore, type Key } from './overlay.ts';

type Named<T> = readonly [name: string, value: T];

/** The classes that libraries extend or replace parts of. */
const CLASSES = [Object, Array, String, Number, BigInt, Function, Date, Error, Map, Set, Promise, Symbol];

const ownersByName = (): Named<object>[] => [
  ...Object.entries({ globalThis, Math, JSON, Reflect }),
  ...CLASSES.flatMap((type) => [
    [type.name, type] as const,
    [`${type.name}.prototype`, type.prototype as object] as const,
  ]),
];

/** Node defines many globals as getters, which replace themselves with their value on first use. */
function valueOf({ owner, key, before }: Global): unknown {
  if (before?.get === undefined) return before?.value;
  const present = Object.getOwnPropertyDescriptor(owner, key);
  const value: unknown = before.get.call(owner);
  restore(owner, key, present);
  return value;
}

function isUnchanged(global: Global, now: PropertyDescriptor | undefined): boolean {
  const { before } = global;
  if (before === undefined || now === undefined) return before === now;
  return now.get === undefined ? Object.is(valueOf(global), now.value) : before.get === now.get;
}

/** V8 reads these without calling a getter. */
const isIgnored = (name: string): boolean => name === 'Error.stackTraceLimit' || name === 'Error.prepareStackTrace';

/** Returns a function that lists the properties of these objects that have changed since this call, by name. */
export function watchProperties(owners: readonly Named<object>[], skipped: readonly Key[] = []): () => Named<Global>[] {
  const keysOf = (owner: object): Key[] => Reflect.ownKeys(owner).filter((key) => !skipped.includes(key));
  const descriptorsOf = (owner: object): Map<Key, PropertyDescriptor | undefined> =>
    new Map(keysOf(owner).map((key) => [key, Object.getOwnPropertyDescriptor(owner, key)]));
  const all = owners.map(([path, owner]) => ({ path, owner, first: descriptorsOf(owner) }));
  return () => {
    const changed: Named<Global>[] = [];
    for (const { path, owner, first } of all)
      for (const key of [...first.keys(), ...keysOf(owner).filter((one) => !first.has(one))]) {
        const global = { owner, key, before: first.get(key) };
        if (!isUnchanged(global, Object.getOwnPropertyDescriptor(owner, key)))
          changed.push([`${path}.${String(key)}`, global]);
      }
    return changed;
  };
}

/** Reading the descriptor of one of these globals makes Node load undici, which takes as long as dozens of runs. */
const OF_UNDICI = ['FormData', 'Headers', 'Request', 'Response', 'MessageEvent', 'CloseEvent', 'ErrorEvent'];

const hasUndici = (): boolean =>
  (Reflect.get(realProcess(), 'moduleLoadList') as string[]).includes('NativeModule internal/deps/undici/undici');

/** Returns a function that adds the properties that have changed since this call to `changed`, if they can be replaced. */
export function watchGlobals(changed: Globals): () => void {
  const changes = watchProperties(ownersByName(), hasUndici() ? [] : OF_UNDICI);
  return () => {
    for (const [name, global] of changes())
      if (!isIgnored(name) && Object.getOwnPropertyDescriptor(global.owner, global.key)?.configurable !== false)
        changed.set(name, global);
  };
}

/**
 * Gives each boot its own value of these properties, until the returned function is called. Other code gets the last one set.
 *
 * That function removes the properties that no node has set. A module has set those once, and would in each real process.
 */
export function separateGlobals(globals: Globals, boot: () => object | undefined): () => void {
  const restores = [...globals].map(([name, global]) => {
    const { owner, key } = global;
    const initial = valueOf(global);
    const values = new Map<object | undefined, unknown>();
    const undo = override(owner, {
      [key]: {
        get: () => (values.has(boot()) ? values.get(boot()) : initial),
        set(this: object, value: unknown): void {
          if (Object.prototype.isPrototypeOf.call(owner, this)) Object.defineProperty(this, key, { ...DATA, value });
          else values.set(boot(), value).set(undefined, value);
        },
      },
    });
    return (): void => {
      undo();
      if (values.size === 0) globals.delete(name);
    };
  });
  return () => restores.forEach((undo) => undo());
}
