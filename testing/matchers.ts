/** Matchers for Jest, Vitest and other test runners with `expect.extend`: `expect(run(scenario, options)).toHold()`. */
import { isAssertionName } from '../sim/check/core/assertions.ts';
import { isCheckNamed } from '../sim/check/core/check-id.ts';
import type { Verdict } from '../sim/check/core/verdict.ts';
import { exceptionFor, withIntendedLine } from '../sim/base/diagnostics/exceptions.ts';
import { NO_CHECKS } from '../sim/base/diagnostics/vacuity.ts';
import { ConfigError } from '../sim/base/errors.ts';
import { hint } from '../sim/base/nearest.ts';
import { originOf } from '../sim/run/origins.ts';
import { nemesisOf } from '../sim/run/topology-of.ts';
import type { RunResult } from '../sim/run/result.ts';
import { warnOnPass } from './pass-warnings.ts';
import { commandOf, failureText } from './failure-text.ts';
import type { HoldOptions, ReplayOptions } from './matcher-types.ts';
import { orAborted } from '../sim/run/aborted-run.ts';

/** The result that a matcher returns to the test runner. */
export interface MatcherResult {
  readonly pass: boolean;
  message(): string;
}

const resultFrom = (received: unknown, matcher: string): RunResult => {
  const result = received as Partial<RunResult> | null | undefined;
  if (
    typeof result !== 'object' ||
    result === null ||
    !Array.isArray(result.verdicts) ||
    typeof result.digest !== 'string'
  ) {
    throw new ConfigError(`expect(…).${matcher}`, received, 'the result of a run');
  }
  return result as RunResult;
};

/**
 * Returns the verdicts that a matcher considers. `sometimes` checks measure coverage and not correctness, so they count
 * only on request. Liveness checks count only if every fault has healed.
 */
const evaluated = (result: RunResult, exercised: boolean): readonly Verdict[] =>
  result.verdicts.filter(({ kind }) => {
    if (kind === 'sometimes') return exercised;
    return result.healedAt !== undefined || (kind !== 'eventually' && kind !== 'slo');
  });

function acceptsNoChecks(result: RunResult): boolean {
  const scenario = originOf(result);
  return scenario !== undefined && exceptionFor(nemesisOf(scenario, result.params).exceptions, NO_CHECKS) !== undefined;
}

/** Passes if every check held and none is undecided. */
function toHold(received: unknown, options: HoldOptions = {}): MatcherResult {
  const result = resultFrom(typeof received === 'function' ? orAborted(received as () => unknown) : received, 'toHold');
  const broken = evaluated(result, options.exercised === true).filter(({ status }) => status !== 'held');
  const names = broken.map(({ check }) => check).join(', ');
  if (result.verdicts.length + (result.notApplicable?.length ?? 0) === 0 && !acceptsNoChecks(result)) {
    const headline = `${result.scenario} is undecided: ${withIntendedLine(NO_CHECKS.message, [NO_CHECKS])}`;
    return { pass: false, message: () => failureText(headline, result, [], options.scenario) };
  }
  if (broken.length === 0) warnOnPass(result);
  return {
    pass: broken.length === 0,
    message: () =>
      broken.length === 0
        ? failureText(`${result.scenario} holds, and was expected not to`, result, [], options.scenario)
        : failureText(`${result.scenario} does not hold: ${names}`, result, broken, options.scenario),
  };
}

/** Passes if the named check is violated or, without a name, if any considered check is. */
function toViolate(received: unknown, check?: string, options: ReplayOptions = {}): MatcherResult {
  const result = resultFrom(received, 'toViolate');
  const names = result.verdicts.map((verdict) => verdict.check);
  if (
    check !== undefined &&
    !isAssertionName(check) &&
    !result.verdicts.some((verdict) => isCheckNamed(verdict, check))
  ) {
    throw new ConfigError('toViolate: check', check, `one of ${names.join(', ')}${hint(check, names)}`);
  }
  const asked =
    check === undefined ? evaluated(result, false) : result.verdicts.filter((verdict) => isCheckNamed(verdict, check));
  const violated = asked.filter(({ status }) => status === 'violated');
  if (violated.length > 0) warnOnPass(result);
  const what = check === undefined ? 'violates no check' : `does not violate ${check}`;
  return {
    pass: violated.length > 0,
    message: () =>
      violated.length > 0
        ? failureText(`${result.scenario} was expected not to violate this`, result, violated, options.scenario)
        : failureText(`${result.scenario} ${what}`, result, asked, options.scenario),
  };
}

/** Passes if both runs have the same digest. */
function toBeIdenticalTo(received: unknown, expected: unknown, { scenario }: ReplayOptions = {}): MatcherResult {
  const result = resultFrom(received, 'toBeIdenticalTo');
  const other = resultFrom(expected, 'toBeIdenticalTo');
  const line = (of: RunResult): string =>
    `${of.digest} · ${of.status} · ${of.operations.length} operations · ${of.network.sent} messages · ${scenario === undefined ? `seed ${of.seed}` : commandOf(of, scenario)}`;
  const pass = result.digest === other.digest;
  return {
    pass,
    message: () =>
      [`the runs are ${pass ? '' : 'not '}identical`, `  received ${line(result)}`, `  expected ${line(other)}`].join(
        '\n',
      ),
  };
}

/** Orrery's matchers. Register them with `expect.extend(orreryMatchers)`. A direct call does not throw: use `expectRun`. */
export const orreryMatchers = { toHold, toViolate, toBeIdenticalTo };
