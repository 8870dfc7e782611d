/** Reads and copies the built-in objects whose contents are not properties. */
import { builtInTypeOf } from './kinds.ts';

const BOXES = ['Boolean', 'Number', 'String', 'BigInt'];
const BUFFERS = ['ArrayBuffer', 'SharedArrayBuffer'];
/** The string of each is all of its contents. */
const TEXTS = ['RegExp', 'URL', 'URLSearchParams', 'Intl.Locale'];
const LISTS = ['Headers', 'FormData'];
/** The constructor of each makes a copy. */
const CONSTRUCTED = ['Date', 'Headers', ...TEXTS];

export const bytesOf = (view: ArrayBufferView): Uint8Array =>
  new Uint8Array(view.buffer, view.byteOffset, view.byteLength);

/** The fields of errors that are not enumerable, and hold other values. */
export const INNER_ERRORS: readonly string[] = ['cause', 'errors', 'error', 'suppressed'];

/** A stack trace differs between machines, so it is no part of the value. */
function fieldsOfError(error: Error): object {
  const inner = INNER_ERRORS.map((key) => [key, Reflect.get(error, key) as unknown]);
  return { name: error.name, message: error.message, ...Object.fromEntries(inner), ...(error as object) };
}

/** Returns the contents as simpler data, or undefined for any other object. */
export function contentsOfBuiltIn(value: object): unknown {
  const type = builtInTypeOf(value);
  if (type === 'Date' || type.startsWith('Temporal.')) return (value as { toJSON(): unknown }).toJSON();
  if (TEXTS.includes(type)) return String(value);
  if (LISTS.includes(type)) return [...(value as Iterable<unknown>)];
  if (BOXES.includes(type)) return value.valueOf();
  if (BUFFERS.includes(type)) return new Uint8Array(value as ArrayBuffer);
  if (type === 'DataView') return bytesOf(value as DataView);
  return type === 'Error' || type === 'DOMException' ? fieldsOfError(value as Error) : undefined;
}

/** Copies a built-in object that holds no other objects. Returns undefined for any other object. */
export function copyBuiltIn(value: object): object | undefined {
  if (ArrayBuffer.isView(value)) {
    // The `slice` of a Buffer returns a view of the same memory.
    if ('length' in value) return Uint8Array.prototype.slice.call(value);
    return new DataView(bytesOf(value).slice().buffer);
  }
  const type = builtInTypeOf(value);
  if (BUFFERS.includes(type)) return (value as ArrayBuffer).slice(0);
  if (BOXES.includes(type)) return Object(value.valueOf()) as object;
  if (type.startsWith('Temporal.'))
    return (value.constructor as unknown as { from(value: object): object }).from(value);
  return CONSTRUCTED.includes(type) ? Reflect.construct(value.constructor, [value]) : undefined;
}

/** Copies an object of the platform that only `structuredClone` can copy, such as a Blob or a CryptoKey. */
export function copyNative(value: object): object | undefined {
  const type = builtInTypeOf(value);
  if (type === 'Object') return undefined;
  try {
    const copy = structuredClone(value);
    return builtInTypeOf(copy) === type ? copy : undefined;
  } catch {
    return undefined;
  }
}
