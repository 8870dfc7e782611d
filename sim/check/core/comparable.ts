/**
 * The equality by which checks compare users' values. Digests need the insertion order of Sets and Maps, so canonical
 * JSON keeps it. A check must ignore it, because correct replicas receive the same updates in different orders.
 */
import { canonicalJson, isOpaque } from '../../base/json.ts';

/** Matches the canonical JSON of every value that contains a Set, a Map or −0. Other values need no copy. */
const HAS_OTHER_FORMS = /\{"(?:Set|Map)":|-0(?:[,\]}]|$)/;

function sortedByJson<T>(items: readonly T[]): T[] {
  return items
    .map((item) => ({ item, json: canonicalJson(item) }))
    .sort((a, b) => (a.json < b.json ? -1 : Number(a.json > b.json)))
    .map(({ item }) => item);
}

function normalised(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value === 0 ? 0 : value;
  if (Array.isArray(value) || ArrayBuffer.isView(value)) return Array.from(value as unknown[], normalised);
  if (value instanceof Set) return new Set(sortedByJson(Array.from(value, normalised)));
  if (value instanceof Map) return new Map(sortedByJson(Array.from(value, normalised) as [unknown, unknown][]));
  if (isOpaque(value)) return normalised(value.snapshot());
  return Object.fromEntries(Object.entries(value).map(([key, field]) => [key, normalised(field)]));
}

/** Returns canonical JSON in which Sets and Maps are sorted and −0 is 0. */
export function comparableJson(value: unknown): string {
  const json = canonicalJson(value);
  return HAS_OTHER_FORMS.test(json) ? canonicalJson(normalised(value)) : json;
}

/** Prepares a value for code that compares objects by canonical JSON. */
export const comparable = (value: unknown): unknown =>
  typeof value === 'object' && HAS_OTHER_FORMS.test(canonicalJson(value)) ? normalised(value) : value;
