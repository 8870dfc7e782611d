/**
 * Data residency: a rule, added to any sharding scheme, that keeps shards in permitted regions. Maps and moves that
 * would violate it are rejected. The rule applies to whole shards, so keys under different laws must be in different
 * shards, for example by list or geographic sharding.
 */
import { ConfigError, checkOptions, type OptionFields } from '../../sim/index.ts';
import type { Sharding } from './sharding.ts';

export interface ResidencyOptions<C> {
  /** The sharding scheme to which the rule is added. */
  readonly sharding: Sharding<C>;
  /** The region of each server. */
  readonly regions: Readonly<Record<string, string>>;
  /** Returns the regions permitted for a shard with the given `covers`, or undefined if all are. */
  readonly allowed: (covers: C) => readonly string[] | undefined;
}

const RESIDENCY_OPTIONS: OptionFields<ResidencyOptions<never>> = {
  sharding: 'a sharding, such as listSharding()',
  regions: 'the region of each server',
  allowed: "a function from a shard's `covers` to its permitted regions",
};

/**
 * Wraps a sharding scheme with a data residency rule that restricts shards to given regions.
 * @throws ConfigError if an option is invalid.
 */
export function residentSharding<C>(options: ResidencyOptions<C>): Sharding<C> {
  checkOptions(options, RESIDENCY_OPTIONS, 'residentSharding');
  const { sharding, regions, allowed } = options;
  return {
    ...sharding,
    check(shards) {
      sharding.check(shards);
      for (const { id, covers, owner } of shards) {
        const region = Object.hasOwn(regions, owner) ? regions[owner] : undefined;
        const where = allowed(covers);
        if (where !== undefined && (region === undefined || !where.includes(region)))
          throw new ConfigError(
            `${sharding.name}: owner of ${id}`,
            `${owner} in ${region ?? 'no known region'}`,
            `a server in ${where.join(' or ')}`,
          );
      }
    },
  };
}
