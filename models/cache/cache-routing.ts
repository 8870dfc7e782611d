/** Routes plain calls to the server of a cache tier that holds their key. */
import { CallError, checkMethods, checkOptions, s, type Micros, type OptionFields } from '../../sim/index.ts';
import { refused, type Policy } from '../resilience/policy.ts';
import type { CacheTier } from './cache-tier.ts';

export interface CacheRoutingOptions {
  /** The cache servers and the mapping of keys to them, such as `shardedCaches(…)`. */
  readonly tier: CacheTier;
}

const OPTIONS: OptionFields<CacheRoutingOptions> = { tier: 'a tier, such as shardedCaches(…)' };

const EJECTION_TIME = s(1);

/**
 * Creates a policy that sends each request to the cache server that holds its key. A server that times out or resets
 * the connection is ejected for 1 s, and its keys go to the others. After a reset, the request moves on at once. The
 * policy chooses the target of each attempt, so it must be the innermost one. Its state is the end of each ejection.
 * @throws ConfigError if an option is invalid.
 */
export function cacheRouting(options: CacheRoutingOptions): Policy<Map<string, Micros>> {
  checkOptions(options, OPTIONS, 'cacheRouting');
  const tier = checkMethods(options.tier, ['holders'], 'cacheRouting.tier', 'a tier, such as shardedCaches(…)');
  return {
    name: 'cache routing',
    init: () => new Map(),
    *around(call, scope, { ctx, read, update }) {
      const failed = new Set<string>();
      for (;;) {
        const ejected = [...read()].flatMap(([id, until]) => (until > ctx.clock.monotonic ? [id] : []));
        const holderWithout = (away: ReadonlySet<string>) =>
          tier.holders(scope.key, away, ctx.self.index, ctx.clock.monotonic)[0];
        const target = holderWithout(new Set([...ejected, ...failed])) ?? holderWithout(failed);
        if (target === undefined) throw refused('cache-away', 'no cache server is available');
        try {
          return yield* call({ ...scope, route: { target } });
        } catch (error) {
          if (!(error instanceof CallError)) throw error;
          if (error.kind === 'reset' || (error.kind === 'timeout' && !error.definite))
            update((ejections) => void ejections.set(target.id, ctx.clock.monotonic + EJECTION_TIME));
          if (error.kind !== 'reset') throw error;
          failed.add(target.id);
        }
      }
    },
  };
}
