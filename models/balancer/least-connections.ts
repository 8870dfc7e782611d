import { oneOf } from '../../sim/index.ts';
import type { BackendView, BalancerPolicy } from './policy.ts';
import { pickByWeight } from './sample-distinct.ts';

/**
 * Creates a load balancing policy that picks the backend with the fewest in-flight requests. This is "join the shortest
 * queue" if the load balancer sees every request. With weights, it compares in-flight requests per unit of weight, as
 * NGINX and HAProxy do.
 *
 * The policy adapts to slow backends without measuring latency. It has the real algorithm's two weaknesses: a backend
 * that fails fast attracts requests until a passive health check ejects it, and each load balancer sees only its own
 * requests. Ties are broken at random, because taking the first would favour low indices and synchronise several load
 * balancers. With `weighted`, the chances follow the weights, so idle backends get the same shares as in NGINX.
 * @throws ConfigError if `tieBreak` is invalid.
 */
export function leastConnections(tieBreak: 'uniform' | 'weighted' = 'uniform'): BalancerPolicy<Record<never, never>> {
  oneOf(tieBreak, ['uniform', 'weighted'], 'leastConnections');
  return {
    name: 'least-connections',
    init: () => ({}),
    pick(_state, candidates, { random }) {
      let best = candidates[0] as BackendView;
      let first = 0;
      let ties = 1;
      for (let i = 1; i < candidates.length; i++) {
        const order = compared(candidates[i] as BackendView, best);
        if (order < 0) {
          best = candidates[i] as BackendView;
          first = i;
          ties = 1;
        } else if (order === 0) ties++;
      }
      if (tieBreak === 'weighted') return pickByWeight(tiedWith(best, candidates), random).index;
      // Scan again instead of collecting the ties in a list, because this runs for every request.
      let left = random.int(ties);
      let i = first;
      while (left > 0) if (compared(candidates[++i] as BackendView, best) === 0) left--;
      return (candidates[i] as BackendView).index;
    },
  };
}

/** Returns a negative number if `a` has fewer in-flight requests per unit of weight than `b`. */
const compared = (a: BackendView, b: BackendView): number => a.inFlight * b.weight - b.inFlight * a.weight;

const tiedWith = (best: BackendView, candidates: readonly BackendView[]): readonly BackendView[] =>
  candidates.filter((one) => compared(one, best) === 0);
