import type { CacheServerRef, CacheTier } from './cache-tier.ts';

/** Creates a cache tier with a single server. While that server is down, there is no cache. */
export const singleCache = (server: CacheServerRef): CacheTier => ({
  name: 'single',
  servers: [server],
  holders: (_key, away) => (away.has(server.id) ? [] : [server]),
});
