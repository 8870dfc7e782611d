/** Adds the evidence of a violation to a result of programs. Comparing it with a passing run costs one more run. */
import {
  parseSchedule,
  replayOptionsOf,
  reproOf,
  SimulationError,
  ConfigError,
  type Micros,
  type RunResult,
  type Scenario,
} from '../../sim/index.ts';
import { withoutFault } from '../../sim/faults/core/schedule.ts';
import { livenessStart } from '../../sim/search/trials/liveness-start.ts';
import type { NecessityRow } from '../../sim/search/shrinking/necessity.ts';
import { leadingVerdict } from '../../reports/analysis/headline.ts';
import { selectEvidence, type PassingRun } from '../../reports/evidence/select.ts';
import { isDebugged } from '../host/run-thread.ts';
import { runExplained } from './service-requests.ts';

/** `result` has the call log. Without a finding's necessity table, it is compared with the run without any fault. */
export function withEvidence(
  result: RunResult,
  scenario: Scenario,
  finding?: { readonly property: string; readonly necessity: readonly NecessityRow[] },
  isCompose = false,
): RunResult {
  const verdict = result.verdicts.find(({ check }) => check === finding?.property) ?? leadingVerdict(result);
  if (verdict === undefined) return result;
  const needed = finding?.necessity.findLast(({ without }) => without === 'passes')?.id;
  // Under a debugger, another run would hit the breakpoints with other faults.
  const canDiffer =
    !isDebugged() &&
    verdict.status === 'violated' &&
    result.faults.some(({ effects, unneeded }) => effects > 0 && unneeded !== true);
  const evidence = selectEvidence(result, verdict, (until) =>
    canDiffer ? runWithout(needed, result, scenario, { check: verdict.check, until }) : undefined,
  );
  if (evidence === undefined) return result;
  const { proof } = evidence;
  return { ...result, evidence: proof && isCompose ? { ...evidence, proof: { ...proof, isCompose } } : evidence };
}

function runWithout(
  id: string | undefined,
  failed: RunResult,
  scenario: Scenario,
  { check, until }: { readonly check: string; readonly until: Micros },
): PassingRun | undefined {
  const { seed, params } = failed;
  const options = { ...replayOptionsOf(reproOf(failed)), seed, params, faults: parseSchedule(failed.schedule) };
  const faults = id === undefined ? [] : withoutFault(options.faults, id);
  try {
    const result = runExplained(scenario, { ...options, ...livenessStart(scenario, options), faults }, { until });
    const fails = result.verdicts.some((verdict) => verdict.check === check && verdict.status === 'violated');
    return fails ? undefined : { result, name: `the run without ${id ?? 'faults'}` };
  } catch (error) {
    // An error in this other run must not hide the violation.
    if (error instanceof SimulationError || error instanceof ConfigError) return undefined;
    throw error;
  }
}
