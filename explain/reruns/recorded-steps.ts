/** Adds the steps that explain a violation to its result, so that every reporter shows the same ones. */
import type { RunResult, Scenario } from '../../sim/index.ts';
import { proofSteps } from '../proof/proof-steps.ts';
import { accountOf, stepsOf } from '../trace/steps.ts';
import { withHandlerLines } from './handler-lines.ts';
import { neededFreedom } from './needed-freedom.ts';
import type { EvidenceOptions } from './passing-run.ts';
import { pointOfNoReturn } from './point-of-no-return.ts';
import { hasPrograms } from '../base/programs.ts';
import { recordingOf } from './repeat-run.ts';
import { rerun } from './rerun.ts';

/** A longer run is repeated only for an HTML report. */
const MAX_EVENTS = 2_000_000;

/** The events that bisection may repeat for a single run, and for a finding whose shrinking took less. */
const BISECTION_EVENTS = { run: 400_000, finding: 20_000 } as const;

/** The calls of programs are explained by the evidence. */
const isRepeatable = (result: RunResult): boolean => !hasPrograms(result) && result.engine.events <= MAX_EVENTS;

/** Returns whether a result of `withSteps` lacks its steps because the repetition failed or differed. */
export const lacksSteps = (result: RunResult): boolean =>
  result.status === 'violated' && result.steps === undefined && isRepeatable(result);

/** `recorded` is the same run with a trace. If there is none, the run is repeated. */
export function withSteps(
  result: RunResult,
  scenario: Scenario,
  recorded: RunResult | undefined,
  { mayRerun = true, finding, bisects = true, readSource }: EvidenceOptions & { readonly bisects?: boolean },
): RunResult {
  if (result.status !== 'violated') return result;
  if (result.evidence?.proof !== undefined) return { ...result, steps: proofSteps(result, recorded?.trace) };
  const canRepeat = mayRerun && isRepeatable(result);
  const traced = recorded?.trace || !canRepeat ? recorded : repeat(result, scenario);
  const { trace, traffic, operations, digest } = traced ?? result;
  if (trace === undefined || digest !== result.digest) return result;
  // Only the recorded run has the source lines.
  if (traced?.exercise !== undefined) return { ...result, steps: stepsOf({ ...result, exercise: traced.exercise }) };
  const whole = { ...result, trace, operations, ...(traffic && { traffic }) };
  if (!canRepeat) return { ...result, steps: stepsOf(whole) };
  const affordable = Math.max(
    finding?.minimising?.runs ?? 0,
    BISECTION_EVENTS[finding ? 'finding' : 'run'] / result.engine.events,
  );
  const budget = Math.min(affordable, finding?.minimising?.budget ?? Infinity);
  // A scenario that expects its failure is built to make it inevitable.
  const isExpected = finding === undefined && result.expectation.met;
  const { steps, handlers } = accountOf(
    whole,
    isExpected || !bisects ? undefined : pointOfNoReturn(whole, scenario, trace, budget),
    bisects ? neededFreedom(whole, scenario) : undefined,
  );
  const hasReport = traced === recorded;
  return { ...result, steps: withHandlerLines(steps, handlers, whole, scenario, { readSource, hasReport }) };
}

/** An actor that compares parts of its state by identity can notice the proxies of a light recording. */
function repeat(result: RunResult, scenario: Scenario): RunResult | undefined {
  const record = recordingOf(result);
  const light = rerun(result, scenario, { record: { ...record, isLight: true } });
  return light?.digest === result.digest ? light : rerun(result, scenario, { record });
}
