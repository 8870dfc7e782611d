/**
 * Consistent hashing: a request goes to the backend that owns its key on a hash ring (Envoy's `RING_HASH`, HAProxy's
 * `hash-type consistent`), in a Maglev table (Envoy's `MAGLEV`), or in any other placement. If the owner is
 * unavailable, the request goes to the next backend for that key. Removing a backend moves only its own keys, which
 * keeps the other backends' caches warm.
 *
 * `factor` enables bounded loads (Mirrokni et al.; HAProxy's `hash-balance-factor`). A backend with more than `factor`
 * times its fair share of in-flight requests is skipped, so a hot key spills over instead of overloading its owner.
 */
import { checkOptions, type OptionFields } from '../../sim/index.ts';
import { balanceFactor, boundedCapacity, firstWithCapacity } from '../hashing/bounded-loads.ts';
import { hashRing } from '../hashing/hash-ring.ts';
import type { Placement, WeightedMember } from '../hashing/placement.ts';
import type { BackendIdentity, BackendView, BalancerPolicy } from './policy.ts';

export interface ConsistentHashOptions {
  /**
   * Builds the placement of keys from the backends' names and weights.
   * @defaultValue A hash ring with 100 points per backend.
   */
  readonly placement?: (members: readonly WeightedMember[]) => Placement;
  /**
   * The limit on a backend's in-flight requests, as a multiple of its fair share. Must be greater than 1.
   * @defaultValue No limit.
   */
  readonly factor?: number;
}

const CONSISTENT_HASH_OPTIONS: OptionFields<ConsistentHashOptions> = { placement: true, factor: true };

export interface ConsistentHashState {
  readonly backends: readonly BackendIdentity[];
}

/**
 * Creates a load balancing policy that uses consistent hashing to send each key to the same backend, optionally with
 * bounded loads.
 * @throws ConfigError if an option is invalid.
 */
export function consistentHash(options: ConsistentHashOptions = {}): BalancerPolicy<ConsistentHashState> {
  checkOptions(options, CONSISTENT_HASH_OPTIONS, 'consistentHash');
  const { placement: make = (members) => hashRing({ members }) } = options;
  const factor = options.factor === undefined ? undefined : balanceFactor(options.factor, 'consistentHash.factor');
  // A placement depends only on its members, so it is cached across load balancers and runs.
  const made = new Map<string, Placement>();
  const placementOf = ({ backends }: ConsistentHashState): Placement => {
    const name = backends.map(({ id, weight }) => `${id}=${weight}`).join(' ');
    return made.getOrInsertComputed(name, () => make(backends.map(({ id, weight }) => ({ id, weight }))));
  };
  return {
    name: 'consistent-hash',
    init: (backends) => ({ backends: backends.map(({ index, id, weight }) => ({ index, id, weight })) }),
    pick(state, candidates, { key }) {
      const [first] = candidates as readonly [BackendView, ...BackendView[]];
      if (candidates.length === 1) return first.index;
      const total = 1 + candidates.reduce((sum, { inFlight }) => sum + inFlight, 0);
      const weights = candidates.reduce((sum, { weight }) => sum + weight, 0);
      const candidate = (id: string): BackendView | undefined => candidates.find((one) => one.id === id);
      const fits = ({ inFlight, weight }: BackendView): boolean =>
        factor === undefined || inFlight < boundedCapacity(total, weight / weights, factor);
      const id = firstWithCapacity(placementOf(state), key, (member) => {
        const view = candidate(member);
        return view !== undefined && fits(view);
      });
      return (candidate(id) ?? first).index;
    },
  };
}
