/** Scenario parameters. They are typed, have defaults and bounds, and can be set from the command line. */
import { ConfigError, isAccepted } from '../base/errors.ts';
import { hint } from '../base/nearest.ts';
import { isRecord } from '../base/objects.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { durationText, parseDuration, type Duration, type Micros } from '../base/time.ts';

/** The declaration of a scenario parameter with values of type `T`. */
export interface Param<T> {
  readonly kind: 'count' | 'number' | 'flag' | 'duration' | 'choice' | 'text';
  readonly default: T;
  /** The description for `--help`, including the bounds. */
  readonly doc: string;
  /** The minimum and maximum of a numeric parameter, if declared. */
  readonly bounds?: { readonly min?: number; readonly max?: number };
  /** The allowed values of a `choice` parameter. */
  readonly choices?: readonly T[];
  /** Present if the values are strings that represent a quantity, such as `70/s`. */
  readonly scale?: ParamScale;
  /**
   * Parses a value, which may be a string.
   * @throws ConfigError for `field` if the value is invalid.
   */
  parse(value: unknown, field: string): T;
}

/** Converts between amounts and the values of a parameter, so that `capacity` can search it. */
export interface ParamScale {
  /** The unit of amounts: `/s`, `us`, `%`, `x`, or empty for a count. */
  readonly unit: string;
  /** Whether amounts are integers. */
  readonly isWhole: boolean;
  /** The amount at which a search starts. */
  readonly start: number;
  /** Returns the parameter's value for an amount. */
  valueAt(amount: number): string;
  /** Parses a string such as `70/s`. Returns undefined if it is not a valid amount. */
  amountOf(text: string): number | undefined;
}

/** The parameter declarations of a scenario, by name. */
export type ParamSpecs = Readonly<Record<string, Param<unknown>>>;
/** The type of the values of the declared parameters `D`. */
export type ParamsOf<D> = { readonly [K in keyof D]: D[K] extends Param<infer T> ? T : never };

/** The range and description of a numeric parameter. */
export interface Bounds {
  /**
   * The smallest allowed value.
   * @defaultValue `0` for a `count`, and no limit for a `number`.
   */
  readonly min?: number;
  /**
   * The largest allowed value.
   * @defaultValue No limit.
   */
  readonly max?: number;
  /**
   * The description for `--help`.
   * @defaultValue None.
   */
  readonly doc?: string;
}

const BOUNDS: OptionFields<Bounds> = { min: true, max: true, doc: true };

const boundsText = ({ min, max }: Bounds): string =>
  min !== undefined && max !== undefined
    ? ` from ${min} to ${max}`
    : min !== undefined
      ? ` of at least ${min}`
      : max !== undefined
        ? ` of at most ${max}`
        : '';

const numeric = (kind: 'count' | 'number', fallback: number, bounds: Bounds): Param<number> => {
  checkOptions(bounds, BOUNDS, kind);
  const expected = (kind === 'count' ? 'an integer' : 'a number') + boundsText(bounds);
  const parse = (value: unknown, field: string): number => {
    const n = typeof value === 'string' && /^-?\d+(\.\d+)?(e-?\d+)?$/i.test(value.trim()) ? Number(value) : value;
    const ok =
      typeof n === 'number' &&
      Number.isFinite(n) &&
      (kind !== 'count' || Number.isSafeInteger(n)) &&
      n >= (bounds.min ?? -Infinity) &&
      n <= (bounds.max ?? Infinity);
    if (!ok) throw new ConfigError(field, value, expected);
    return n;
  };
  const { min, max } = bounds;
  return {
    kind,
    default: parse(fallback, 'default'),
    doc: `${bounds.doc ?? ''} (${expected})`.trim(),
    bounds: { ...(min === undefined ? {} : { min }), ...(max === undefined ? {} : { max }) },
    parse,
  };
};

/** Declares an integer parameter with a default value. Its minimum is 0 unless `bounds` sets another. */
export const count = (fallback: number, bounds: Bounds = {}): Param<number> =>
  numeric('count', fallback, { min: 0, ...bounds });

/** Declares a parameter that is a finite number, with a default value. */
export const number = (fallback: number, bounds: Bounds = {}): Param<number> => numeric('number', fallback, bounds);

/** Declares a boolean parameter with a default value. */
export const flag = (fallback: boolean, doc = ''): Param<boolean> => ({
  kind: 'flag',
  default: fallback,
  doc: `${doc} (true or false)`.trim(),
  parse(value, field) {
    if (value === true || value === 'true') return true;
    if (value === false || value === 'false') return false;
    throw new ConfigError(field, value, 'true or false');
  },
});

/** Declares a duration parameter with a default value. */
export const span = (fallback: Duration, doc = ''): Param<Micros> => ({
  kind: 'duration',
  default: parseDuration(fallback, 'default'),
  doc: `${doc} (a duration, such as ${durationText(parseDuration(fallback, 'default'))})`.trim(),
  parse: (value, field) =>
    parseDuration(typeof value === 'string' && /^\d+$/.test(value) ? Number(value) : value, field),
});

/**
 * Declares a parameter that is one of a fixed set of strings, with a default value. `const` keeps the type from
 * widening to `string`.
 */
export const choice = <const T extends string>(fallback: T, values: readonly T[], doc = ''): Param<T> => {
  if (!Array.isArray(values))
    throw new ConfigError(
      'choice',
      fallback,
      "the default and then a list of all values, as in choice('a', ['a', 'b'])",
    );
  return {
    kind: 'choice',
    default: fallback,
    doc: `${doc} (${values.join(' | ')})`.trim(),
    choices: values,
    parse(value, field) {
      if (values.includes(value as T)) return value as T;
      throw new ConfigError(field, value, `one of ${values.join(', ')}`);
    },
  };
};

/** Returns a declaration for a default value, as code. */
function declarationFor(value: unknown): string {
  if (typeof value === 'boolean') return `flag(${value})`;
  if (typeof value === 'number') return `${Number.isInteger(value) && value >= 0 ? 'count' : 'number'}(${value})`;
  if (typeof value === 'string')
    return isAccepted(() => parseDuration(value, '')) ? `span('${value}')` : `choice('${value}', ['${value}', …])`;
  return Array.isArray(value) && typeof value[0] === 'string' ? declarationFor(value[0]) : 'count(3)';
}

/**
 * Returns the parameters of a scenario.
 * @throws ConfigError if one has not been declared with `flag`, `count` or the like.
 */
export function checkParamSpecs(specs: ParamSpecs, field: string): ParamSpecs {
  if (!isRecord(specs)) throw new ConfigError(field, specs, 'an object of parameters, such as { fixed: flag(false) }');
  for (const [name, given] of Object.entries<unknown>(specs)) {
    if (isRecord(given) && typeof given['parse'] === 'function') continue;
    const example = declarationFor(isRecord(given) ? given['default'] : given);
    const expected = `a parameter from flag(), count(), number(), span() or choice(), such as ${example}`;
    throw new ConfigError(`${field}.${name}`, given, expected);
  }
  return specs;
}

/** Parameters that a scenario accepts without declaring them, such as every field of a YAML design. They have no defaults. */
export interface OpenParams {
  /**
   * Returns the parameter and its canonical name, which may be that of a declared parameter.
   * @throws ConfigError for `field` if there is none.
   */
  find(name: string, value: unknown, field: string): NamedParam;
  /**
   * Validates the values of all parameters together.
   * @throws ConfigError if the combination is invalid.
   */
  check(values: Readonly<Record<string, unknown>>): void;
}

/** A parameter with its canonical name. */
export interface NamedParam {
  readonly name: string;
  readonly param: Param<unknown>;
}

/** The symbol is registered because a scenario and the engine that runs it may come from different bundles. */
const OPEN = Symbol.for('orrery.openParams');

const openParamsOf = (specs: ParamSpecs): OpenParams | undefined => (specs as { readonly [OPEN]?: OpenParams })[OPEN];

/**
 * Adds open parameters to the declared ones. Only the declared ones are enumerable, so lists and forms show only those.
 */
export const withOpenParams = <D extends ParamSpecs>(declared: D, open: OpenParams): D =>
  Object.defineProperty({ ...declared }, OPEN, { value: open });

/** Returns true if a scenario accepts parameters that it does not declare. */
export const hasOpenParams = (specs: ParamSpecs): boolean => openParamsOf(specs) !== undefined;

/**
 * Returns the declared or open parameter with this name.
 * @throws ConfigError for `field` if there is none.
 */
export function findParam(specs: ParamSpecs, name: string, value: unknown, field = `params.${name}`): NamedParam {
  if (Object.hasOwn(specs, name)) return { name, param: specs[name] as Param<unknown> };
  const open = openParamsOf(specs);
  if (open !== undefined) return open.find(name, value, field);
  const known = Object.keys(specs);
  throw new ConfigError(
    field,
    value,
    known.length === 0 ? 'no parameters at all' : `one of the parameters ${known.join(', ')}${hint(name, known)}`,
  );
}

/**
 * Parses the given parameter values and fills in the defaults.
 * @throws ConfigError if a parameter is unknown or invalid.
 */
export function readParams<D extends ParamSpecs>(specs: D, given: Readonly<Record<string, unknown>> = {}): ParamsOf<D> {
  const parsed = new Map<string, unknown>();
  for (const [typed, value] of Object.entries(given)) {
    const { name, param } = findParam(specs, typed, value);
    if (parsed.has(name)) throw new ConfigError(`params.${typed}`, value, `only one value for ${name}`);
    parsed.set(name, param.parse(value, `params.${typed}`));
  }
  const undeclared = [...parsed.keys()].filter((name) => !Object.hasOwn(specs, name)).toSorted();
  const values = Object.fromEntries(
    [...Object.keys(specs), ...undeclared].map((name) => [
      name,
      parsed.has(name) ? parsed.get(name) : specs[name]?.default,
    ]),
  );
  openParamsOf(specs)?.check(values);
  return values as ParamsOf<D>;
}
