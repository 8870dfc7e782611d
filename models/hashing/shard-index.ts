/** Maps keys to the numbers of shards. */
import { oneOf, wholeNumber } from '../../sim/index.ts';
import { hashRing } from './hash-ring.ts';
import { murmur3 } from './murmur3.ts';

/**
 * `modulo` and `ring` place the hash of a key. `{ range: n }` splits the keys `k1` to `k<n>` into equal ranges, of which the last
 * also has all other keys.
 */
export type ShardingRule = 'modulo' | 'ring' | { readonly range: number };

/** @throws ConfigError if the rule is invalid. */
export function shardIndex(shards: number, rule: ShardingRule = 'modulo'): (key: string) => number {
  if (typeof rule === 'object') {
    const keys = wholeNumber(rule?.range, 'sharding.range');
    return (key) => Math.floor(((Math.min(keys, Number(/^k([1-9]\d*)/.exec(key)?.[1] ?? keys)) - 1) * shards) / keys);
  }
  if (oneOf(rule, ['modulo', 'ring'], 'sharding') === 'modulo') return (key) => murmur3(key) % shards;
  const ring = hashRing({ members: Array.from({ length: shards }, (_, i) => String(i)) });
  return (key) => Number(ring.owner(key));
}

/** Returns a `shardIndex` that builds each rule once, for the calls to all shards. It remembers its last result. */
export function sharedShardIndex(): typeof shardIndex {
  const known = new Map<string, (key: string) => number>();
  return (shards, rule) =>
    known.getOrInsertComputed(JSON.stringify([shards, rule]), () => {
      const find = shardIndex(shards, rule);
      let last: string | undefined;
      let index = 0;
      return (key) => (key === last ? index : (index = find((last = key))));
    });
}
