/**
 * The power of two choices (M. Mitzenmacher, "The power of two choices in randomized load balancing", TPDS 2001; Y.
 * Azar et al., "Balanced allocations", 1994): sample two distinct backends and pick the one with fewer in-flight
 * requests per unit of weight. The first sample wins a tie, which is unbiased.
 *
 * At constant cost, it is almost as good as comparing all backends: queue lengths fall off doubly exponentially. It
 * also avoids the herd effect of several load balancers that pick the same "least loaded" backend from stale data. It
 * corresponds to NGINX's `random two least_conn` and to Envoy's `LEAST_REQUEST` with equal weights.
 */
import { checkOptions, wholeNumber, type OptionFields } from '../../sim/index.ts';
import { sampleByWeight, sampleDistinct } from './sample-distinct.ts';
import { isLessLoaded, type BackendView, type BalancerPolicy } from './policy.ts';

export interface PowerOfChoicesOptions {
  /**
   * The number of backends to sample, at least 1. With 1, the choice is random.
   * @defaultValue `2`
   */
  readonly choices?: number;
  /**
   * Whether backends are sampled in proportion to their weights, as in NGINX.
   * @defaultValue `false`
   */
  readonly weighted?: boolean;
}

const POWER_OF_CHOICES_OPTIONS: OptionFields<PowerOfChoicesOptions> = { choices: true, weighted: 'true or false' };

/**
 * Creates a "power of two choices" load balancing policy, which picks the less loaded of two random backends.
 *
 * Other names: P2C, least request, powerOfTwoChoices.
 * @throws ConfigError if an option is invalid.
 */
export function powerOfChoices(options: PowerOfChoicesOptions = {}): BalancerPolicy<Record<never, never>> {
  checkOptions(options, POWER_OF_CHOICES_OPTIONS, 'powerOfChoices');
  const choices = wholeNumber(options.choices ?? 2, 'powerOfChoices.choices', { max: Infinity });
  const sample: typeof sampleByWeight = options.weighted === true ? sampleByWeight : sampleDistinct;
  return {
    name: 'power-of-choices',
    init: () => ({}),
    pick(state, candidates, { random }) {
      const drawn = sample(candidates, choices, random, state);
      return drawn.reduce((best: BackendView, other) => (isLessLoaded(other, best) ? other : best)).index;
    },
  };
}
