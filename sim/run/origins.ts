/** Remembers the scenario of each failing run, so that a matcher can repeat the run to explain it. No run reads this. */
import type { RunResult } from './result.ts';
import type { Scenario } from './scenario.ts';

const origins = new WeakMap<RunResult, Scenario>();

export function withOrigin(result: RunResult, scenario: Scenario): RunResult {
  if (result.status === 'violated') origins.set(result, scenario);
  return result;
}

/** Returns undefined for a copy of a result. */
export const originOf = (result: RunResult): Scenario | undefined => origins.get(result);
