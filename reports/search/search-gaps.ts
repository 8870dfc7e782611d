/** The diagnostics of a search as a whole. Those of a single run are among its verdicts already. */
import { counted } from '../../explain/base/quantity.ts';
import { diagnostic, type Diagnostic } from '../../sim/base/diagnostics/diagnostic.ts';
import { NO_CHECKS, vacuityGaps } from '../../sim/base/diagnostics/vacuity.ts';
import type { SearchSummary } from '../../sim/search/results/summary.ts';
import type { SearchEntry } from './search-entry.ts';

/** Returns the checks that every run had, and that none could evaluate. */
function unobservedChecks({ coverage }: SearchSummary): readonly Diagnostic[] {
  const { checks = {}, verdicts, unjudged, schedules } = coverage;
  const isInEveryRun = (check: string): boolean => Object.values(checks[check] ?? {}).includes(schedules);
  return Object.keys(unjudged)
    .filter((check) => isInEveryRun(check) && verdicts?.[check]?.held === 0)
    .map((check) => diagnostic('never-reached', check, `no schedule has evaluated “${check}”`));
}

/** Returns the reasons why a search without a failure has tested nothing, or not all that its scenario lists. */
export function evidenceGaps({ summary, extent }: SearchEntry): readonly Diagnostic[] {
  const { checks, vacuity, ownSometimes = {} } = summary.coverage;
  if (checks !== undefined && Object.keys(checks).length === 0 && summary.experiments === undefined) return [NO_CHECKS];
  // Another shard may have seen what this one has not.
  if (extent !== undefined && extent.shards < extent.of) return [];
  const runs = counted(summary.schedules, 'schedule');
  // The faults of a few repros need not reach every state.
  if (summary.from !== undefined) return vacuityGaps(vacuity && { ...vacuity, constantChecks: [] }, [], runs);
  const unreached = summary.gaps.sometimes.filter((check) => !ownSometimes[check]?.held);
  return [...vacuityGaps(vacuity, unreached, runs), ...unobservedChecks(summary)];
}
