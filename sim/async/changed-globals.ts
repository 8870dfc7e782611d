/** The two steps by which sim/run/lasting-state.ts finds out whether inline nodes depend on a global that they share. */
import { valueAt } from '../base/collections.ts';
import type { Globals } from '../world/event-loop.ts';
import { override, restore, type Key } from './overlay.ts';

const descriptors = (): Record<Key, PropertyDescriptor | undefined> => Object.getOwnPropertyDescriptors(globalThis);

/** Node defines many globals as getters, which replace themselves with their value on first use. */
function isUnchanged(key: Key, before: PropertyDescriptor | undefined, now: PropertyDescriptor | undefined): boolean {
  if (before === undefined || now === undefined) return before === now;
  if (before.get === undefined || now.get !== undefined)
    return Object.is(before.value, now.value) && before.get === now.get;
  const value: unknown = before.get.call(globalThis);
  restore(globalThis, key, now);
  return value === now.value;
}

/** Returns a function that adds the globals that have changed since this call to `changed`. */
export function watchGlobals(changed: Globals): () => void {
  const before = descriptors();
  return () => {
    const now = descriptors();
    for (const key of new Set([...Reflect.ownKeys(before), ...Reflect.ownKeys(now)]))
      if (now[key]?.configurable !== false && !isUnchanged(key, before[key], now[key])) changed.set(key, before[key]);
  };
}

/** Gives each boot its own value of these globals, until the returned function is called. Other code gets the last one set. */
export function separateGlobals(globals: Globals, boot: () => object | undefined): () => void {
  const accessors: PropertyDescriptorMap = {};
  for (const [key, before] of globals) {
    const present = Object.getOwnPropertyDescriptor(globalThis, key);
    const initial: unknown = before?.get === undefined ? before?.value : before.get.call(globalThis);
    restore(globalThis, key, present);
    const values = new Map<object | undefined, unknown>();
    accessors[key] = {
      get: () => valueAt(values, boot(), () => initial),
      set: (value: unknown) => void values.set(boot(), value).set(undefined, value),
    };
  }
  return override(globalThis, accessors);
}
