/**
 * Validates options objects: it rejects unknown fields, and describes required fields that are missing.
 *
 * Each options type has a table of its fields. The compiler compares the two, so an option that is added to only one of
 * them does not compile.
 */
import { ConfigError } from './errors.ts';
import { rejectUnknownFields } from './known-fields.ts';

/** The keys of `T`. For a union, the keys of all its members. */
type KeyOf<T> = T extends unknown ? keyof T : never;

/**
 * The description of a required option. If it starts with "a function" or "a list", the value's type is checked too.
 */
type Expected<V> = [V] extends [(...args: never[]) => unknown]
  ? `a function ${string}`
  : [V] extends [readonly unknown[]]
    ? `a list ${string}`
    : `${string} ${string}`;

/** Describes an optional flag. A string such as `'false'` would otherwise count as true. */
const FLAG = 'true or false';

/**
 * Lists all options of a type: `true` for an optional one, `'true or false'` for an optional flag, and a description of the
 * expected value for a required one.
 */
export type OptionFields<T> = {
  readonly [K in KeyOf<T>]: K extends keyof T
    ? {} extends Pick<T, K>
      ? true | Expected<NonNullable<T[K]>>
      : Expected<T[K]>
    : true;
};

/**
 * Validates an options object, and returns it.
 * @throws ConfigError if a field is unknown, or a required field is missing.
 */
export function checkOptions<T>(given: T, known: Readonly<Record<string, string | true>>, where: string): T {
  if (given !== undefined && (typeof given !== 'object' || given === null)) {
    throw new ConfigError(where, given, `an object with the fields ${Object.keys(known).join(', ')}`);
  }
  const options = (given ?? {}) as Readonly<Record<string, unknown>>;
  // This runs for each of up to 100,000 nodes, so it allocates no list unless there is an error.
  for (const field in options) {
    if (Object.hasOwn(options, field) && !Object.hasOwn(known, field))
      rejectUnknownFields({ [field]: options[field] }, Object.keys(known), where);
  }
  for (const field in known) {
    const expected = known[field];
    if (typeof expected === 'string' && !fits(options[field], expected)) {
      throw new ConfigError(`${where}.${field}`, options[field], expected);
    }
  }
  if (given === undefined) {
    throw new ConfigError(where, given, `an object with some of the fields ${Object.keys(known).join(', ')}`);
  }
  return given;
}

function fits(value: unknown, expected: string): boolean {
  if (expected === FLAG) return value === undefined || typeof value === 'boolean';
  if (expected.startsWith('a function ')) return typeof value === 'function';
  if (expected.startsWith('a list ')) return Array.isArray(value);
  return value !== undefined;
}

/** @throws ConfigError if `field` is set without the option `needed`, without which it has no effect. */
export function requireWith<T>(options: T, field: keyof T & string, needed: keyof T & string, where: string): void {
  if (options[field] !== undefined && options[needed] === undefined)
    throw new ConfigError(`${where}.${field}`, options[field], `no value, because it has no effect without ${needed}`);
}
