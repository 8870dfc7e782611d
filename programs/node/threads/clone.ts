/**
 * The structured clone algorithm, for values that can contain simulated ports. Containers are copied here, and all
 * other objects by V8.
 */
import { types } from 'node:util';
import { bindingOf } from '../realm/internals.ts';

type Members = Record<PropertyKey, unknown>;

const cloneNatively = structuredClone;
const { toString } = Object.prototype;
const typedArrayTag = Object.getOwnPropertyDescriptor(Object.getPrototypeOf(Uint8Array.prototype), Symbol.toStringTag);

/** Whether Node has its own rule for cloning this object, as it has for a `Blob` or a `URL`. */
function isPlatformObject(value: Members): boolean {
  const { privateSymbols } = bindingOf<{ readonly privateSymbols: Readonly<Record<string, symbol>> }>('util');
  const { messaging_clone_symbol: clone } = bindingOf<{ readonly messaging_clone_symbol: symbol }>('symbols');
  const mode = privateSymbols['transfer_mode_private_symbol'];
  return clone in value || (mode !== undefined && value[mode] !== undefined);
}

const isOrdinary = (value: object): boolean =>
  (Array.isArray(value) || toString.call(value) === '[object Object]') && !isPlatformObject(value as Members);

function copyView(view: ArrayBufferView, buffer: ArrayBuffer): object {
  if (types.isDataView(view)) return new DataView(buffer, view.byteOffset, view.byteLength);
  const Class = (globalThis as Members)[typedArrayTag?.get?.call(view) as string] as Uint8ArrayConstructor;
  return new Class(buffer, view.byteOffset, (view as Uint8Array).length);
}

/** Returns a deep copy. `substitute` returns the replacement of an object that must not be copied. */
export function clone(root: unknown, substitute: (value: object) => object | undefined): unknown {
  const copies = new Map<object, object>();
  const remember = <T extends object>(value: object, made: T): T => {
    copies.set(value, made);
    return made;
  };
  const copyObject = (value: object): object => {
    if (types.isProxy(value)) return cloneNatively(value);
    if (types.isSharedArrayBuffer(value)) return value;
    if (ArrayBuffer.isView(value)) return remember(value, copyView(value, copy(value.buffer) as ArrayBuffer));
    if (types.isMap(value)) {
      const map = remember(value, new Map());
      for (const [key, item] of [...Map.prototype.entries.call(value)]) map.set(copy(key), copy(item));
      return map;
    }
    if (types.isSet(value)) {
      const set = remember(value, new Set());
      for (const item of [...Set.prototype.values.call(value)]) set.add(copy(item));
      return set;
    }
    if (!isOrdinary(value)) return remember(value, cloneNatively(value));
    const made = remember(value, Array.isArray(value) ? new Array(value.length) : {}) as Members;
    for (const key of Object.keys(value)) {
      const item = copy((value as Members)[key]);
      if (key in made) Reflect.defineProperty(made, key, { value: item, ...ORDINARY_PROPERTY });
      else made[key] = item;
    }
    return made;
  };
  const copy = (value: unknown): unknown => {
    if (typeof value === 'function' || typeof value === 'symbol') return cloneNatively(value);
    if (typeof value !== 'object' || value === null) return value;
    return copies.get(value) ?? substitute(value) ?? copyObject(value);
  };
  return copy(root);
}

const ORDINARY_PROPERTY = { writable: true, enumerable: true, configurable: true };

/** Detaches array buffers, and throws Node's error for anything else. */
export function detach(objects: readonly object[]): void {
  if (objects.length > 0) cloneNatively(undefined, { transfer: objects as ArrayBuffer[] });
}
