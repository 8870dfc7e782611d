import type { BalancerPolicy } from './policy.ts';
import { pickByWeight } from './sample-distinct.ts';

/**
 * Creates a load balancing policy that picks a backend at random, in proportion to the weights. It needs no state or
 * coordination, so many independent load balancers behave like one. Under Poisson arrivals each backend is a separate
 * M/M/1 queue with mean 1/(1−ρ). This is the worst result among the policies that use every backend, and the baseline
 * for the others.
 */
export const randomBackend = (): BalancerPolicy<Record<never, never>> => ({
  name: 'random',
  init: () => ({}),
  pick: (_state, candidates, { random }) => pickByWeight(candidates, random).index,
});
