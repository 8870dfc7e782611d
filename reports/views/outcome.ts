/** Names the outcome of a run: its verdicts combined with what the scenario expects. Every report uses these words. */
import { counted } from '../../explain/base/quantity.ts';
import type { WarningReview } from '../../sim/base/diagnostics/warning.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { verdictSummary } from '../../explain/facts/headline.ts';
import { withWritesReached } from './writes-reached.ts';

export type RunOutcome =
  | 'passed'
  | 'completed'
  | 'expected failure'
  | 'allowed failure'
  | 'failed'
  | 'unexpected pass'
  | 'undecided';

/** Returns the outcome of a run, such as `passed` or `expected failure`. */
export function outcomeOf({ status, expectation, verdicts, review }: RunResult): RunOutcome {
  const { met, checks } = expectation;
  if (!met) return status === 'held' ? 'unexpected pass' : status === 'violated' ? 'failed' : 'undecided';
  if (review?.failsStrict) return 'failed';
  if (status === 'violated') return checks?.length === 0 ? 'allowed failure' : 'expected failure';
  return verdicts.length === 0 ? 'completed' : 'passed';
}

/** Returns what the checks found, followed by the expectation if the run missed one that is not obvious. */
export function outcomeDetail(result: RunResult): string {
  const { met, checks = [], allowed = [] } = result.expectation;
  const sessions = result.experiment === undefined ? result.sessions : [];
  const found = withWritesReached(result.verdicts.length === 0 ? 'no checks' : verdictSummary(result), sessions);
  if (result.baseline === true && result.experiment === undefined) return `${found} (baseline without faults)`;
  if (met || checks.length + allowed.length === 0) return found;
  return `${found}; ${checks.length > 0 ? `expected to violate: ${checks.join(', ')}` : `allowed to violate only: ${allowed.join(', ')}`}`;
}

/** Returns `FAILED (violated: latency)`. */
export const formatOutcome = (result: RunResult): string =>
  `${outcomeOf(result).toUpperCase()}${warningsSuffix(result.review)} (${outcomeDetail(result)})`;

/** Completes a headline: ` with 2 warnings`. */
export const warningsSuffix = ({ warnings, failsStrict }: WarningReview = { warnings: [] }): string =>
  warnings.length === 0 ? '' : ` with ${counted(warnings.length, 'warning')}${failsStrict ? ' under --strict' : ''}`;
