/** Parameters of a scenario: typed, with defaults and bounds, readable from the command line. */
import { ConfigError } from '../base/errors.ts';
import { hint } from '../base/nearest.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { durationText, parseDuration, type Duration, type Micros } from '../base/time.ts';

export interface Param<T> {
  readonly kind: 'count' | 'number' | 'flag' | 'duration' | 'choice' | 'text';
  readonly default: T;
  /** What it means, with bounds, for `--help`. */
  readonly doc: string;
  /** The smallest and the largest number, where they are declared. */
  readonly bounds?: { readonly min?: number; readonly max?: number };
  /** The words of a choice. */
  readonly choices?: readonly T[];
  /** Present when the values are text that stands for a quantity, such as `70/s`. */
  readonly scale?: ParamScale;
  /** Reads a value, also from text. Throws ConfigError naming `field`. */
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
  /** The parameter's value for an amount. */
  valueAt(amount: number): string;
  /** The amount that a text such as `70/s` stands for; undefined if it is not one. */
  amountOf(text: string): number | undefined;
}

export type ParamSpecs = Readonly<Record<string, Param<unknown>>>;
export type ParamsOf<D> = { readonly [K in keyof D]: D[K] extends Param<infer T> ? T : never };

export interface Bounds {
  /** Smallest value (included). */
  readonly min?: number;
  /** Largest value (included). */
  readonly max?: number;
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
  const expected = (kind === 'count' ? 'a whole number' : 'a number') + boundsText(bounds);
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

/** A whole number; at least 0 unless bounds say otherwise. */
export const count = (fallback: number, bounds: Bounds = {}): Param<number> =>
  numeric('count', fallback, { min: 0, ...bounds });

/** A finite number. */
export const number = (fallback: number, bounds: Bounds = {}): Param<number> => numeric('number', fallback, bounds);

/** true or false. */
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

/** A duration. */
export const span = (fallback: Duration, doc = ''): Param<Micros> => ({
  kind: 'duration',
  default: parseDuration(fallback, 'default'),
  doc: `${doc} (a duration, such as ${durationText(parseDuration(fallback, 'default'))})`.trim(),
  parse: (value, field) =>
    parseDuration(typeof value === 'string' && /^\d+$/.test(value) ? Number(value) : value, field),
});

/** One of a few words. `const`: else they widen to `string` where a list of parameters is expected. */
export const choice = <const T extends string>(fallback: T, values: readonly T[], doc = ''): Param<T> => ({
  kind: 'choice',
  default: fallback,
  doc: `${doc} (${values.join(' | ')})`.trim(),
  choices: values,
  parse(value, field) {
    if (values.includes(value as T)) return value as T;
    throw new ConfigError(field, value, `one of ${values.join(', ')}`);
  },
});

/** Parameters that a scenario accepts without declaring them, such as every field of a YAML design. They have no defaults. */
export interface OpenParams {
  /** The parameter with its canonical name, which may be a declared one. Throws ConfigError naming `field` if there is none. */
  find(name: string, value: unknown, field: string): NamedParam;
  /** Checks the values of all parameters together. Throws ConfigError. */
  check(values: Readonly<Record<string, unknown>>): void;
}

export interface NamedParam {
  readonly name: string;
  readonly param: Param<unknown>;
}

/** A registered symbol: scenarios and the engine that runs them may come from different bundles. */
const OPEN = Symbol.for('orrery.openParams');

const openParamsOf = (specs: ParamSpecs): OpenParams | undefined => (specs as { readonly [OPEN]?: OpenParams })[OPEN];

/** The declared parameters plus open ones. Only the declared ones are enumerable, so lists and forms show only those. */
export const withOpenParams = <D extends ParamSpecs>(declared: D, open: OpenParams): D =>
  Object.defineProperty({ ...declared }, OPEN, { value: open });

/** Whether a scenario accepts parameters that it does not declare. */
export const hasOpenParams = (specs: ParamSpecs): boolean => openParamsOf(specs) !== undefined;

/** The declared or open parameter with this name. Throws ConfigError naming `field` and `value` if there is none. */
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

/** Fills in defaults and checks what is given. Throws ConfigError naming an unknown or wrong parameter. */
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
