/**
 * Round robin: each backend receives a request in turn. With n available backends, each gets exactly one of any n
 * consecutive requests. The policy ignores load, so a slow backend gets as many requests as a fast one. For weights,
 * see smooth-weighted-round-robin.ts. The state is a single index, so a backend that returns simply resumes its turn.
 */
import type { BalancerPolicy } from './policy.ts';

export interface RoundRobinState {
  /** The index of the backend whose turn is next. */
  next: number;
}

/** Creates a round robin load balancing policy, which sends requests to the backends in turn. */
export const roundRobin = (): BalancerPolicy<RoundRobinState> => ({
  name: 'round-robin',
  ignoresWeights: true,
  init: () => ({ next: 0 }),
  pick(state, candidates) {
    // While every backend is a candidate, its position is its index.
    const next = candidates[state.next];
    const chosen =
      next?.index === state.next ? next : (candidates.find(({ index }) => index >= state.next) ?? candidates[0]);
    const index = chosen?.index ?? 0;
    state.next = index + 1;
    return index;
  },
});
