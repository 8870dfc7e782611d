/** The Redis service. */
import type { Service } from '../../../programs/hosting/service.ts';
import { RedisDeployment } from './deployment.ts';
import type { RedisHandle } from './handle.ts';
import { settingsOf, type RedisOptions } from './options.ts';

/**
 * A Redis server on port 6379 for `machines()`, optionally with replicas and Sentinels.
 * @example const { cache } = machines(world, { cache: redis({ replicas: 1 }), api: { main: 'api.js' } })
 * @throws ConfigError if an option is invalid.
 */
export function redis(options: RedisOptions = {}): Service<RedisHandle> {
  const settings = settingsOf(options);
  return {
    product: 'redis',
    inputs: () => [{ ...settings, node: undefined }],
    deploy: (place) => new RedisDeployment(place, { ...settings, ...(place.saved as object | undefined) }),
  };
}
