/** The facts of a run that an experiment reports beside its metrics. */
import { isAboutWork, onePerSubject, warning, type Warning } from '../base/warning.ts';
import type { Verdict } from '../check/core/verdict.ts';
import type { RunResult } from '../run/result.ts';

export interface RunNotes {
  /** The mistakes in actors, and the work that was lost or repeated if no check covers it. */
  readonly warnings?: readonly Warning[];
  /** The checks that were violated or undecided, each with its first message. */
  readonly unmet?: readonly Pick<Verdict, 'check' | 'status' | 'message' | 'reason'>[];
}

export function warningsIn({ diagnostics, actorWarnings = [] }: RunResult): Pick<RunNotes, 'warnings'> {
  const mistakes = actorWarnings.map(({ code, subject, message }) => warning(code, subject, message));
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
