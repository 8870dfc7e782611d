/** Reads the `error` field of a recorded event, which may be a string, a keyword, a list or a whole exception. */
import { canonicalJson } from '../../base/values/json.ts';

/** Values that are nested deeper than this are abbreviated. */
const MAX_DEPTH = 16;

/** Returns the error as a string, in an object to spread into an event. The object is empty if there is no error. */
export function errorOf(value: unknown): { readonly error?: string } {
  if (value === undefined || value === null || value === '') return {};
  return { error: typeof value === 'string' ? value : canonicalJson(truncate(value, MAX_DEPTH)) };
}

function truncate(value: unknown, depth: number): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (depth === 0) return '…';
  if (Array.isArray(value)) return value.map((item) => truncate(item, depth - 1));
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, truncate(item, depth - 1)]));
}
