/** Adds the steps that explain a violation to its result, so that every reporter shows the same ones. */
import type { RunResult, Scenario } from '../../sim/index.ts';
import { proofSteps } from '../../reports/evidence/proof-steps.ts';
import { stepsOf } from '../../reports/steps/steps.ts';
import { isDebugged } from '../host/run-thread.ts';
import { withHostGuard } from '../host/host-guard.ts';
import { hasPrograms, recordingOf } from '../html/repeat-run.ts';
import { rerun } from './rerun.ts';

/** A longer run is repeated only for an HTML report. */
const MOST_EVENTS = 2_000_000;

/** `recorded` is the same run with a trace. If there is none, the run is repeated. */
export function withSteps(result: RunResult, scenario: Scenario, recorded: RunResult | undefined): RunResult {
  if (result.status !== 'violated') return result;
  if (result.evidence?.proof !== undefined) return { ...result, steps: proofSteps(result, recorded?.trace) };
  const { trace, traffic, operations, digest } = recorded?.trace ? recorded : (repeat(result, scenario) ?? result);
  if (trace === undefined || digest !== result.digest) return result;
  return { ...result, steps: stepsOf({ ...result, trace, operations, ...(traffic && { traffic }) }) };
}

/** The calls of programs are explained by the evidence. Under a debugger, another run would hit its breakpoints. */
function repeat(result: RunResult, scenario: Scenario): RunResult | undefined {
  if (hasPrograms(result) || isDebugged() || result.engine.events > MOST_EVENTS) return undefined;
  return withHostGuard(() => rerun(result, scenario, { record: { ...recordingOf(result), isLight: true } }));
}
