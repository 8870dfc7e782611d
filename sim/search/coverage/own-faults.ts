/**
 * A check often describes the effect of the scenario's own faults, which random schedules rarely repeat. A search
 * therefore calls a check unreached or constant only if it is so in the scenario's own run too.
 */
import { run } from '../../run/run.ts';
import type { Scenario } from '../../run/scenario.ts';
import type { RunResult } from '../../run/result.ts';
import { mergeVacuity } from '../../run/vacuity.ts';
import { coverageOf, neverFired, type Coverage } from './coverage.ts';

/** The schedule that makes this run. A search that ends earlier is too short for `never-reached`. */
export const OWN_RUN_INDEX = 9;

export function withOwnFaults<Outcome extends { readonly index: number; readonly coverage: Coverage }>(
  outcome: Outcome,
  scenario: Scenario,
  params: RunResult['params'],
): Outcome {
  if (outcome.index !== OWN_RUN_INDEX) return outcome;
  const { vacuity: searched, ...coverage } = outcome.coverage;
  if (neverFired(coverage).length === 0 && !searched?.constantChecks.length) return outcome;
  try {
    const own = coverageOf(run(scenario, { params }));
    const vacuity = mergeVacuity(searched, own.vacuity);
    return { ...outcome, coverage: { ...coverage, ...(vacuity && { vacuity }), ownSometimes: own.sometimes } };
  } catch {
    // This run is not one of the search's, so its error is not a finding.
    return outcome;
  }
}
