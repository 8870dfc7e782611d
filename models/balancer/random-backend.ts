import type { BackendView, BalancerPolicy } from './policy.ts';

/**
 * Creates a load balancing policy that picks a backend at random, in proportion to the weights. It needs no state or
 * coordination, so many independent load balancers behave like one. Under Poisson arrivals each backend is a separate
 * M/M/1 queue with mean 1/(1−ρ). This is the worst result among the policies that use every backend, and the baseline
 * for the others.
 */
export const randomBackend = (): BalancerPolicy<Record<never, never>> => ({
  name: 'random',
  init: () => ({}),
  pick(_state, candidates, { random }) {
    const [first] = candidates as readonly [BackendView, ...BackendView[]];
    if (candidates.every(({ weight }) => weight === first.weight)) return random.pick(candidates).index;
    let left = random.next() * candidates.reduce((sum, { weight }) => sum + weight, 0);
    return (candidates.find(({ weight }) => (left -= weight) < 0) ?? first).index;
  },
});
