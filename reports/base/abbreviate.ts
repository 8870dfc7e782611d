/** Abbreviates a state value to one line. Long collections show their last items, which are the newest. */
import { canonicalJson } from '../../sim/base/values/json.ts';
import { truncate } from '../../sim/base/text.ts';

const LONGEST = 160;
const LAST_ITEMS = 3;
/** An object is abbreviated field by field only if it has at least this many characters available. */
const SHORTEST_PART = 60;
/** An object with more fields than this is truncated as a whole. */
const MAX_FIELDS = 12;

export function abbreviate(value: unknown, longest = LONGEST): string {
  if (value === undefined) return '–';
  if (Array.isArray(value) && value.length > LAST_ITEMS + 1) {
    const end = value.slice(-LAST_ITEMS).map((item) => abbreviate(item, longest / LAST_ITEMS));
    return `${value.length} items: … ${end.join(', ')}`;
  }
  if (value instanceof Map && value.size > LAST_ITEMS + 1) {
    const end = [...value]
      .slice(-LAST_ITEMS)
      .map(([key, item]) => `${plain(key)}: ${abbreviate(item, longest / LAST_ITEMS)}`);
    return `${value.size} entries: … ${end.join(', ')}`;
  }
  if (value instanceof Set && value.size > LAST_ITEMS + 1) {
    return `${value.size} members: … ${[...value].slice(-LAST_ITEMS).map(plain).join(', ')}`;
  }
  const text = plain(value);
  if (
    text.length > longest &&
    isObjectLiteral(value) &&
    longest >= SHORTEST_PART &&
    Object.keys(value).length <= MAX_FIELDS
  ) {
    // Abbreviate each field, so that a nested log shows its end rather than its start.
    const entries = Object.entries(value).filter(([, part]) => part !== undefined);
    const space = Math.max(SHORTEST_PART / 2, longest / Math.max(1, entries.length));
    const parts = entries.map(([key, part]) => `${JSON.stringify(key)}:${abbreviate(part, space)}`);
    return truncate(`{${parts.join(',')}}`, longest * 1.5);
  }
  return truncate(text, longest);
}

export const isObjectLiteral = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype;

const plain = (value: unknown): string => {
  try {
    return canonicalJson(value);
  } catch {
    return String(value);
  }
};
