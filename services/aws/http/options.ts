/** Validation that the options of buckets and queues share. */
import { ConfigError, nearest } from '../../../sim/internal.ts';

/** Reads a list of names, or an object with options for each name. */
export function namedEntries<T extends object>(
  given: readonly string[] | Readonly<Record<string, T>>,
  where: string,
  isName: (name: string) => boolean,
  expectedName: string,
): readonly (readonly [string, Partial<T>])[] {
  if (typeof given !== 'object' || given === null)
    throw new ConfigError(where, given, "a list of names, such as ['orders'], or an object with options for each name");
  const entries = Array.isArray(given) ? given.map((name: string) => [name, {}] as const) : Object.entries(given);
  for (const [name] of entries)
    if (typeof name !== 'string' || !isName(name)) throw new ConfigError(where, name, expectedName);
  return entries;
}

export function listFrom<T>(
  given: readonly T[],
  where: string,
  fits: (one: T) => boolean,
  expected: string,
): readonly T[] {
  if (Array.isArray(given) && given.every(fits)) return given;
  throw new ConfigError(where, given, expected);
}

export function booleanFrom(given: unknown, where: string): boolean {
  if (typeof given === 'boolean') return given;
  throw new ConfigError(where, given, 'true or false');
}

export function suggestion(name: unknown, known: Iterable<string>): string {
  const close = nearest(String(name), [...known]);
  return close === undefined ? '' : `; did you mean "${close}"?`;
}
