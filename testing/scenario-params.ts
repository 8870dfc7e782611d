/** Generates parameter values for a scenario, within its declared bounds. */
import * as fc from 'fast-check';
import { isAccepted } from '../sim/base/errors.ts';
import { ms } from '../sim/base/time.ts';
import type { Param } from '../sim/run/params.ts';
import type { Scenario } from '../sim/run/scenario.ts';
import { nemesisOf } from '../sim/run/topology-of.ts';
import type { Arbitrary } from './arbitrary.ts';

/** The values of a scenario's parameters, by name. */
export type ScenarioParams = Readonly<Record<string, unknown>>;

/** Without a declared bound, values range up to this multiple of the default. */
const REACH = 4;

function numbers({ kind, default: usual, bounds = {} }: Param<number>): fc.Arbitrary<number> {
  const { min = Math.min(-REACH * Math.abs(usual), -REACH), max = Math.max(REACH * Math.abs(usual), REACH) } = bounds;
  return kind === 'count'
    ? fc.integer({ min, max: Math.max(min, max) })
    : fc.double({ min, max: Math.max(min, max), noNaN: true, noDefaultInfinity: true });
}

function durations({ default: usual }: Param<number>): fc.Arbitrary<number> {
  const whole = Math.max(1, Math.floor(usual / ms(1)));
  return fc.integer({ min: Math.ceil(whole / REACH), max: whole * REACH }).map((n) => ms(n));
}

function values(param: Param<unknown>): fc.Arbitrary<unknown> {
  switch (param.kind) {
    case 'count':
    case 'number':
      return numbers(param as Param<number>);
    case 'duration':
      return durations(param as Param<number>);
    case 'flag':
      return fc.boolean();
    case 'choice':
      return fc.constantFrom(...(param.choices ?? [param.default]));
    case 'text':
      return fc.constant(param.default);
  }
}

const isUsable = (scenario: Scenario, params: ScenarioParams): boolean => {
  return isAccepted(() => nemesisOf(scenario, params));
};

/**
 * Creates a fast-check arbitrary for a scenario's parameters. Each has its default value half of the time, and shrinks
 * to it. Parameters in `fixed` are not varied. A number without a declared bound ranges up to 4 times its default, and
 * a duration from a quarter to 4 times. Combinations that the scenario rejects are filtered out.
 */
export function scenarioParams(scenario: Scenario, fixed: ScenarioParams = {}): Arbitrary<ScenarioParams> {
  const drawn = Object.entries(scenario.params).map(([name, param]): [string, fc.Arbitrary<unknown>] => [
    name,
    Object.hasOwn(fixed, name)
      ? fc.constant(fixed[name])
      : fc.oneof({ withCrossShrink: true }, fc.constant(param.default), values(param)),
  ]);
  return fc.record(Object.fromEntries(drawn), { noNullPrototype: true }).filter((params) => isUsable(scenario, params));
}
