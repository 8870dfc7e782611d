/** Collects the diagnostics of single schedules that have no verdict, such as half-done work, over a whole search. */
import { isAboutWork, onePerSubject, warningKey, type Warning } from '../../base/diagnostics/warning.ts';
import type { RunResult } from '../../run/result.ts';
import { mergeBy } from './merge.ts';

/** A warning with the number of schedules that had it, and the one with the fewest faults. */
export interface WorkWarning extends Warning {
  readonly count: number;
  readonly index: number;
  readonly seed: string;
  readonly schedule: readonly unknown[];
}

export const workWarningsOf = ({ diagnostics, seed, schedule }: RunResult, index: number): WorkWarning[] =>
  onePerSubject(diagnostics.filter(isAboutWork)).map(({ code, subject, message, cause }) => ({
    code,
    subject,
    ...(cause !== undefined && { cause }),
    message,
    count: 1,
    index,
    seed,
    schedule,
  }));

/** The result does not depend on the order of the warnings. */
export const mergeWorkWarnings = (all: readonly WorkWarning[]): WorkWarning[] =>
  mergeBy(all, warningKey, (a, b) => ({
    ...((a.schedule.length - b.schedule.length || a.index - b.index) <= 0 ? a : b),
    count: a.count + b.count,
  }));
