/** The fast deep copy of plain data, which models use. It neither keeps shared references nor allows cycles. */
import { byName } from '../by-name.ts';
import { SimulationError } from '../errors.ts';
import { copyBuiltIn, copyNative } from './built-in.ts';
import { classNameOf, hasHiddenState, hasJson, isInstance } from './kinds.ts';

/**
 * Returns a deep copy of plain data. Use it for any part of the state that is sent:
 * `ctx.send(ref, 'log', { entries: copyOf(state.log) })`. It works on both raw state and immer drafts. A class
 * instance becomes its public fields, or its `toJSON()` if it has private ones.
 */
export function copyOf<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value;
  return copyObject(value) as T;
}

function copyObject(value: object): unknown {
  if (Array.isArray(value)) {
    const copy: unknown[] = value.slice();
    for (let i = 0; i < copy.length; i++) {
      const item = copy[i];
      if (typeof item === 'object' && item !== null) copy[i] = copyObject(item);
    }
    return copy;
  }
  const prototype: unknown = Object.getPrototypeOf(value);
  const record = value as Readonly<Record<string, unknown>>;
  if (prototype === Object.prototype) return copyRecord(record);
  if (prototype === null) return copyTable(record, true);
  if (value instanceof Map) return copyMap(value);
  if (value instanceof Set) return copySet(value);
  return (
    copyBuiltIn(value) ?? (isInstance(value) && hasHiddenState(value) ? copyHidden(value) : copyTable(record, false))
  );
}

function copyHidden(instance: object): unknown {
  const copy = copyNative(instance) ?? (hasJson(instance) ? copyOf(instance.toJSON()) : undefined);
  if (copy !== undefined) return copy;
  throw new SimulationError(
    'plain-data',
    `copyOf cannot copy a ${classNameOf(instance)}: give it a toJSON(), or use plain data`,
  );
}

/** Copies an ordinary object in one pass. At a call site that sees every hidden class, this is faster than a spread. */
function copyRecord(record: Readonly<Record<string, unknown>>): unknown {
  const copy: Record<string, unknown> = {};
  for (const key in record) {
    const field = record[key];
    const value = typeof field === 'object' && field !== null ? copyObject(field) : field;
    if (key !== '__proto__') copy[key] = value;
    else Object.defineProperty(copy, key, { value, enumerable: true, writable: true, configurable: true });
  }
  return copy;
}

function copyMap(map: ReadonlyMap<unknown, unknown>): Map<unknown, unknown> {
  const copy = new Map<unknown, unknown>();
  for (const [key, item] of map) copy.set(copyOf(key), copyOf(item));
  return copy;
}

function copySet(set: ReadonlySet<unknown>): Set<unknown> {
  const copy = new Set<unknown>();
  for (const item of set) copy.add(copyOf(item));
  return copy;
}

/** Copies a dictionary, or the own fields of a class instance. */
function copyTable(table: Readonly<Record<string, unknown>>, inheritsNothing: boolean): unknown {
  // An object without a prototype treats `__proto__` as an ordinary key.
  const copy = byName();
  for (const key of Object.keys(table)) copy[key] = copyOf(table[key]);
  return inheritsNothing ? copy : { ...copy };
}
