/** The surge and unavailability limits of a release, given the number of spare servers. */
import { ConfigError, type OptionFields } from '../../sim/index.ts';
import { surgeOf, type RollingUpdateOptions } from './rolling-update.ts';

export interface SurgeOptions {
  /**
   * The maximum number of extra servers: a number, or a percentage such as `'25%'`, which is rounded up. They need
   * spare servers.
   * @defaultValue `'25%'`, limited to the spare servers.
   */
  readonly surge?: number | string;
  /**
   * The maximum number of unavailable servers: a number, or a percentage, which is rounded down. If this and `surge`
   * are both 0, it is 1.
   * @defaultValue `'25%'`
   */
  readonly unavailable?: number | string;
}

export const SURGE: OptionFields<SurgeOptions> = { surge: true, unavailable: true };

/** Limits the surge to the spare servers. `where` names the strategy in errors. */
export function surgeWithin(
  { surge, unavailable }: SurgeOptions,
  servers: number,
  replicas: number,
  where: string,
): RollingUpdateOptions {
  return {
    replicas,
    surge: Math.min(surgeOf(surge, replicas, `${where}.surge`), servers - replicas),
    ...(unavailable === undefined ? {} : { unavailable }),
  };
}

/** @throws ConfigError if there are too few spare servers for the requested surge. */
export function checkSurge({ surge, unavailable }: SurgeOptions, servers: number, replicas: number, where: string) {
  const needed = surge === undefined ? Number(unavailable === 0) : surgeOf(surge, replicas, `${where}.surge`);
  if (servers - replicas < needed)
    throw new ConfigError('rollout.servers', servers, `${replicas + needed}: ${replicas} replicas plus the surge`);
}
