/** Compares the verdicts of a run with what its scenario expects. */
import { typeAndScope } from '../base/check-type.ts';
import { ruleOf } from '../base/diagnostics/diagnostic.ts';
import { ConfigError } from '../base/errors.ts';
import { hint } from '../base/nearest.ts';
import { isAssertionName } from '../check/core/assertions.ts';
import { isCheckNamed } from '../check/core/check-id.ts';
import { NO_OPERATION_HANGS } from '../check/core/default-checks.ts';
import { titleAndId } from '../check/core/built-in-ids.ts';
import { GOODPUT_RECOVERS } from '../check/goodput.ts';
import type { Verdict } from '../check/core/verdict.ts';
import type { RunResult } from './result.ts';
import type { Expectation } from './scenario.ts';

type Named = Pick<Verdict, 'check' | 'id'>;
type Outcome = RunResult['expectation'];

/** Returns the checks that `name` refers to. `writes` also refers to its scoped versions, such as `writes (orders)`. */
function matching<T extends Named>(checks: readonly T[], name: string): readonly T[] {
  const exact = checks.filter((one) => isCheckNamed(one, name));
  if (exact.length > 0) return exact;
  return checks.filter(({ check, id = check }) => [check, id].some((one) => one.startsWith(`${name} (`)));
}

const titlesOf = (verdicts: readonly Verdict[], status: Verdict['status']): readonly string[] =>
  verdicts.filter((one) => one.status === status).map(({ check }) => check);

/**
 * Compares the verdicts with the expectation. `skipped` lists the checks that did not apply to the run.
 * @throws ConfigError if the expectation names an unknown check.
 */
export function compareExpectation(
  expected: Expectation,
  verdicts: readonly Verdict[],
  skipped: readonly Named[],
): Outcome {
  const violated = titlesOf(verdicts, 'violated');
  const undecided = titlesOf(verdicts, 'undecided');
  const resolve = (name: string): readonly string[] => {
    const found = matching(verdicts, name);
    const broken = titlesOf(found, 'violated');
    return broken.length > 0 ? broken : found.length > 0 ? found.map(({ check }) => check) : [name];
  };
  const names = expected.kind === 'holds' ? { checks: [], also: [] } : expected;
  const checks = names.checks.flatMap(resolve);
  const also = names.also.flatMap(resolve);
  const text =
    expected.kind === 'holds'
      ? 'holds'
      : checks.length === 0
        ? `may violate ${also.join(', ')}`
        : `violates ${checks.join(', ')}`;
  const outcome = (met: boolean, why: string): Outcome => ({
    text,
    checks,
    ...(also.length > 0 && { allowed: also }),
    met,
    why,
  });
  if (undecided.length > 0) return outcome(false, `undecided: ${undecided.join(', ')}`);
  const summary = violated.length === 0 ? 'every check holds' : `violated: ${violated.join(', ')}`;
  if (expected.kind === 'holds') return outcome(violated.length === 0, summary);
  rejectUnknown(names.checks, [...verdicts, ...skipped]);
  const missing = checks.filter((title) => !violated.includes(title));
  const surplus = violated.filter((title) => !checks.includes(title) && !also.includes(title));
  if (missing.length > 0) return outcome(false, `not caught: ${missing.join(', ')}`);
  if (surplus.length > 0) return outcome(false, `also violated: ${surplus.join(', ')}`);
  return outcome(true, checks.length > 0 ? `caught by ${checks.join(', ')}` : summary);
}

function rejectUnknown(names: readonly string[], known: readonly Named[]): void {
  // These default checks exist only in runs whose faults heal, so naming one is never a mistake.
  const defaults = [GOODPUT_RECOVERS, titleAndId(GOODPUT_RECOVERS).id, NO_OPERATION_HANGS];
  const isDefault = (name: string): boolean =>
    defaults.includes(name) || ruleOf(typeAndScope({ check: name }).type).severity === 'violation';
  const unknown = names.find(
    (name) => !isDefault(name) && !isAssertionName(name) && matching(known, name).length === 0,
  );
  if (unknown === undefined) return;
  const titles = known.map(({ check }) => check);
  throw new ConfigError('expect', unknown, `the name of a check: ${titles.join(', ')}${hint(unknown, titles)}`);
}
