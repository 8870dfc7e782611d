/** Takes out the faults of a finding that its own necessity table calls needless: a budget that ran out may have left some. */
import { withoutFault } from '../faults/core/schedule.ts';
import type { Scenario } from '../run/scenario.ts';
import { minimise, type Minimised } from './minimise.ts';
import { necessity, type NecessityOptions, type NecessityRow } from './necessity.ts';
import { owedSince } from './liveness-start.ts';

export interface Needed {
  readonly minimised: Minimised;
  readonly table: readonly NecessityRow[];
}

/** `stop`: asked before each fault that could go. `minimised.runs` comes back with the runs that this took. */
export function withoutNeedless(
  scenario: Scenario,
  given: Minimised,
  judged: NecessityOptions,
  stop: () => boolean,
): Needed {
  let minimised = given;
  let table = necessity(scenario, minimised.trial, judged);
  let runs = given.runs + table.length;
  // Those that the failure turns out to need after all, such as for its way.
  const kept = new Set<string>();
  for (;;) {
    const needless = table.find(({ id, without }) => without === 'still fails' && !kept.has(id));
    if (needless === undefined || stop()) break;
    const { trial, steps, ended } = minimised;
    const { limited, ...unlimited } = trial;
    const faults = withoutFault(trial.faults, needless.id);
    const again = (all: typeof trial): Minimised | undefined => minimise(scenario, all, { ...judged, budget: 0 });
    const owed = owedSince(scenario, trial);
    const fewer =
      again({ ...trial, faults }) ??
      (limited === undefined ? undefined : again({ ...unlimited, faults })) ??
      // It only put off when progress is owed: the schedule can do without it, if that instant stays.
      again({ ...trial, ...owed, faults });
    if (fewer === undefined) {
      kept.add(needless.id);
      continue;
    }
    minimised = { ...fewer, ended, steps: { ...steps, faults: (steps.faults ?? 0) + 1 } };
    table = necessity(scenario, minimised.trial, judged);
    runs += fewer.runs + table.length;
  }
  return { minimised: { ...minimised, runs }, table };
}
