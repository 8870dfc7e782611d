/**
 * How many instances of the old and of the new version there may be next when the new one is to get a share of the requests, as Argo Rollouts reckons without traffic
 * routing: every instance gets as many requests as every other, so the share is one of instances.
 */
import { checkOptions, type OptionFields, wholeNumber, ConfigError } from '../../sim/index.ts';
import { surgeOf, unavailableOf, type RollingUpdateOptions, type VersionCount } from './rolling-update.ts';

export type CanaryUpdateOptions = RollingUpdateOptions;

const OPTIONS: OptionFields<CanaryUpdateOptions> = { replicas: 'how many there are', surge: true, unavailable: true };

/** Instances of each version. */
export interface CanaryCounts {
  readonly stable: number;
  readonly canary: number;
}

export interface CanaryUpdate {
  /** The counts that come nearest to `weight` per cent. Of two versions that both have a share each has one at least. */
  wanted(weight: number): CanaryCounts;
  /** How many there may be now, on the way there. */
  next(weight: number, stable: VersionCount, canary: VersionCount): CanaryCounts;
}

/** Throws ConfigError. */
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
      const room = Math.max(0, replicas + surge - stable.instances - canary.instances);
      const back = clamp(goal.stable - stable.instances, room);
      const on = clamp(goal.canary - canary.instances, room - back);
      // Whoever is on the way out may go whether it serves or not; whoever comes in has to serve first.
      const isGrowing = goal.canary >= canary.instances;
      const serving = isGrowing ? stable.instances + canary.ready : stable.ready + canary.instances;
      const spare = Math.max(0, serving - least);
      const next = {
        stable: stable.instances + back - (isGrowing ? clamp(stable.instances - goal.stable, spare) : 0),
        canary: canary.instances + on - (isGrowing ? 0 : clamp(canary.instances - goal.canary, spare)),
      };
      const excess = next.stable + next.canary - (replicas + surge);
      if (spare === 0 || excess <= 0) return next;
      const [old, fresh] = [
        { instances: next.stable, ready: stable.ready },
        { instances: next.canary, ready: canary.ready },
      ];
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
  if (!(weight >= 0 && weight <= 100)) throw new ConfigError('canaryUpdate weight', weight, 'per cent, 0 to 100');
  return weight;
}

/** One more than `replicas` may be nearer. Of two that are as near the larger canary wins. */
function nearest(weight: number, replicas: number, mayAdd: boolean): CanaryCounts {
  const totals = mayAdd ? [replicas, replicas + 1] : [replicas];
  const isPartial = weight > 0 && weight < 100 && replicas + Number(mayAdd) > 1;
  let best: CanaryCounts | undefined;
  let distance = Infinity;
  for (const total of totals) {
    const rest = isPartial ? 1 : 0;
    for (let canary = total - rest; canary >= rest; canary--) {
      // Divided last, so that rounding cannot break a tie.
      const off = Math.abs(100 * canary - weight * total) / total;
      if (off >= distance) continue;
      distance = off;
      best = { stable: total - canary, canary };
    }
  }
  return best as CanaryCounts;
}
