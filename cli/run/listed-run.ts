/** Runs a scenario for the reporters that show only a few of its operations, so that a long run need not keep its history. */
import { run, type RunOptions, type RunResult, type Scenario } from '../../sim/index.ts';
import { violationTime } from '../../explain/facts/violation-time.ts';
import { sparseList } from './abridge.ts';
import { orAborted } from '../../sim/run/aborted-run.ts';

/**
 * If the history is dropped, the result's `operations` is a sparse list of the full length, with those that explain a failure. If those do
 * not suffice, the run is repeated with its history.
 */
export function runForList(scenario: Scenario, options: RunOptions): RunResult {
  const result = orAborted(() => run(scenario, { ...options, history: 'auto' }));
  // The exception propagates from a run that keeps its history.
  if (result.error !== undefined) return run(scenario, options);
  const { tallies, excerpt, expectation, verdicts, engine } = result;
  if (tallies === undefined || excerpt === undefined) return result;
  const count = tallies.reduce((sum, tally) => sum + tally.count, 0);
  const abridged = { ...result, operations: sparseList(excerpt.operations, count) };
  const violations = verdicts.flatMap((verdict) => violationTime(verdict, abridged) ?? []);
  const explainedUntil = violations.length === 0 ? engine.reached : Math.max(...violations);
  if (!expectation.met && explainedUntil >= excerpt.failuresUntil) return run(scenario, options);
  return abridged;
}
