/** Generates the storms of property-based tests. */
import { isObjective } from '../sim/check/core/applicability.ts';
import { parseSchedule, schedule, type FaultSchedule } from '../sim/faults/core/schedule.ts';
import { usualQuietBefore, type NemesisLimits } from '../sim/faults/nemesis/limits.ts';
import type { NemesisProfile } from '../sim/faults/nemesis/profile.ts';
import { hasOnlyInvariants, measuresRecovery, usualQuietTime } from '../sim/run/fault-window.ts';
import { pilotRun } from '../sim/run/pilot.ts';
import type { Scenario } from '../sim/run/scenario.ts';
import type { NemesisOf } from '../sim/run/topology-of.ts';
import type { Pace } from '../sim/search/slow/pace.ts';
import { SearchSpace } from '../sim/search/strategies/search.ts';
import { Storm } from '../sim/search/strategies/storm.ts';

export interface StormSchedule {
  /** The seed of the run at whose steps the faults are aimed. */
  readonly seed: string;
  readonly faults: FaultSchedule;
  /** Yields other storms with the same mix and at most this many faults, as a second search does. */
  readonly smaller: (most: number) => Iterable<FaultSchedule>;
}

interface StormOptions {
  readonly seed: string;
  readonly profile: NemesisProfile;
  readonly params: Readonly<Record<string, unknown>>;
}

const SMALLER_STORMS = 100;

/** Leaves out the slow worlds that list messages. Such a list suits only one seed, and the arbitraries do not shrink it. */
class PropertySpace extends SearchSpace {
  protected override pace(): Pace {
    const pace = super.pace();
    return { ...pace, broadcasts: new Map(), timeouts: [], periods: [...pace.timeouts, ...pace.periods] };
  }
}

/** Returns storm number `k`, or undefined if it leaves a check without a verdict, which would fail `toHold`. */
export function stormSchedule(scenario: Scenario, options: StormOptions, k: number): StormSchedule | undefined {
  const space = new PropertySpace(scenario, { ...options, strategy: 'storm', freeze: false });
  const plan = space.stormAt(k);
  if (plan === undefined) return undefined;
  const { seed, status, schedule: faults } = space.evaluate(k, { needsDigest: false });
  if (status === 'undecided' || status === 'unjudged') return undefined;
  return {
    seed,
    faults: parseSchedule(faults),
    *smaller(most) {
      for (let i = 0; i < SMALLER_STORMS; i++) {
        const storm = new Storm({ ...plan, mix: { ...plan.mix, most } }, `${seed}/${most}/${i}`);
        yield schedule(pilotRun(scenario, { seed, params: space.params }, storm));
      }
    },
  };
}

/**
 * Returns the scenario for storms that run with any seed. Such a run is not extended, so the storm leaves the quiet periods
 * that the checks need. Returns undefined if there are SLOs, which that run would evaluate.
 */
export function forAnySeed(scenario: Scenario, nemesis: NemesisOf): Scenario | undefined {
  const requirements = nemesis.requirements();
  const { checks, recovery, end } = requirements;
  if (checks.some(isObjective)) return undefined;
  const needsRecovery = measuresRecovery(requirements) || checks.some(({ kind }) => kind === 'eventually');
  const needsNoTime = recovery === false && hasOnlyInvariants(requirements);
  const limits: NemesisLimits = {
    quietBefore: needsNoTime ? 0 : usualQuietBefore(end),
    quietAfter: needsNoTime ? 0 : usualQuietTime(needsRecovery && recovery, end),
    ...nemesis.declared,
  };
  return { ...scenario, nemesis: { ...scenario.nemesis, limits: () => limits } };
}
