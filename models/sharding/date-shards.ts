/**
 * Sharding by date, with one shard per day. A day is read from one server, and old days can be moved or dropped whole.
 * All current writes go to the latest shard, which becomes a hot spot. With `buckets`, each day is spread over several
 * shards by the hash of the id, and reading a day queries all of them.
 *
 * The keys are meant for `rangeSharding`. Later dates fall into the last day's shards until those are split.
 */
import { ConfigError, checkOptions, wholeNumber, type Micros, type OptionFields } from '../../sim/index.ts';
import { murmur3 } from '../hashing/murmur3.ts';
import type { KeyRange } from './range-sharding.ts';
import type { ShardPlacement } from './sharding.ts';

export interface DateShardsOptions {
  /** The number of days that have their own shards, starting at day 0 of the wall clock. It must be at least 1. */
  readonly days: number;
  /** The names of the servers, which are assigned shards in round-robin order. */
  readonly owners: readonly string[];
  /**
   * The number of shards per day, at least 1.
   * @defaultValue `1`
   */
  readonly buckets?: number;
}

const DATE_SHARDS_OPTIONS: OptionFields<DateShardsOptions> = {
  days: 'an integer number of days',
  owners: 'a list of names',
  buckets: true,
};

/** The shards and key format of a date-based layout. */
export interface DateShards {
  /** The initial shards, to pass to `shardMap` with `rangeSharding`. */
  readonly shards: readonly ShardPlacement<KeyRange>[];
  /** Returns the storage key for an id and a wall-clock time. */
  readonly keyOf: (id: string, at: Micros) => string;
  /** Returns the key prefixes of a day, one per bucket. */
  readonly beginningsOf: (day: number) => readonly string[];
}

const DAY: Micros = 86_400_000_000;
const numbered = (n: number, digits: number): string => String(n).padStart(digits, '0');

/**
 * Creates a layout for sharding by date: one range shard per day, or several if the day is split into hash buckets.
 * @throws ConfigError if an option is invalid.
 */
export function dateShards(options: DateShardsOptions): DateShards {
  checkOptions(options, DATE_SHARDS_OPTIONS, 'dateShards');
  const { owners, buckets = 1 } = options;
  const days = wholeNumber(options.days, 'dateShards.days');
  wholeNumber(buckets, 'dateShards.buckets', { max: 1_000 });
  if (!Array.isArray(owners) || owners.length === 0)
    throw new ConfigError('dateShards.owners', owners, 'at least one server');
  const beginning = (bucket: number, day: number): string => `${numbered(bucket, 3)}/${numbered(day, 6)}`;
  const places = Array.from({ length: buckets * days }, (_, i) => [Math.floor(i / days), i % days] as const);
  return {
    shards: places.map(([bucket, day], i) => {
      const next = places[i + 1];
      const covers = {
        from: i === 0 ? '' : beginning(bucket, day),
        ...(next === undefined ? {} : { to: beginning(...next) }),
      };
      // Put the buckets of one day on different servers, if there are enough.
      return { id: beginning(bucket, day), covers, owner: owners[(day + bucket) % owners.length] as string };
    }),
    keyOf: (id, at) => `${beginning(murmur3(id) % buckets, Math.floor(at / DAY))}/${id}`,
    beginningsOf: (day) => Array.from({ length: buckets }, (_, bucket) => beginning(bucket, day)),
  };
}
