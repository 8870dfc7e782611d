/** The status, the findings and the warnings of a run, and the checks that it has not decided. */
import { locatedSentence } from '../../explain/facts/headline.ts';
import type { Warning } from '../../sim/base/diagnostics/warning.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { runWarnings, type RunWarning } from '../summary/warnings.ts';
import type { BrokenEntry, RunEntry } from './entry.ts';
import { untested, type Outline, type ReportStatus } from './report.ts';

export function runStatus({ expectation, status, review, verdicts }: RunResult): ReportStatus {
  if (!expectation.met || review?.failsStrict) return status === 'undecided' ? status : 'failed';
  return verdicts.length === 0 ? 'completed' : 'passed';
}

export const codedWarnings = (all: readonly RunWarning[]): readonly Warning[] =>
  all.map(({ code, rule = code, subject = '', message, cause }) => ({
    code: rule,
    subject,
    ...(cause !== undefined && { cause }),
    message,
  }));

type Run = Pick<RunEntry, 'result' | 'warnings' | 'divergence' | 'replay'>;

/** Returns the reason why a replay cannot be compared with its repro, if there is one. */
export function replayObstacle({ status, verdicts }: RunResult): string | undefined {
  if (status === 'undecided' && verdicts.some(({ gap }) => gap !== undefined)) return 'the simulation has a gap';
  return verdicts.some(({ reason }) => reason === 'stale-repro')
    ? 'the repro may no longer exercise its failure'
    : undefined;
}

export function replayOutcomeText({ outcome, checks }: NonNullable<Run['replay']>): string {
  if (checks === undefined) return outcome;
  const { remaining, gone, added } = checks;
  const lists = Object.entries({ 'still violated': remaining, 'no longer violated': gone, 'newly violated': added })
    .filter(([, names]) => names.length > 0)
    .map(([label, names]) => `${label}: ${names.join(', ')}`);
  return [remaining.length > 0 ? 'the failure remains' : outcome, ...lists].join('; ');
}

/** Describes the comparison with another run, if there was one. */
export function repetitionText({ result, divergence, replay }: Run): string | undefined {
  if (divergence !== undefined || replay === undefined) return divergence;
  const obstacle = replayObstacle(result);
  const outcome = obstacle === undefined ? replayOutcomeText(replay) : `no verdict, because ${obstacle}`;
  return `replay: ${outcome} (digest ${result.digest}, recorded ${replay.recordedDigest})`;
}

function statusOf({ result, divergence }: Run): ReportStatus {
  if (divergence !== undefined) return 'not deterministic';
  return result.error === undefined ? runStatus(result) : 'error';
}

export function runOutline(entry: Run | BrokenEntry): Outline {
  if ('error' in entry)
    return { status: entry.status ?? (entry.isSlow ? 'undecided' : 'error'), findings: [], warnings: [], untested: [] };
  const { result, warnings = runWarnings(result) } = entry;
  return {
    status: statusOf(entry),
    findings: result.verdicts
      .filter(({ status }) => status === 'violated')
      .map((verdict) => ({ check: verdict.check, message: locatedSentence(result, verdict) })),
    ...(result.review ?? { warnings: codedWarnings(warnings) }),
    untested: [
      ...result.verdicts
        .filter(({ status }) => status === 'undecided')
        .map(({ reason = 'inconclusive', check, message }) => untested(reason, check, message)),
      ...(result.notApplicable ?? []).map(({ check }) =>
        untested('not-applicable', check, 'it does not apply to this run'),
      ),
    ],
  };
}
