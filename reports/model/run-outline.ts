/** The status, the findings and the warnings of a run, and the checks that it has not decided. */
import { locatedSentence } from '../../explain/facts/headline.ts';
import { warning, type Warning } from '../../sim/base/warning.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { runWarnings, type RunWarning } from '../summary/warnings.ts';
import type { BrokenEntry, RunEntry } from './entry.ts';
import type { Outline, ReportStatus } from './report.ts';

export const runStatus = ({ expectation, status, review }: RunResult): ReportStatus =>
  expectation.met && review?.failsStrict !== true ? 'passed' : status === 'undecided' ? status : 'failed';

export const codedWarnings = (all: readonly RunWarning[]): readonly Warning[] =>
  all.map(({ code, rule = code, subject = '', message, cause }) => warning(rule, subject, message, cause));

export function runOutline(entry: Pick<RunEntry, 'result' | 'warnings'> | BrokenEntry): Outline {
  if ('error' in entry)
    return { status: entry.isSlow ? 'undecided' : 'error', findings: [], warnings: [], untested: [] };
  const { result, warnings = runWarnings(result) } = entry;
  return {
    status: result.error === undefined ? runStatus(result) : 'error',
    findings: result.verdicts
      .filter(({ status }) => status === 'violated')
      .map((verdict) => ({ check: verdict.check, message: locatedSentence(result, verdict) })),
    ...(result.review ?? { warnings: codedWarnings(warnings) }),
    untested: [
      ...result.verdicts
        .filter(({ status }) => status === 'undecided')
        .map(({ reason = 'inconclusive', check, message }) => warning(reason, check, message)),
      ...(result.notApplicable ?? []).map(({ check }) =>
        warning('not-applicable', check, 'it does not apply to this run'),
      ),
    ],
  };
}
