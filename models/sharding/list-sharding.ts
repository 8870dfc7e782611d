/**
 * List sharding (SQL's PARTITION BY LIST). Each shard lists the values of a key attribute that it holds, such as
 * tenants, statuses or countries. One shard takes all unlisted values (SQL's DEFAULT partition), so that unexpected
 * values have an owner.
 */
import { ConfigError, checkOptions, type OptionFields } from '../../sim/index.ts';
import { shardsByListedValue } from './listed-values.ts';
import type { Sharding } from './sharding.ts';

/** The attribute values that a shard holds. */
export interface ListedValues {
  readonly values: readonly string[];
  /** Marks the default shard. It must contain exactly the values that the other shards list. */
  readonly except?: readonly string[];
}

export interface ListShardingOptions {
  /**
   * Returns the sharding attribute of a key.
   * @defaultValue The part of the key before its first `/`.
   */
  readonly attributeOf?: (key: string) => string;
}

const LIST_SHARDING_OPTIONS: OptionFields<ListShardingOptions> = { attributeOf: true };

const beforeSlash = (key: string): string => key.split('/', 1)[0] ?? '';

/** Creates a list sharding scheme, in which each shard holds given values of a key attribute. */
export function listSharding(options: ListShardingOptions = {}): Sharding<ListedValues> {
  checkOptions(options, LIST_SHARDING_OPTIONS, 'listSharding');
  const { attributeOf = beforeSlash } = options;
  return {
    name: 'list',
    check(shards) {
      const lister = shardsByListedValue('list', 'values', shards);
      const rest = shards.filter(({ covers }) => covers.except !== undefined);
      if (rest.length !== 1)
        throw new ConfigError(
          'list: except',
          rest.map(({ id }) => id),
          'exactly one shard for the values that no other lists',
        );
      const [{ id, covers }] = rest as [(typeof rest)[number]];
      const elsewhere = [...lister].flatMap(([value, at]) => (at === id ? [] : [value])).toSorted();
      const except = [...new Set(covers.except)].toSorted();
      if (elsewhere.join('\n') !== except.join('\n'))
        throw new ConfigError(
          `list: shard ${id}: except`,
          except,
          `the values that the other shards list: ${elsewhere.join(', ')}`,
        );
    },
    holds({ values, except }, key) {
      const value = attributeOf(key);
      return values.includes(value) || (except !== undefined && !except.includes(value));
    },
    divide({ values, except }, at) {
      const only = except === undefined && values.length < 2;
      if (only || (!values.includes(at) && (except === undefined || except.includes(at))))
        throw new ConfigError('list: at', at, 'one of several values that the shard holds');
      const rest = values.filter((value) => value !== at);
      return [{ values: rest, ...(except === undefined ? {} : { except: [...except, at] }) }, { values: [at] }];
    },
  };
}
