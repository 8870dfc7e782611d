/** Remembers the scenario of each run that fails or has no check, so that a matcher can explain it. No run reads this. */
import type { RunResult } from './result.ts';
import type { Scenario } from './scenario.ts';

const origins = new WeakMap<RunResult, Scenario>();

export function withOrigin(result: RunResult, scenario: Scenario): RunResult {
  if (result.status === 'violated' || result.verdicts.length === 0) origins.set(result, scenario);
  return result;
}

/** Returns undefined for a copy of a result. */
export const originOf = (result: RunResult): Scenario | undefined => origins.get(result);
