/**
 * Smooth weighted round robin (NGINX, commit 52327e062, I. Sysoev and M. Dounin, 2012). Backends take turns in
 * proportion to their weights, and the turns are interleaved: weights 5, 1, 1 give a a b a c a a instead of a a a a a b
 * c, so the heavy backend gets no bursts.
 *
 * On each pick, every candidate's current weight grows by its effective weight. The first candidate with the greatest
 * current weight is chosen, and the total is subtracted from it. In any run of requests as long as the sum of the
 * weights, each backend gets exactly its weight.
 *
 * As in NGINX, a failure lowers the effective weight by weight / `maxFails`, and each pick restores 1. A backend that
 * fails occasionally gets less traffic without being ejected.
 */
import { checkOptions, wholeNumber, type OptionFields } from '../../sim/index.ts';
import type { BalancerPolicy } from './policy.ts';

export interface SmoothWeightedRoundRobinOptions {
  /**
   * An indefinite failure lowers the effective weight by weight / `maxFails`. With 0, failures have no effect.
   * @defaultValue `1`, as in NGINX.
   */
  readonly maxFails?: number;
}

const SMOOTH_WEIGHTED_ROUND_ROBIN_OPTIONS: OptionFields<SmoothWeightedRoundRobinOptions> = { maxFails: true };

export interface SmoothWeightedRoundRobinState {
  /** The current weight, by backend index. */
  current: number[];
  /** The weight that each backend has lost through failures and not yet regained. */
  lost: number[];
  weights: number[];
}

/**
 * Creates NGINX's smooth weighted round robin load balancing policy.
 * @throws ConfigError if an option is invalid.
 */
export function smoothWeightedRoundRobin(
  options: SmoothWeightedRoundRobinOptions = {},
): BalancerPolicy<SmoothWeightedRoundRobinState> {
  checkOptions(options, SMOOTH_WEIGHTED_ROUND_ROBIN_OPTIONS, 'smoothWeightedRoundRobin');
  const { maxFails = 1 } = options;
  wholeNumber(maxFails, 'smoothWeightedRoundRobin.maxFails', { min: 0 });
  return {
    name: 'smooth-weighted-round-robin',
    init(backends) {
      const size = Math.max(...backends.map(({ index }) => index)) + 1;
      const weights = Array.from({ length: size }, () => 0);
      for (const { index, weight } of backends) weights[index] = weight;
      return { current: weights.map(() => 0), lost: weights.map(() => 0), weights };
    },
    pick({ current, lost }, candidates) {
      let total = 0;
      let chosen = -1;
      for (const { index, weight } of candidates) {
        const effective = Math.max(0, weight - (lost[index] as number));
        current[index] = (current[index] as number) + effective;
        total += effective;
        lost[index] = Math.max(0, (lost[index] as number) - 1);
        if (chosen < 0 || (current[index] as number) > (current[chosen] as number)) chosen = index;
      }
      current[chosen] = (current[chosen] as number) - total;
      return chosen;
    },
    ended({ lost, weights }, backend, { ok, refused }) {
      if (ok || refused || maxFails === 0) return;
      const weight = weights[backend] as number;
      lost[backend] = Math.min(weight, (lost[backend] as number) + weight / maxFails);
    },
  };
}
