/** Compares a passing run with the broken scenario that it fixes, by the checks that decide between them. */
import type { RunResult } from '../../sim/run/result.ts';
import { checkTexts } from '../summary/check-texts.ts';

export interface Contrast {
  /** The name of the broken scenario. */
  readonly scenario: string;
  /** Each check that it violates, with its result in the passing run and in the broken one. */
  readonly checks: readonly { readonly check: string; readonly here: string; readonly there: string }[];
}

/** Returns undefined if the runs share no check that only `broken` violates. */
export function contrastOf(fixed: RunResult, broken: RunResult): Contrast | undefined {
  const checks = broken.verdicts.flatMap((verdict) => {
    const own = fixed.verdicts.find(({ check }) => check === verdict.check);
    if (verdict.status !== 'violated' || own?.status !== 'held') return [];
    // A measurement has the same form for both, which a sentence about a violation has not.
    const there = checkTexts(verdict.measured && own.measured ? { ...verdict, status: 'held' } : verdict);
    return { check: verdict.check, here: checkTexts(own).join('; '), there: there.join('; ') };
  });
  return checks.length === 0 ? undefined : { scenario: broken.scenario, checks };
}
