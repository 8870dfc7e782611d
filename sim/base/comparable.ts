/**
 * The equality by which checks compare users' values. Digests need the insertion order of Sets and Maps, so canonical
 * JSON keeps it. A check must ignore it, because correct replicas receive the same updates in different orders.
 */
import { builtInTypeOf, hasJson } from './built-in.ts';
import { canonicalJson, isOpaque } from './json.ts';
import { truncate } from './text.ts';

/**
 * Matches the canonical JSON of every value that contains a Set, a Map, −0 or a built-in object such as a Date, which
 * it writes as `{}`. Other values need no copy.
 */
const HAS_OTHER_FORMS = /\{"(?:Set|Map)":|\{\}|-0(?:[,\]}]|$)/;

function sortedByJson<T>(items: readonly T[]): T[] {
  return items
    .map((item) => ({ item, json: canonicalJson(item) }))
    .sort((a, b) => (a.json < b.json ? -1 : Number(a.json > b.json)))
    .map(({ item }) => item);
}

/** Returns a copy in which the contents of built-in objects are fields. Unless `isExact`, equal values get one form. */
function normalised(value: unknown, isExact: boolean): unknown {
  if (typeof value !== 'object' || value === null) return value === 0 && !isExact ? 0 : value;
  const copy = (item: unknown): unknown => normalised(item, isExact);
  if (Array.isArray(value) || ArrayBuffer.isView(value)) return Array.from(value as unknown[], copy);
  if (value instanceof Set || value instanceof Map) {
    const items = Array.from(value as Iterable<unknown>, copy);
    return { [value instanceof Set ? 'Set' : 'Map']: isExact ? items : sortedByJson(items) };
  }
  if (isOpaque(value)) return copy(value.snapshot());
  const type = builtInTypeOf(value);
  // A Date, a Temporal value, a URL or an instance with only private fields.
  if (hasJson(value) && (type === 'Date' || Object.keys(value).length === 0)) return { [type]: copy(value.toJSON()) };
  if (type === 'RegExp') return { RegExp: String(value) };
  if (type === 'ArrayBuffer') return { ArrayBuffer: new Uint8Array(value as ArrayBuffer) };
  return Object.fromEntries(Object.entries(value).map(([key, field]) => [key, copy(field)]));
}

/**
 * Returns canonical JSON in which Sets and Maps are sorted, −0 is 0 and Dates have their time. Do not use it in the
 * identity of a violation: known findings contain canonical JSON.
 */
export function comparableJson(value: unknown): string {
  const json = canonicalJson(value);
  return HAS_OTHER_FORMS.test(json) ? canonicalJson(normalised(value, false)) : json;
}

/** Like `comparableJson`, but a string is returned without quotes. */
export const comparableText = (value: unknown): string => (typeof value === 'string' ? value : comparableJson(value));

/** Returns canonical JSON in which Dates have their time. Use it to memoise code that may depend on insertion order. */
export function orderedJson(value: unknown): string {
  const json = canonicalJson(value);
  return json.includes('{}') ? canonicalJson(normalised(value, true)) : json;
}

const LONGEST_VALUE = 40;

/** Formats a value for a message, truncated if it is long. */
export const valueText = (value: unknown): string => truncate(orderedJson(value), LONGEST_VALUE);
