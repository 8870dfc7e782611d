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

/** Marks a deprecated option name in a table of options. */
export interface RenamedOption {
  readonly renamedTo: string;
}

/** Declares a deprecated option name: `checkOptions` moves its value to the option `name`. */
export const renamedTo = (name: string): RenamedOption => ({ renamedTo: name });

/**
 * Lists all options of a type: `true` for an optional one, a description of the expected value for a required one, and
 * `renamedTo(…)` for a deprecated name. A required option with a deprecated name is optional in its type, so that either name compiles.
 */
export type OptionFields<T> = {
  readonly [K in KeyOf<T>]: K extends keyof T
    ? {} extends Pick<T, K>
      ? true | RenamedOption | Expected<NonNullable<T[K]>>
      : Expected<T[K]>
    : true;
};

/**
 * Validates an options object and returns it with deprecated names replaced by the current ones.
 * @throws ConfigError if a field is unknown, a required field is missing, or an option is given under both of its names.
 */
export function checkOptions<T>(
  given: T,
  known: Readonly<Record<string, string | true | RenamedOption>>,
  where: string,
): T {
  const current = (): string[] => Object.keys(known).filter((field) => typeof known[field] !== 'object');
  if (given !== undefined && (typeof given !== 'object' || given === null)) {
    throw new ConfigError(where, given, `an object with the fields ${current().join(', ')}`);
  }
  let options = (given ?? {}) as Readonly<Record<string, unknown>>;
  // This runs for each of up to 100,000 nodes, so it allocates no list unless there is an error.
  for (const field in options) {
    if (!Object.hasOwn(options, field)) continue;
    if (!Object.hasOwn(known, field)) rejectUnknownFields({ [field]: options[field] }, current(), where);
    const entry = known[field];
    if (typeof entry === 'object') options = withCurrentName(options, field, entry.renamedTo, where);
  }
  for (const field in known) {
    const expected = known[field];
    if (typeof expected === 'string' && !fits(options[field], expected)) {
      throw new ConfigError(`${where}.${field}`, options[field], expected);
    }
  }
  if (given === undefined) {
    throw new ConfigError(where, given, `an object with some of the fields ${current().join(', ')}`);
  }
  return options as T;
}

function withCurrentName(
  options: Readonly<Record<string, unknown>>,
  old: string,
  name: string,
  where: string,
): Readonly<Record<string, unknown>> {
  const { [old]: value, ...others } = options;
  if (value === undefined) return others;
  if (others[name] !== undefined)
    throw new ConfigError(`${where}.${old}`, value, `only \`${name}\`, which replaces \`${old}\``);
  return { ...others, [name]: value };
}

function fits(value: unknown, expected: string): boolean {
  if (expected.startsWith('a function ')) return typeof value === 'function';
  if (expected.startsWith('a list ')) return Array.isArray(value);
  return value !== undefined;
}
