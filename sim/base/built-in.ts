/** Copies the built-in objects whose contents are not properties. */

/** Returns `Date`, `RegExp` and so on. Unlike `instanceof`, it also works for the objects of another realm, as in Jest. */
export const builtInTypeOf = (value: object): string => Object.prototype.toString.call(value).slice(8, -1);

/** Copies binary data, a date, a Temporal value or a regular expression. Returns undefined for any other object. */
export function copyBuiltIn(value: object): object | undefined {
  if (ArrayBuffer.isView(value)) {
    // The `slice` of a Buffer returns a view of the same memory.
    if ('length' in value) return Uint8Array.prototype.slice.call(value);
    return new DataView(value.buffer.slice(value.byteOffset, value.byteOffset + value.byteLength));
  }
  const type = builtInTypeOf(value);
  if (type === 'ArrayBuffer' || type === 'SharedArrayBuffer') return (value as ArrayBuffer).slice(0);
  if (type.startsWith('Temporal.'))
    return (value.constructor as unknown as { from(value: object): object }).from(value);
  return type === 'Date' || type === 'RegExp' ? Reflect.construct(value.constructor, [value]) : undefined;
}

export const hasJson = (value: object): value is { toJSON(): unknown } =>
  typeof Reflect.get(value, 'toJSON') === 'function';
