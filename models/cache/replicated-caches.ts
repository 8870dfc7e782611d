/**
 * A replicated cache tier: every server holds every key. Each reader has a preferred server, and a write must reach all
 * of them. Losing one server costs no hits on the others. However, the total capacity is that of one server, and each
 * server loads each key separately.
 *
 * A server that a write could not reach keeps serving the old value until its TTL ends.
 */
import { ConfigError } from '../../sim/index.ts';
import type { CacheServerRef, CacheTier } from './cache-tier.ts';

/**
 * Creates a cache tier in which every server holds a replica of every key.
 * @throws ConfigError if `servers` is empty.
 */
export function replicatedCaches(servers: readonly CacheServerRef[]): CacheTier {
  if (servers.length === 0) throw new ConfigError('replicatedCaches.servers', servers, 'at least one server');
  return {
    name: 'replicated',
    servers,
    holders(_key, away, reader) {
      const present = servers.filter(({ id }) => !away.has(id));
      const first = reader % Math.max(1, present.length);
      return [...present.slice(first), ...present.slice(0, first)];
    },
  };
}
