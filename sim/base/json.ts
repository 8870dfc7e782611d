/**
 * Canonical JSON and deep copies of plain data: JSON values, plus Map, Set, undefined and non-finite numbers.
 *
 * Canonical JSON sorts object keys, so equal states have equal text regardless of the order in which their fields were
 * created. Maps and Sets keep their insertion order, because a simulation fills them deterministically and code may
 * depend on that order.
 */
import { copyBuiltIn } from './built-in.ts';
import { byName } from './by-name.ts';
import { SimulationError } from './errors.ts';
import { RecordShapes } from './record-shapes.ts';

/** State that is not plain data, such as a class instance. It provides its own snapshot. */
export interface Opaque {
  /** Returns the value as plain data, for digests and reports. */
  snapshot(): unknown;
}

export const isOpaque = (value: object): value is Opaque => typeof (value as Partial<Opaque>).snapshot === 'function';

/**
 * Serialises plain data as JSON with sorted keys.
 * @throws SimulationError if the value contains a function, a symbol or a cycle.
 */
export function canonicalJson(value: unknown): string {
  return typeof value === 'object' && value !== null ? new CanonicalWriter().write(value) : scalar(value);
}

/** Matches strings that need no escaping in JSON. */
const PLAIN = /^[ !#-[\]-~]*$/;

function scalar(value: unknown): string {
  if (typeof value === 'string') return PLAIN.test(value) ? `"${value}"` : JSON.stringify(value);
  if (typeof value === 'number') {
    if (Number.isInteger(value) && value !== 0) return String(value);
    return Number.isFinite(value) ? (Object.is(value, -0) ? '-0' : String(value)) : `"${value}"`;
  }
  if (typeof value === 'boolean') return value ? 'true' : 'false';
  if (value === undefined || value === null) return 'null';
  return typeof value === 'bigint' ? `"${value}n"` : rejectNonPlainData(value);
}

/** Throws SimulationError if a value is nested so deeply that it is probably cyclic. */
export function checkDepth(depth: number): void {
  if (depth > 100)
    throw new SimulationError(
      'plain-data',
      'state and payloads must be plain data: found a cycle, or more than 100 levels of nesting',
    );
}

/** Throws the SimulationError for a value that is not plain data. */
export function rejectNonPlainData(value: unknown): never {
  throw new SimulationError('plain-data', `state and payloads must be plain data: found a ${typeof value}`);
}

/**
 * Detects a list of strings and integers, such as a transaction's read. `JSON.stringify` writes it in one call, with
 * the same result as `scalar`.
 */
function isLongAndFlat(items: readonly unknown[]): boolean {
  if (items.length < 4) return false;
  for (const item of items) if (typeof item !== 'string' && !(Number.isInteger(item) && item !== 0)) return false;
  return true;
}

/**
 * Does the work of `canonicalJson`. Keep one for many similar values, so that their keys are sorted once. It joins
 * strings with `+`, which V8 does without copying.
 */
export class CanonicalWriter {
  /** Caches each sorted key with its quotes and colon. */
  private readonly shapes = new RecordShapes((key) => `${scalar(key)}:`);

  write(value: unknown): string {
    return this.any(value, 0);
  }

  private object(value: object, depth: number): string {
    checkDepth(depth);
    if (Array.isArray(value)) return isLongAndFlat(value) ? JSON.stringify(value) : `[${this.items(value, depth)}]`;
    if (value instanceof Map) return `{"Map":[${this.entries(value, depth)}]}`;
    if (value instanceof Set) return `{"Set":[${this.items([...value], depth)}]}`;
    if (ArrayBuffer.isView(value)) return `[${Array.from(value as Uint8Array).join(',')}]`;
    if (isOpaque(value)) return this.any(value.snapshot(), depth);
    return this.record(value as Record<string, unknown>, depth);
  }

  private any(value: unknown, depth: number): string {
    return typeof value === 'object' && value !== null ? this.object(value, depth + 1) : scalar(value);
  }

  private items(items: readonly unknown[], depth: number): string {
    let text = '';
    for (let i = 0; i < items.length; i++)
      text += i === 0 ? this.any(items[i], depth) : `,${this.any(items[i], depth)}`;
    return text;
  }

  private entries(map: ReadonlyMap<unknown, unknown>, depth: number): string {
    let text = '';
    for (const [key, item] of map) {
      text += `${text === '' ? '' : ','}[${this.any(key, depth)},${this.any(item, depth)}]`;
    }
    return text;
  }

  private record(record: Readonly<Record<string, unknown>>, depth: number): string {
    const { sorted, parts } = this.shapes.of(record, depth);
    let text = '';
    for (let i = 0; i < sorted.length; i++) {
      const field = record[sorted[i] as string];
      if (field !== undefined) text += `${text === '' ? '' : ','}${parts[i]}${this.any(field, depth)}`;
    }
    return `{${text}}`;
  }
}

/**
 * Returns a deep copy of plain data. Use it for any part of the state that is sent:
 * `ctx.send(ref, 'log', { entries: copyOf(state.log) })`. It works on both raw state and immer drafts. An `Opaque`
 * value is replaced by its snapshot.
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
  if (prototype !== Object.prototype) {
    if (value instanceof Map) return copyMap(value);
    if (value instanceof Set) return copySet(value);
    const builtIn = prototype === null ? undefined : copyBuiltIn(value);
    if (builtIn !== undefined) return builtIn;
  }
  if (isOpaque(value)) return copyOf(value.snapshot());
  const record = value as Readonly<Record<string, unknown>>;
  return prototype === Object.prototype ? copyRecord(record) : copyTable(record, prototype === null);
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
