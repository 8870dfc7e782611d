/** The parameter that a capacity search varies: its range, and how an amount becomes its value. */
import { ConfigError, isAccepted } from '../base/errors.ts';
import { hint } from '../base/nearest.ts';
import { findParam, hasOpenParams, readParams, type Param, type ParamScale } from '../run/params.ts';
import type { Scenario } from '../run/scenario.ts';
import type { CapacityOptions } from './capacity.ts';

export interface LoadAxis {
  /** The canonical name of the parameter. */
  readonly name: string;
  readonly unit: string;
  /** The bounds of the search. If one is undefined, the search finds it. */
  readonly from: number | undefined;
  readonly to: number | undefined;
  /** The first load to try. */
  readonly start: number;
  valueAt(load: number): number | string;
  /** Rounds a load to a valid value of the parameter, with no more digits than `precision` needs. */
  rounded(load: number, precision: number): number;
  /**
   * Returns `target`, or an intermediate load if the scenario rejects `target`. Returns `load` if it rejects them all.
   */
  towards(load: number, target: number): number;
}

type AxisOptions = Pick<CapacityOptions, 'load' | 'from' | 'to' | 'params'>;

/**
 * Creates the axis for the load parameter.
 * @throws ConfigError if the parameter or its range is invalid.
 */
export function loadAxis(scenario: Scenario, options: AxisOptions): LoadAxis {
  const { name, param } = loadParam(scenario, options.load);
  for (const [other, value] of Object.entries(options.params ?? {})) {
    if (value !== undefined && findParam(scenario.params, other, value).name === name)
      throw new ConfigError(`params.${other}`, value, 'no value, because the search varies this parameter');
  }
  const axis =
    param.scale === undefined ? numericAxis(name, param, options) : scaledAxis(scenario, name, param.scale, options);
  const { from, to } = axis;
  if (from !== undefined && to !== undefined && from >= to)
    throw new ConfigError('to', options.to ?? to, `more than from, which is ${axis.valueAt(from)}`);
  return axis;
}

const isNumeric = (param: Param<unknown> | undefined): boolean =>
  param?.kind === 'count' || param?.kind === 'number' || param?.scale !== undefined;

export const numericParams = (params: Scenario['params']): readonly string[] =>
  Object.keys(params).filter((name) => isNumeric(params[name]));

function loadParam({ params }: Scenario, load: string): ReturnType<typeof findParam> {
  if (hasOpenParams(params)) {
    const found = findParam(params, load, load, 'load');
    if (isNumeric(found.param)) return found;
    throw new ConfigError('load', load, 'a field that is a rate, a count, a duration, a percentage or a factor');
  }
  if (Object.hasOwn(params, load) && isNumeric(params[load])) return findParam(params, load, load);
  const numeric = numericParams(params);
  const expected = `a numeric parameter: ${numeric.join(', ') || 'there is none'}${hint(load, numeric)}`;
  throw new ConfigError('load', load, expected);
}

function numericAxis(name: string, param: Param<unknown>, options: AxisOptions): LoadAxis {
  const bound = (field: 'from' | 'to', own: number | undefined): number => {
    const given = options[field] ?? own;
    if (given === undefined)
      throw new ConfigError(field, undefined, `a number, because the parameter ${name} declares no such bound`);
    return param.parse(given, field) as number;
  };
  const from = bound('from', param.bounds?.min);
  return {
    name,
    unit: '',
    from,
    to: bound('to', param.bounds?.max),
    start: from,
    valueAt: (load) => load,
    rounded: (load) => (param.kind === 'count' ? Math.floor(load) : load),
    towards: (_load, target) => target,
  };
}

/** The maximum number of times that a step beyond the scenario's limits is halved. */
const SHORTENINGS = 4;

function scaledAxis(scenario: Scenario, name: string, scale: ParamScale, options: AxisOptions): LoadAxis {
  const check = (load: number): unknown =>
    readParams(scenario.params, { ...options.params, [name]: scale.valueAt(load) });
  const rounded = (load: number, precision = 0.02): number => {
    const short = Number(load.toPrecision(precision >= 0.02 ? 3 : precision >= 0.000_2 ? 5 : 12));
    return scale.isWhole ? Math.floor(scale.unit === '' ? load : short) : short;
  };
  const bound = (field: 'from' | 'to'): number | undefined => {
    const given = options[field];
    if (given === undefined) return undefined;
    const amount = typeof given === 'number' ? given : scale.amountOf(given.trim());
    if (amount === undefined) throw new ConfigError(field, given, `an amount such as ${scale.start}${scale.unit}`);
    check(amount);
    return amount;
  };
  const from = bound('from');
  const to = bound('to');
  const start = from ?? Math.min(scale.start, to ?? Infinity);
  check(start);
  const towards = (load: number, target: number): number => {
    for (let i = 0, next = target; i <= SHORTENINGS; i++, next = (load + next) / 2) {
      // A load that starts at 0 cannot be doubled.
      const candidate = load === 0 && target === 0 && from !== undefined ? scale.start : rounded(next);
      if (candidate > 0 && isAccepted(() => check(candidate))) return candidate;
    }
    return load;
  };
  return { name, unit: scale.unit, from, to, start, valueAt: scale.valueAt, rounded, towards };
}
