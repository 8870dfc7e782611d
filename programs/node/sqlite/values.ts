/** Moves SQL values between JavaScript and SQLite's memory. */
import type { Wasm } from './webassembly.ts';

/** A bigint is an INTEGER, and a number is a REAL. Each driver converts these to its own types. */
export type Value = null | bigint | number | string | Uint8Array;

const INTEGER = 1;
const REAL = 2;
const TEXT = 3;
const BLOB = 4;
/** Makes SQLite copy a string or a blob. */
const TRANSIENT = -1;

export const fitsInt64 = (value: bigint): boolean => BigInt.asIntN(64, value) === value;

const ACCESSORS = {
  column: ['column_type', 'column_int64', 'column_double', 'column_text', 'column_blob', 'column_bytes'],
  value: ['value_type', 'value_int64', 'value_double', 'value_text', 'value_blob', 'value_bytes'],
} as const;

/** Reads a column of the current row, or an argument of a function. */
export function readValue(wasm: Wasm, kind: 'column' | 'value', ...source: readonly number[]): Value {
  const { c } = wasm;
  const [typeOf, int64, double, text, blob, bytes] = ACCESSORS[kind];
  const type = c[typeOf](...source);
  if (type === INTEGER) return c[int64](...source);
  if (type === REAL) return c[double](...source);
  if (type !== TEXT && type !== BLOB) return null;
  const start = c[type === TEXT ? text : blob](...source);
  const end = start + c[bytes](...source);
  return type === TEXT ? wasm.bytes.toString('utf8', start, end) : new Uint8Array(wasm.bytes.subarray(start, end));
}

/** Binds a parameter, or sets the result of a function. */
export function writeValue(wasm: Wasm, kind: 'bind' | 'result', value: Value, ...target: readonly number[]): number {
  const { c } = wasm;
  if (value === null) return c[`${kind}_null`](...target);
  if (typeof value === 'bigint') return c[`${kind}_int64`](...target, value);
  if (typeof value === 'number') return c[`${kind}_double`](...target, value);
  const write = c[`${kind}_${typeof value === 'string' ? 'text' : 'blob'}`];
  return wasm.lend(value, (address, length) => write(...target, address, length, TRANSIENT));
}

/** Converts a value as the npm drivers do: a blob to a Buffer, and an integer to a number unless `asBigInt` is set. */
export function toJavaScript(value: Value, asBigInt = false): unknown {
  if (typeof value === 'bigint') return asBigInt ? value : Number(value);
  return value instanceof Uint8Array ? Buffer.from(value.buffer, value.byteOffset, value.length) : value;
}
