/** The definition of a YAML field. The parser, its errors, parameters, the JSON Schema and the reference manual are all derived from it. */
import type { Values } from './design.ts';
import { MAX_COUNT, MAX_DELAY, MAX_FACTOR, type FieldLimit } from './limits.ts';
import { term, type Aliases, type Term } from './terms.ts';
import { coreCount, count, countFromZero, distribution, factor, slowdown, type ValueType } from './value-types.ts';

/** Special words such as `never`, each with the value that it stands for. `null` means that the field is treated as absent. */
export type Keywords = Readonly<Record<string, unknown>>;

interface FieldOptions {
  /** The special words that the field accepts. By default they are derived from its default and its value type. */
  readonly keywords?: Keywords;
  /** The largest accepted value. By default it is derived from the value type. */
  readonly limit?: FieldLimit;
  /** The name in the parameter of its variants, if released results have another one than `name`. */
  readonly param?: string;
  /** The name of a field that can replace this required one. */
  readonly replacedBy?: string;
  /** The value is the name of a component of this type, or of one of these types. */
  readonly refersTo?: string | readonly string[];
  /** The value is a count of which more is better. It may have a range, as in `4 (3 to 6)`. */
  readonly isCapacity?: true;
  /** The product and its setting from which the default is taken, such as `nginx: proxy_read_timeout`. */
  readonly source?: string;
  /** The value is the interval of a periodic event, which occurs once per node or once per node and callee. */
  readonly ticks?: 'per node' | 'per callee';
}

interface Presence {
  /** The default value, written as in YAML. */
  readonly default?: string;
  /** Describes the behaviour without the field, if no default value is applied here. */
  readonly absent?: string;
  readonly isRequired?: true;
}

/** `T` is the type of the value that `valueOf` returns. */
export interface Field<T = unknown> extends Term, FieldOptions, Presence {
  readonly type: ValueType;
  /** One or two full sentences. */
  readonly description: string;
  /** The parsed default. */
  readonly fallback?: T;
}

export type FieldSettings = Aliases & FieldOptions;

/** Defines a field that always has a value, because it is required or has a default. */
export function field<T>(
  name: string,
  type: ValueType<T>,
  description: string,
  settings: FieldSettings & ({ readonly default: string } | { readonly isRequired: true }),
): Field<T>;
/** Defines a field that may have no value. */
export function field<T>(
  name: string,
  type: ValueType<T>,
  description: string,
  settings: FieldSettings & { readonly absent: string },
): Field<T | undefined>;
export function field(name: string, type: ValueType, description: string, settings: FieldSettings & Presence): Field {
  const fallback = settings.default === undefined ? undefined : type.parse(settings.default);
  return { ...settings, ...term(name, settings), type, description, fallback };
}

type Owner = { readonly values: Values; readonly defaults?: Values | undefined };

/** Returns the value of a field of a component, call or fault, or the default of its preset or of the field. The parser has already checked the type. */
export const valueOf = <T>({ values, defaults }: Owner, { key, fallback }: Field<T>): T =>
  (values[key] ?? defaults?.[key] ?? fallback) as T;

/** Returns the value that the design sets, ignoring the default. */
export const givenValue = <T>({ values }: Owner, { key }: Field<T>): T | undefined => values[key] as T | undefined;

export const isSet = ({ values }: Owner, { key }: Term): boolean => values[key] !== undefined;

/** Returns the default as the manual prints it. Undefined for a required field. */
export const defaultText = (one: Field): string | undefined => one.default ?? one.absent;

export function fieldLimit({ limit, type }: Field): FieldLimit | undefined {
  if (limit !== undefined) return limit;
  if (type === distribution) return MAX_DELAY;
  if (type === factor || type === slowdown) return MAX_FACTOR;
  return type === count || type === coreCount || type === countFromZero ? MAX_COUNT : undefined;
}
