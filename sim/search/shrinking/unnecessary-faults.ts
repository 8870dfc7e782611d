/**
 * Removes the faults that a finding's necessity table shows to be unnecessary. Some can remain if the shrinker runs out
 * of budget.
 */
import { withoutFault } from '../../faults/core/schedule.ts';
import { shrink, type Minimised } from './minimise.ts';
import { necessityOf, type NecessityRow, type TableOptions } from './necessity.ts';
import { livenessStart } from '../trials/liveness-start.ts';
import type { TrialRuns } from '../trials/trial-runs.ts';

export interface Needed {
  readonly minimised: Minimised;
  readonly table: readonly NecessityRow[];
}

/**
 * Removes unnecessary faults one by one, calling `stop` before each. The returned `minimised.runs` includes the extra
 * runs.
 */
export function removeUnnecessaryFaults(
  runs: TrialRuns,
  given: Minimised,
  evaluated: TableOptions,
  stop: () => boolean,
): Needed {
  let minimised = given;
  let table = necessityOf(runs, minimised.trial, evaluated, stop);
  // The faults that turn out to be necessary after all, for example for this kind of violation.
  const kept = new Set<string>();
  for (;;) {
    const needless = table.find(({ id, without }) => without === 'still fails' && !kept.has(id));
    if (needless === undefined || stop()) break;
    const { trial, steps, ended } = minimised;
    const { limited, ...unlimited } = trial;
    const faults = withoutFault(trial.faults, needless.id);
    const again = (all: typeof trial): Minimised | undefined => shrink(runs, all, { ...evaluated, budget: 0 });
    const owed = livenessStart(runs.scenario, trial);
    const fewer =
      again({ ...trial, faults }) ??
      (limited === undefined ? undefined : again({ ...unlimited, faults })) ??
      // The fault only delayed the time from which liveness is required. It can be removed if that time is kept.
      again({ ...trial, ...owed, faults });
    if (fewer === undefined) {
      kept.add(needless.id);
      continue;
    }
    minimised = { ...fewer, ended, steps: { ...steps, faults: (steps.faults ?? 0) + 1 } };
    table = necessityOf(runs, minimised.trial, evaluated, stop);
  }
  return { minimised: { ...minimised, runs: runs.count }, table };
}
