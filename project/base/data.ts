/** Reads values of unknown shape from parsed YAML. A value of the wrong shape counts as absent. */
import { isRecord } from '../../sim/base/objects.ts';
import { ConfigError } from '../../sim/index.ts';

export type Fields = Readonly<Record<string, unknown>>;

export const fieldsOf = (value: unknown): Fields => (isRecord(value) ? value : {});

/** Returns the value at a path of keys, such as `deploy.replicas`. */
export const at = (value: unknown, path: string): unknown =>
  path.split('.').reduce((inner, key) => fieldsOf(inner)[key], value) ?? undefined;

/** A single value counts as a list of one. */
export const listOf = (value: unknown): readonly unknown[] =>
  Array.isArray(value) ? value : value === undefined || value === null ? [] : [value];

/** Joins the scalars in a value with spaces. Maps are ignored. */
export const textOf = (value: unknown): string =>
  Array.isArray(value) ? value.map(textOf).join(' ') : typeof value === 'object' ? '' : String(value ?? '');

export const textAt = (value: unknown, path: string): string => textOf(at(value, path));

export const listAt = (value: unknown, path: string): readonly unknown[] => listOf(at(value, path));

/** Compose also accepts a boolean as a string, since a variable can supply it. */
export const isTrue = (value: unknown): boolean => /^(?:true|y|yes|on)$/i.test(textOf(value));

export const unique = <T>(items: Iterable<T>): T[] => [...new Set(items)];

/** Like `Map.groupBy`, for items that belong to several groups. */
export function groupByEach<T, K>(items: Iterable<T>, keysOf: (item: T) => readonly K[]): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const item of items) {
    for (const key of unique(keysOf(item))) {
      if (!groups.has(key)) groups.set(key, []);
      groups.get(key)?.push(item);
    }
  }
  return groups;
}

/** Joins names for a message, and abridges a long list. */
export const formatList = (names: readonly string[], max = 12): string =>
  names.length <= max ? names.join(', ') : `${names.slice(0, max).join(', ')} and ${names.length - max} more`;

/**
 * Parses a count, which may be written as a string. An empty value is absent.
 * @throws ConfigError if the value is anything else.
 */
export function countOf(value: unknown, where: string): number | undefined {
  if (value === undefined || value === null || value === '') return undefined;
  if (typeof value !== 'object' && /^\d{1,15}$/.test(String(value).trim())) return Number(value);
  throw new ConfigError(where, value, 'an integer of at least 0, such as 3');
}

/** The factor for each suffix of a quantity. */
export type Units = ReadonlyMap<string, number>;

/**
 * Parses a quantity such as `500m` or `1.5Gi`. An empty value or zero is absent.
 * @throws ConfigError if the value is not a number with one of the suffixes.
 */
export function quantityOf(value: unknown, units: Units, where: string, example: string): number | undefined {
  if (value === undefined || value === null || value === '') return undefined;
  const [, digits, suffix = ''] =
    /^\+?([\d.]{1,30}(?:[eE][+-]?\d{1,2})?) ?([a-zA-Z]*)$/.exec(textOf(value).trim()) ?? [];
  const amount = Number(digits) * (suffix === '' ? 1 : (units.get(suffix) ?? NaN));
  if (Number.isNaN(amount)) throw new ConfigError(where, value, `a quantity such as ${example}`);
  return amount === 0 ? undefined : amount;
}
