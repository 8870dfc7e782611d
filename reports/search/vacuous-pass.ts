/** Warns about a search that has passed without testing anything. */
import { counted } from '../../explain/base/quantity.ts';
import type { Warning } from '../../sim/base/warning.ts';
import { NO_CHECKS, vacuityWarnings } from '../../sim/base/vacuity-warnings.ts';
import type { SearchEntry } from './search-entry.ts';

export function vacuousPassWarnings({ summary, extent }: SearchEntry): readonly Warning[] {
  const { checks, vacuity, ownSometimes } = summary.coverage;
  if (checks !== undefined && Object.keys(checks).length === 0 && summary.experiments === undefined) return [NO_CHECKS];
  // Another shard may have seen what this one has not.
  if (extent !== undefined && extent.shards < extent.of) return [];
  // The faults of a few repros need not reach every state.
  if (summary.from !== undefined) return vacuityWarnings(vacuity, [], counted(summary.schedules, 'schedule'));
  const unreached = summary.gaps.sometimes.filter((check) => ownSometimes !== undefined && !ownSometimes[check]?.held);
  return vacuityWarnings(vacuity, unreached, counted(summary.schedules, 'schedule'));
}
