/**
 * Directory sharding (the lookup tables of Slack and Flickr; Vitess' lookup vindexes). A table maps individual keys to
 * shards, so any key can be placed anywhere, such as a large tenant on its own shard. The cost is the table, which must
 * list every key that is not in its default place.
 *
 * Unlisted keys are distributed by hash over the shards that have a `bucket`, so new keys always have an owner.
 */
import { ConfigError } from '../../sim/index.ts';
import { murmur3 } from '../hashing/murmur3.ts';
import { shardsByListedValue } from './listed-values.ts';
import type { Sharding } from './sharding.ts';

/** The keys that a shard covers under directory sharding. */
export interface DirectoryEntry {
  /** The keys that the directory assigns to this shard. */
  readonly keys: readonly string[];
  /** This shard's part of the unlisted keys: those whose hash modulo `of` equals `number`. */
  readonly bucket?: { readonly number: number; readonly of: number; readonly listedElsewhere: readonly string[] };
}

const hasInBucket = ({ bucket }: DirectoryEntry, key: string): boolean =>
  bucket !== undefined && murmur3(key) % bucket.of === bucket.number && !bucket.listedElsewhere.includes(key);

/** Creates a directory sharding scheme, in which a lookup table assigns keys to shards. */
export function directorySharding(): Sharding<DirectoryEntry> {
  return {
    name: 'directory',
    check(shards) {
      const lister = shardsByListedValue('directory', 'keys', shards);
      const buckets = shards.flatMap(({ covers: { bucket } }) => (bucket === undefined ? [] : [bucket]));
      const numbers = new Set(buckets.map(({ number }) => number));
      const fits = buckets.every(({ number, of }) => of === buckets.length && number >= 0 && number < of);
      if (buckets.length === 0 || numbers.size < buckets.length || !fits)
        throw new ConfigError('directory: buckets', buckets, 'at least one, numbered from 0, each number once');
      for (const { id, covers } of shards) {
        for (const key of lister.keys()) {
          if (lister.get(key) !== id && hasInBucket(covers, key))
            throw new ConfigError(
              `directory: shard ${id}: listedElsewhere`,
              covers.bucket?.listedElsewhere,
              `a list that includes ${key}`,
            );
        }
        const stray = covers.bucket?.listedElsewhere.find((key) => !lister.has(key));
        if (stray !== undefined)
          throw new ConfigError(`directory: shard ${id}: listedElsewhere`, stray, 'keys that some shard lists');
      }
    },
    holds: (covers, key) => covers.keys.includes(key) || hasInBucket(covers, key),
    divide(covers, at) {
      const { keys, bucket } = covers;
      const isListed = keys.includes(at);
      if ((!isListed && !hasInBucket(covers, at)) || (bucket === undefined && keys.length < 2))
        throw new ConfigError('directory: at', at, 'one of several keys that the shard holds');
      const elsewhere =
        bucket === undefined ? undefined : { ...bucket, listedElsewhere: [...bucket.listedElsewhere, at] };
      const rest = keys.filter((key) => key !== at);
      return [{ keys: rest, ...(elsewhere === undefined ? {} : { bucket: elsewhere }) }, { keys: [at] }];
    },
  };
}
