/** Reads and replaces the direct contents of any object, as a flat list. Records and Maps alternate keys and values. */
import { builtInTypeOf } from '../../base/values/kinds.ts';
import { copyBuiltIn } from '../../base/values/built-in.ts';

export type Contents = ArrayLike<unknown>;

interface Timestamp {
  getTime(): number;
  setTime(time: unknown): void;
}

function bytesOf(data: ArrayBufferView | ArrayBuffer): Uint8Array {
  // A buffer that has been transferred is empty, and allows no new view.
  if (data.byteLength === 0) return new Uint8Array(0);
  return ArrayBuffer.isView(data)
    ? new Uint8Array(data.buffer, data.byteOffset, data.byteLength)
    : new Uint8Array(data);
}

export function contentsOf(value: object): Contents {
  if (Array.isArray(value)) return value.slice();
  const contents: unknown[] = [];
  if (value.constructor !== Object) {
    if (ArrayBuffer.isView(value)) return bytesOf(value).slice();
    if (value instanceof Set) return [...value];
    if (value instanceof Map) {
      for (const [key, item] of value) contents.push(key, item);
      return contents;
    }
    const type = builtInTypeOf(value);
    if (type === 'ArrayBuffer') return bytesOf(value as ArrayBuffer).slice();
    if (type === 'Date') return [(value as Timestamp).getTime()];
  }
  for (const key of Object.keys(value)) {
    const field = Object.getOwnPropertyDescriptor(value, key);
    if (field?.get === undefined) contents.push(key, field?.value);
  }
  return contents;
}

export function hasContents(value: object, contents: Contents): boolean {
  const now = Array.isArray(value) ? value : contentsOf(value);
  if (now.length !== contents.length) return false;
  for (let i = 0; i < now.length; i++) if (!Object.is(now[i], contents[i])) return false;
  return true;
}

export function setContents(value: object, contents: Contents): void {
  if (Array.isArray(value)) {
    Reflect.set(value, 'length', contents.length);
    for (let i = 0; i < contents.length; i++) Reflect.set(value, i, contents[i]);
  } else if (ArrayBuffer.isView(value) || builtInTypeOf(value) === 'ArrayBuffer') {
    const bytes = bytesOf(value as ArrayBufferView | ArrayBuffer);
    if (bytes.length >= contents.length) bytes.set(contents as ArrayLike<number>);
  } else if (value instanceof Set) {
    value.clear();
    for (let i = 0; i < contents.length; i++) value.add(contents[i]);
  } else if (value instanceof Map) {
    value.clear();
    for (let i = 0; i < contents.length; i += 2) value.set(contents[i], contents[i + 1]);
  } else if (builtInTypeOf(value) === 'Date') {
    (value as Timestamp).setTime(contents[0]);
  } else {
    const old = contentsOf(value);
    for (let i = 0; i < old.length; i += 2) Reflect.deleteProperty(value, old[i] as string);
    for (let i = 0; i < contents.length; i += 2) Reflect.set(value, contents[i] as string, contents[i + 1]);
  }
}

/** Returns a new object of the same class, for `setContents` to fill. */
export function blankLike(value: object): object {
  const prototype: object | null = Object.getPrototypeOf(value);
  if (Array.isArray(value)) return Object.setPrototypeOf([], prototype);
  if (value instanceof Map) return Object.setPrototypeOf(new Map(), prototype);
  if (value instanceof Set) return Object.setPrototypeOf(new Set(), prototype);
  const builtIn = copyBuiltIn(value);
  if (builtIn !== undefined) return builtIn;
  const hidden = Object.entries(Object.getOwnPropertyDescriptors(value)).filter(
    ([, { get, enumerable }]) => get !== undefined || enumerable === false,
  );
  return Object.create(prototype, Object.fromEntries(hidden));
}
