/** Runs a plan with the embedded simulator and converts the result to the data that the report shows. */
import {
  ConfigError,
  parseSchedule,
  run,
  replayOptionsOf,
  type RunOptions,
  type RunResult,
  type Scenario,
} from '../../../sim/index.ts';
import type { Status, Verdict } from '../../../sim/check/core/verdict.ts';
import { failureText } from '../../../explain/facts/headline.ts';
import { datedHeadline } from '../../../explain/trace/dated-headline.ts';
import { pageData } from '../../html/page-data.ts';
import { renderSections } from '../../html/sections.ts';
import type { Plan } from '../../views/plan.ts';
import { withUnits } from '../../../explain/base/quantity.ts';
import { pageTrace } from '../../packing/trace-columns.ts';
import type { CheckOutcome, Outcome, DisplayData } from './messages.ts';
import { readParams, schedule, scheduleJson, withIdleWorld } from '../../../sim/internal.ts';
import type { PlannedFault } from '../../views/plan-edits.ts';
import { orAborted } from '../../../sim/run/aborted-run.ts';

type Evaluation = Pick<RunOptions, 'redraw' | 'owedFrom'>;

/**
 * Runs a plan, with optional extra run options.
 *
 * @throws ConfigError if the plan is invalid.
 *
 * @throws SimulationError if the run fails with an error other than an actor's exception.
 */
export const execute = (
  scenario: Scenario,
  plan: Plan,
  also: Pick<RunOptions, 'record' | 'traffic'> & Evaluation = {},
): RunResult =>
  orAborted(() =>
    run(scenario, {
      ...replayOptionsOf(plan),
      seed: plan.seed,
      params: plan.params,
      faults: parseSchedule(plan.schedule),
      ...also,
    }),
  );

/** Returns the faults that a scenario lists for these parameters, as JSON. */
export function ownFaults(scenario: Scenario, given: Plan['params']): PlannedFault[] {
  const params = readParams(scenario.params, given);
  const duration = scenario.duration(params);
  const faults = withIdleWorld(scenario.seed, (world) =>
    scenario.faults({ ...(scenario.build({ world, params, duration }) as object), params, duration }),
  );
  return scheduleJson(schedule(faults)) as PlannedFault[];
}

/**
 * Runs a plan and returns the outcome for one check. An unmet `sometimes` check is not a failure, because a single run
 * does not have to satisfy it.
 */
export function checkOutcome(scenario: Scenario, plan: Plan, property: string, also: Evaluation = {}): CheckOutcome {
  let result: RunResult;
  try {
    result = execute(scenario, plan, also);
  } catch (error) {
    if (error instanceof ConfigError) throw error;
    return 'other failure';
  }
  const of = (status: Status): string[] =>
    result.verdicts.filter((one) => one.status === status && one.kind !== 'sometimes').map(({ check }) => check);
  if (of('violated').includes(property)) return 'still fails';
  if (of('violated').length > 0) return 'other failure';
  return of('undecided').includes(property) ? 'undecided' : 'passes';
}

export function outcomeOf(result: RunResult, elapsedMs: number): Outcome {
  const summary = datedHeadline(result);
  const { verdict, sentence, status } = summary;
  const named = (picked: (verdict: Verdict) => boolean): string[] => result.verdicts.filter(picked).map((v) => v.check);
  return {
    digest: result.digest,
    status,
    violated: named(({ status: was, kind }) => was === 'violated' && kind !== 'sometimes'),
    neverHappened: named(({ status: was, kind }) => was === 'violated' && kind === 'sometimes'),
    undecided: named(({ status: was }) => was === 'undecided'),
    ...(verdict === undefined ? {} : { check: verdict.check }),
    sentence: withUnits(sentence),
    when: failureText(summary),
    messages: result.network.sent,
    operations: result.operations.length,
    events: result.engine.events,
    elapsedMs,
  };
}

export const displayDataOf = (result: RunResult): DisplayData => ({
  page: pageData(result),
  parts: renderSections(result),
  ...(result.trace === undefined ? {} : { trace: pageTrace(result.trace) }),
});
