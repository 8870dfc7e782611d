/** The one place where diagnostics become verdicts: a violation fails the run, and a gap leaves it undecided. */
import { ruleOf, type Diagnostic, type GapCode } from '../base/diagnostics/diagnostic.ts';
import { sift, withIntendedLine } from '../base/diagnostics/exceptions.ts';
import type { DiagnosticRule } from '../base/diagnostics/rule.ts';
import { undecided } from '../base/diagnostics/undecided.ts';
import { warningKey, type Warning } from '../base/diagnostics/warning.ts';
import { withheld } from '../check/core/not-evaluated.ts';
import type { Verdict, Witness } from '../check/core/verdict.ts';
import type { World } from '../world/world.ts';

export interface Judgement {
  /** Those of the checks, and one for each code and subject. */
  readonly verdicts: readonly Verdict[];
  /** The advice, and the diagnostics that the project accepts. */
  readonly warnings: readonly Warning[];
}

/** The diagnostics have one code and subject. */
function verdictOn(alike: readonly Diagnostic[], rule: DiagnosticRule, { now }: Pick<World, 'now'>): Verdict | [] {
  const [first] = alike;
  if (first === undefined || rule.severity === 'advice' || rule.severity === 'error') return [];
  const { code, subject, cause, evidence } = first;
  const scope = subject === '' ? '' : ` (${subject})`;
  const sentence = [...new Set(alike.map(({ message }) => message))].join('. ');
  const named = {
    check: rule.check === undefined ? subject : rule.check + scope,
    id: code + scope,
    type: code,
    ...(scope && { scope: subject }),
  };
  const message = withIntendedLine(sentence, alike);
  if (rule.severity === 'gap') {
    const reason = code as GapCode;
    return {
      ...named,
      kind: 'always',
      status: 'undecided',
      reason,
      message,
      ...(rule.dependsOnSchedule && { unjudged: true }),
    };
  }
  const violation = { code, subject, ...(cause !== undefined && { cause }) };
  const witness: Witness = {
    sentence: message,
    operations: [],
    violation,
    ...(evidence ?? { at: now, isFinalState: true }),
  };
  return { ...named, kind: rule.kind, status: 'violated', message, witness };
}

function asAdvice(diagnostic: Diagnostic): Warning {
  const { evidence: _, ...one } = diagnostic;
  const rule = ruleOf(one.code);
  return rule.severity === 'advice' && rule.dependsOnIntent
    ? { ...one, message: withIntendedLine(one.message, [one]) }
    : one;
}

export function judge(
  verdicts: readonly Verdict[],
  diagnostics: readonly Diagnostic[],
  world: Pick<World, 'exceptions' | 'now'>,
): Judgement {
  const { deciding, warnings } = sift(diagnostics, world.exceptions);
  const groups = Map.groupBy(deciding, ({ code, subject }) => warningKey({ code, subject }));
  const added = [...groups.values()].flatMap((alike) => verdictOn(alike, ruleOf(alike[0]?.code ?? ''), world));
  const withGap = (verdict: Verdict): Verdict => {
    const { reason, message = '' } = added.find(({ check }) => check === verdict.check) ?? {};
    return reason === undefined || verdict.status !== 'held' ? verdict : { ...verdict, ...undecided(reason, message) };
  };
  const isNew = (one: Verdict): boolean =>
    one.status === 'violated' || verdicts.every(({ check }) => check !== one.check);
  return { verdicts: [...verdicts.map(withGap), ...added.filter(isNew)], warnings: warnings.map(asAdvice) };
}

/** A violation is no finding if a gap among the verdicts may have caused it. */
export function withoutDoubtfulViolations(verdicts: readonly Verdict[]): readonly Verdict[] {
  const gap = verdicts.find(({ reason = '' }) => 'withholdsViolations' in ruleOf(reason));
  if (gap?.reason === undefined) return verdicts;
  const { reason, scope } = gap;
  const why = `it fails in this run, but ${scope} may be the cause`;
  return verdicts.map((verdict) => (verdict.status === 'violated' ? withheld(verdict, why, reason) : verdict));
}
