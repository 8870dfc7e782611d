/**
 * A search includes the run with the scenario's own seed and faults. That run takes the place of the first schedule if it fails.
 * Otherwise it is evidence: a check often describes the effect of those faults, which random schedules rarely repeat.
 */
import { parseSchedule, scheduleJson, type FaultSchedule } from '../../faults/core/schedule.ts';
import { knownTargets } from '../../faults/core/targets.ts';
import type { Scenario } from '../../run/scenario.ts';
import type { NemesisOf } from '../../run/topology-of.ts';
import { mergeVacuity } from '../../run/vacuity.ts';
import type { SearchOutcome } from '../coverage/outcome.ts';
import type { Decided } from '../trials/longer-runs.ts';
import { attempt, failuresOf, type Trial } from '../trials/trial.ts';

/** Returns undefined if the faults do not fit the parameters, as when they name a node of a larger world. */
function fittingFaults({ ownFaults, topology }: NemesisOf): FaultSchedule | undefined {
  try {
    return parseSchedule(scheduleJson(ownFaults()), knownTargets(topology.nodes));
  } catch {
    return undefined;
  }
}

export function ownRun(scenario: Scenario, params: Trial['params'], nemesis: NemesisOf): Decided | undefined {
  const stated = fittingFaults(nemesis);
  if (stated === undefined) return undefined;
  const outcome = attempt(scenario, { seed: scenario.seed, params, faults: stated });
  // Shrinking needs the instants of the faults that wait for a step.
  const faults = outcome.result === undefined ? stated : parseSchedule(outcome.result.schedule);
  return { trial: { seed: scenario.seed, params, faults }, outcome };
}

/** A violation that the scenario expects of its own faults is a demonstration, and no finding. */
export function isFailure({ outcome }: Decided, safetyOnly: boolean): boolean {
  const { checks = [], allowed = [] } = outcome.result?.expectation ?? {};
  return failuresOf(outcome, safetyOnly).some((check) => !checks.includes(check) && !allowed.includes(check));
}

/** Adds what the own run has observed to the outcome of the first schedule. */
export function withEvidence(first: SearchOutcome, own: SearchOutcome): SearchOutcome {
  const { vacuity: searched, ...coverage } = first.coverage;
  const vacuity = mergeVacuity(searched, own.coverage.vacuity);
  const observed = { ...coverage, ...(vacuity && { vacuity }), ownSometimes: own.coverage.sometimes };
  if (own.status !== 'undecided' || first.violated.length > 0) return { ...first, coverage: observed };
  const known = coverage.reasons ?? [];
  const reasons = (own.coverage.reasons ?? [])
    .filter(({ code, subject }) => !known.some((one) => one.code === code && one.subject === subject))
    .map((one) => (one.isGap ? one : { ...one, text: `“${one.subject}”, in the scenario’s own run: ${one.text}` }));
  return {
    ...first,
    status: 'undecided',
    undecided: [...new Set([...first.undecided, ...own.undecided])],
    coverage: { ...observed, reasons: [...reasons, ...known] },
  };
}
