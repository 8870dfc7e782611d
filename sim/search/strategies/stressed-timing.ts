/** The forms of a scenario in which a search measures how much bad timing it tolerates. */
import {
  TIMING_KINDS,
  TIMING_LIMITS,
  MILD_TIMING,
  type TimingBounds,
  type TimingKind,
} from '../../base/timing-kinds.ts';
import { timingBoundsOf, type NemesisLimits } from '../../faults/nemesis/limits.ts';
import type { Scenario } from '../../run/scenario.ts';

/** One kind of bad timing, and the amount that many schedules reach and none exceeds. */
export interface Stress {
  readonly kind: TimingKind;
  readonly amount: number;
}

/** With `assumed`, the search is an ordinary one of a scenario that declares these bounds. */
export type SearchTiming = Stress | { readonly assumed: TimingBounds };

function limitsUnder(own: NemesisLimits, timing: SearchTiming): NemesisLimits {
  if ('assumed' in timing) {
    const bounds = Object.entries(timing.assumed).map(([kind, amount]) => [TIMING_LIMITS[kind as TimingKind], amount]);
    return { ...own, ...Object.fromEntries(bounds) };
  }
  const { kind, amount } = timing;
  const assumed = timingBoundsOf(own);
  const mild = TIMING_KINDS.map((one) => [TIMING_LIMITS[one], Math.min(MILD_TIMING[one], assumed[one] ?? Infinity)]);
  const limits: NemesisLimits = { ...own, ...Object.fromEntries(mild) };
  // A bound on skew would also bound the drift, which accumulates.
  const { maxClockSkew: _, ...withoutSkew } = limits;
  return { ...(kind === 'drift' ? withoutSkew : limits), [TIMING_LIMITS[kind]]: amount, stressed: kind };
}

/** Returns the scenario with `timing` in place of its own assumptions. Beside a stress, all timing is mild. */
export const withTiming = (scenario: Scenario, timing: SearchTiming): Scenario => ({
  ...scenario,
  nemesis: { ...scenario.nemesis, limits: (built) => limitsUnder(scenario.nemesis.limits(built), timing) },
});
