import { ConfigError } from '../../sim/index.ts';
import type { ShardPlacement } from './sharding.ts';

/**
 * Maps each listed value to the id of the shard that lists it.
 * @throws ConfigError for the field `scheme: shard …: field` if a value is listed twice.
 */
export function shardsByListedValue<C, F extends string>(
  scheme: string,
  field: F,
  shards: readonly ShardPlacement<C & Readonly<Record<F, readonly string[]>>>[],
): ReadonlyMap<string, string> {
  const lister = new Map<string, string>();
  for (const { id, covers } of shards) {
    for (const one of covers[field]) {
      const other = lister.get(one);
      if (other !== undefined)
        throw new ConfigError(`${scheme}: shard ${id}: ${field}`, one, `a value that ${other} does not list`);
      lister.set(one, id);
    }
  }
  return lister;
}
