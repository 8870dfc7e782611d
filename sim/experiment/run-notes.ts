/** The facts of a run that an experiment reports beside its metrics. */
import { isAboutWork, onePerSubject, warningKey, type Warning } from '../base/diagnostics/warning.ts';
import type { Verdict } from '../check/core/verdict.ts';
import { readParams } from '../run/params.ts';
import type { RunResult } from '../run/result.ts';
import type { Scenario } from '../run/scenario.ts';
import { scenarioWarnings } from '../run/warnings.ts';

export interface RunNotes {
  /** The mistakes in actors, and the advice about work. */
  readonly warnings?: readonly Warning[];
  /** The checks that were violated or undecided, each with its first message. */
  readonly unmet?: readonly Pick<Verdict, 'check' | 'status' | 'message' | 'reason'>[];
}

const SAFETY: readonly Verdict['kind'][] = ['always', 'history'];

function warningsIn({ diagnostics, actorWarnings = [] }: RunResult): Pick<RunNotes, 'warnings'> {
  const mistakes = actorWarnings.map(({ code, subject, message }) => ({ code, subject, message }));
  const warnings = [...mistakes, ...diagnostics.filter(isAboutWork)];
  return warnings.length === 0 ? {} : { warnings };
}

/** Adds the notes of a run to those of the earlier ones. An experiment need not reach a `sometimes` check. */
export function notesOf(result: RunResult, earlier: RunNotes = {}): RunNotes {
  const warnings = onePerSubject([...(earlier.warnings ?? []), ...(warningsIn(result).warnings ?? [])]);
  const unmet = [...(earlier.unmet ?? [])];
  for (const { check, kind, status, message, reason } of result.status === 'held' ? [] : result.verdicts) {
    const isNew = !unmet.some((one) => one.check === check && one.status === status);
    if (isNew && status !== 'held' && kind !== 'sometimes')
      unmet.push({ check, status, message, ...(reason && { reason }) });
  }
  return { ...(warnings.length > 0 && { warnings }), ...(unmet.length > 0 && { unmet }) };
}

/** Returns the notes of a run with an injected fault. The fault excuses a missed SLO, but not a violation of safety. */
export function harmIn(result: RunResult): RunNotes {
  const verdicts = result.verdicts.filter(({ status, kind }) => status === 'violated' && SAFETY.includes(kind));
  return notesOf({ ...result, verdicts });
}

/** Returns the warnings that all `configurations` have. An option that matters in one of them is not reported. */
export function commonWarnings(
  scenario: Pick<Scenario, 'params' | 'warnings'>,
  configurations: readonly Readonly<Record<string, unknown>>[],
): readonly Warning[] {
  let common: readonly Warning[] | undefined;
  for (const params of configurations) {
    const own = scenarioWarnings(scenario, readParams(scenario.params, params));
    const keys = new Set(own.map(warningKey));
    common = common?.filter((one) => keys.has(warningKey(one))) ?? own;
    if (common.length === 0) break;
  }
  return common ?? [];
}
