/** How many servers there may be more and fewer for a while, given how many are spare. */
import { ConfigError, type OptionFields } from '../../sim/index.ts';
import { surgeOf, type RollingUpdateOptions } from './rolling-update.ts';

export interface SurgeOptions {
  /** How many may run on top of the replicas: a number, or a share such as `25%`, rounded up. They need spare servers. Default `25%`, or what is spare. */
  readonly surge?: number | string;
  /** How many may be missing; a share is rounded down. Default `25%`. With both 0 it is 1. */
  readonly unavailable?: number | string;
}

export const SURGE: OptionFields<SurgeOptions> = { surge: true, unavailable: true };

/** For so many servers. `where` names the strategy in errors. */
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

/** Throws ConfigError when there are too few servers for what was asked for. */
export function checkSurge({ surge, unavailable }: SurgeOptions, servers: number, replicas: number, where: string) {
  const needed = surge === undefined ? Number(unavailable === 0) : surgeOf(surge, replicas, `${where}.surge`);
  if (servers - replicas < needed)
    throw new ConfigError('rollout.servers', servers, `${replicas + needed}: ${replicas} replicas and the surge`);
}
