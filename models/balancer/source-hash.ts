/**
 * Source hashing, like NGINX's `ip_hash` and HAProxy's map-based `balance source`. The hash of the client, modulo the
 * sum of the weights, selects among the available backends. The load balancer's `keyOf` identifies the client.
 *
 * A client keeps its backend without any table while the set of backends is unchanged. When a backend is added or
 * removed, most clients move; `consistentHash` avoids that. All load from a busy client goes to one backend.
 */
import { checkOptions, type OptionFields } from '../../sim/index.ts';
import { murmur3 } from '../hashing/murmur3.ts';
import type { HashFunction } from '../hashing/hash-function.ts';
import type { BackendView, BalancerPolicy } from './policy.ts';

export interface SourceHashOptions {
  /**
   * The hash function.
   * @defaultValue MurmurHash3.
   */
  readonly hash?: HashFunction;
}

const SOURCE_HASH_OPTIONS: OptionFields<SourceHashOptions> = { hash: true };

/**
 * Creates a load balancing policy that picks a backend by a modulo hash of the client (IP hash).
 *
 * Other names: source IP affinity, ipHash.
 * @throws ConfigError if an option is invalid.
 */
export function sourceHash(options: SourceHashOptions = {}): BalancerPolicy<Record<never, never>> {
  checkOptions(options, SOURCE_HASH_OPTIONS, 'sourceHash');
  const { hash = murmur3 } = options;
  return {
    name: 'source-hash',
    init: () => ({}),
    pick(_state, candidates, { key }) {
      let left = hash(key) % candidates.reduce((sum, { weight }) => sum + weight, 0);
      const chosen = candidates.find(({ weight }) => (left -= weight) < 0) ?? candidates[0];
      return (chosen as BackendView).index;
    },
  };
}
