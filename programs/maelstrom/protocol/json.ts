/**
 * JSON that keeps integers of any size. Go nodes use 64-bit ids and timestamps, which `JSON.parse` would round, so that
 * distinct values would become equal.
 */
import { isRecord } from '../../../sim/base/objects.ts';

/** A JSON value. An integer is a bigint if, and only if, a number cannot represent it safely. */
export type Json = null | boolean | number | bigint | string | readonly Json[] | JsonObject;

export interface JsonObject {
  readonly [field: string]: Json | undefined;
}

export const isList = (value: Json | undefined): value is readonly Json[] => Array.isArray(value);

export const isInteger = (value: Json | undefined): value is number | bigint =>
  typeof value === 'bigint' || Number.isInteger(value);

/** Returns an integer in its JSON representation. */
export const integerOf = (n: bigint): number | bigint => (Number.isSafeInteger(Number(n)) ? Number(n) : n);

/** Matches every text that has a number which may not be a safe integer or a fraction. */
const HAS_LARGE_NUMBER = /\d{16}|\d[eE]\+?\d/;

/**
 * Parses JSON and keeps large integers exact.
 * @throws SyntaxError if the text is not JSON.
 */
export function parseJson(text: string): Json {
  return JSON.parse(text, HAS_LARGE_NUMBER.test(text) ? keepExact : undefined) as Json;
}

function keepExact(_name: string, value: unknown, { source = '' }: { readonly source?: string } = {}): unknown {
  if (typeof value !== 'number' || Math.abs(value) <= Number.MAX_SAFE_INTEGER) return value;
  if (/^-?\d+$/.test(source)) return BigInt(source);
  // JSON has no infinity, so a number that overflows becomes the largest one.
  return Number.isFinite(value) ? value : Math.sign(value) * Number.MAX_VALUE;
}

function write(value: Json, isSorted: boolean): string {
  if (typeof value === 'bigint') return String(value);
  // The exponent keeps a large floating-point number from being read back as an integer.
  if (typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER) return value.toExponential();
  if (isList(value)) return `[${value.map((item) => write(item, isSorted)).join(',')}]`;
  if (!isRecord(value)) return JSON.stringify(value);
  const names = Object.keys(value).filter((name) => value[name] !== undefined);
  if (isSorted) names.sort();
  return `{${names.map((name) => `${JSON.stringify(name)}:${write(value[name] as Json, isSorted)}`).join(',')}}`;
}

/** Serialises a value on one line, with large integers exact. */
export const formatJson = (value: Json): string => write(value, false);

/** Returns a string that is equal for two values if, and only if, they are structurally equal. */
export const identityOf = (value: Json): string => write(value, true);

/** Returns the start of a value's JSON, for messages. */
export function excerptOf(value: Json | undefined): string {
  const text = value === undefined ? 'nothing' : formatJson(value);
  return text.length > 120 ? `${text.slice(0, 117)}...` : text;
}

/** Orrery's plain data may be nested 100 levels deep, including the structures that contain it. */
const MAX_PLAIN_DEPTH = 64;

/**
 * Converts a value for histories, traces and reports, which `JSON.stringify` must be able to write. A large integer
 * becomes a string such as `'9007199254740993n'`, and a very deeply nested part becomes its JSON text.
 */
export function toPlain(value: Json | undefined, depth = 0): unknown {
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value !== 'object' || value === null) return value;
  if (depth >= MAX_PLAIN_DEPTH) return identityOf(value);
  if (isList(value)) return value.map((item) => toPlain(item, depth + 1));
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, toPlain(item, depth + 1)]));
}
