/**
 * Guards the functions of a scenario against endless loops. They depend only on the parameters and on the seed's randomness. One
 * that has returned without using the latter will return again, and needs no guard until the parameters change.
 */
import { parsePeriod } from '../base/time.ts';
import { DEFAULT_EVENT_TIMEOUT } from '../kernel/limits.ts';
import { activeHost } from '../world/host/calls.ts';
import { World } from '../world/world.ts';
import type { Scenario } from './scenario.ts';
import { withinTimeout } from './hangs/callback-guard.ts';

type Params = Readonly<Record<string, unknown>>;
type BuildContext = Parameters<Scenario['build']>[0];

let isEnabled = true;

/** Programs call it when they are loaded. Their `build` compiles code and starts services, which must not be interrupted. */
export const disableFunctionGuards = (): void => void (isEnabled = false);

const isSame = (one: Params | undefined, other: Params): boolean =>
  one !== undefined && Object.keys(other).every((name) => one[name] === other[name]);

/** The interrupted call has added nodes to its world. */
const buildAgain = ({ build }: Scenario, context: BuildContext): unknown =>
  build({ ...context, world: new World({ seed: (context.world as World).seed }) });

/** A short limit is meant for events, whereas `build` may compile a node's file. */
function limitsOf({ eventTimeout }: Scenario['limits']): Scenario['limits'] {
  const isLonger =
    eventTimeout !== undefined && parsePeriod(eventTimeout, 'limits.eventTimeout') > DEFAULT_EVENT_TIMEOUT;
  return isLonger ? { eventTimeout } : {};
}

export function withGuardedFunctions(scenario: Scenario): Scenario {
  let isRandom = false;
  const guard = <A, R>(
    name: string,
    call: (argument: A) => R,
    paramsOf: (argument: A) => Params,
  ): ((argument: A) => R) => {
    let last: Params | undefined;
    // A copy of the scenario can have other limits.
    return function (this: Partial<Scenario> | undefined, argument) {
      const params = paramsOf(argument);
      if (!isEnabled || (!isRandom && isSame(last, params))) return call(argument);
      const draws = activeHost()?.draws;
      const again = name === 'build' ? (): unknown => buildAgain(scenario, argument as BuildContext) : undefined;
      const result = withinTimeout({
        name,
        limits: limitsOf(this?.limits ?? scenario.limits),
        call: () => call(argument),
        again,
      });
      isRandom ||= activeHost()?.draws !== draws;
      last = params;
      return result;
    };
  };
  const ofParams = <R>(name: string, call: (params: Params) => R): typeof call => guard(name, call, (params) => params);
  const ofContext = <A, R>(name: string, call: (context: A) => R): typeof call =>
    guard(name, call, (context) => (context as Partial<BuildContext> | undefined)?.params ?? {});
  const { audits, steadyState, warnings, assumptions, nemesis } = scenario as Required<Scenario>;
  return {
    ...scenario,
    duration: ofParams('duration', scenario.duration),
    build: ofContext('build', scenario.build),
    faults: ofContext('faults', scenario.faults),
    checks: ofContext('checks', scenario.checks),
    audits: ofContext('audits', audits),
    steadyState: ofContext('steadyState', steadyState),
    warnings: ofParams('warnings', warnings),
    assumptions: ofParams('assumptions', assumptions),
    expect: ofParams('expect', scenario.expect),
    nemesis: { ...nemesis, limits: ofContext('nemesis.limits', nemesis.limits) },
  };
}
