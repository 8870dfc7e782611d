/**
 * Calculates the next instance counts of the stable and canary versions, as Argo Rollouts does without traffic routing.
 * Every instance receives the same traffic, so the canary's weight is its fraction of the instances.
 */
import { checkOptions, type OptionFields, wholeNumber, ConfigError } from '../../sim/index.ts';
import { surgeOf, unavailableOf, type RollingUpdateOptions, type VersionCount } from './rolling-update.ts';

export type CanaryUpdateOptions = RollingUpdateOptions;

const OPTIONS: OptionFields<CanaryUpdateOptions> = {
  replicas: 'the number of replicas',
  surge: true,
  unavailable: true,
};

/** The number of instances of each version. */
export interface CanaryCounts {
  readonly stable: number;
  readonly canary: number;
}

export interface CanaryUpdate {
  /** Returns the counts closest to `weight` per cent. A version with a non-zero weight gets at least one instance. */
  wanted(weight: number): CanaryCounts;
  /** Returns the counts for the next step towards `weight`, within the surge and unavailability limits. */
  next(weight: number, stable: VersionCount, canary: VersionCount): CanaryCounts;
}

/**
 * Creates Argo Rollouts' rules for scaling the stable and canary versions to a traffic weight.
 * @throws ConfigError if an option is invalid.
 */
export function canaryUpdate(options: CanaryUpdateOptions): CanaryUpdate {
  checkOptions(options, OPTIONS, 'canaryUpdate');
  const replicas = wholeNumber(options.replicas, 'canaryUpdate.replicas');
  const surge = surgeOf(options.surge, replicas, 'canaryUpdate.surge');
  const missing = unavailableOf(options.unavailable, replicas, 'canaryUpdate.unavailable');
  const least = replicas - (surge === 0 && missing === 0 ? 1 : missing);
  const wanted = (weight: number): CanaryCounts => nearest(percent(weight), replicas, surge > 0);
  return {
    wanted,
    next(weight, stable, canary) {
      const goal = wanted(weight);
      const capacity = Math.max(0, replicas + surge - stable.instances - canary.instances);
      const back = clamp(goal.stable - stable.instances, capacity);
      const on = clamp(goal.canary - canary.instances, capacity - back);
      // Instances of the outgoing version count whether they are ready or not. Those of the incoming version count only
      // when ready.
      const isGrowing = goal.canary >= canary.instances;
      const serving = isGrowing ? stable.instances + canary.ready : stable.ready + canary.instances;
      const spare = Math.max(0, serving - least);
      const next = {
        stable: stable.instances + back - (isGrowing ? clamp(stable.instances - goal.stable, spare) : 0),
        canary: canary.instances + on - (isGrowing ? 0 : clamp(canary.instances - goal.canary, spare)),
      };
      const excess = next.stable + next.canary - (replicas + surge);
      if (spare === 0 || excess <= 0) return next;
      const old = { instances: next.stable, ready: stable.ready };
      const fresh = { instances: next.canary, ready: canary.ready };
      const fromIncoming = isGrowing ? removable(fresh, old, excess, least) : removable(old, fresh, excess, least);
      const fromCanary = isGrowing ? fromIncoming : excess - fromIncoming;
      return { stable: next.stable - (excess - fromCanary), canary: next.canary - fromCanary };
    },
  };
}

/**
 * How many of `excess` instances above the surge limit are removed from the incoming version: all of them, except ready ones that
 * are needed to keep `least` available. The outgoing version loses the rest.
 */
function removable(incoming: VersionCount, outgoing: VersionCount, excess: number, least: number): number {
  const left = incoming.instances - excess;
  const available = Math.min(outgoing.ready, outgoing.instances) + Math.min(incoming.ready, left);
  const needed = clamp(least - available, incoming.ready - left);
  return clamp(excess - needed, incoming.instances);
}

const clamp = (value: number, most: number): number => Math.max(0, Math.min(value, most));

function percent(weight: number): number {
  if (!(weight >= 0 && weight <= 100))
    throw new ConfigError('canaryUpdate weight', weight, 'a percentage from 0 to 100');
  return weight;
}

/**
 * Returns the split closest to the weight, using one extra instance if that is allowed and closer. A tie goes to the
 * larger canary.
 */
function nearest(weight: number, replicas: number, mayAdd: boolean): CanaryCounts {
  const totals = mayAdd ? [replicas, replicas + 1] : [replicas];
  const isPartial = weight > 0 && weight < 100 && replicas + Number(mayAdd) > 1;
  let best: CanaryCounts | undefined;
  let distance = Infinity;
  for (const total of totals) {
    const rest = isPartial ? 1 : 0;
    for (let canary = total - rest; canary >= rest; canary--) {
      // Divide last, so that rounding cannot break a tie.
      const off = Math.abs(100 * canary - weight * total) / total;
      if (off >= distance) continue;
      distance = off;
      best = { stable: total - canary, canary };
    }
  }
  return best as CanaryCounts;
}
