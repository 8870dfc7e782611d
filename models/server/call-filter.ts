/** Selects the requests of a server that make a particular downstream call. */
import { checkOptions, ConfigError, wholeNumber, type OptionFields } from '../../sim/index.ts';
import type { ComponentRequest } from '../base/component-request.ts';
import type { ServiceRequest } from '../base/service-protocol.ts';
import { shardIndex, type ShardingRule } from '../hashing/shard-index.ts';

export interface CallFilter {
  /**
   * The kinds of operation that make the call. A `request` message counts as a read.
   * @defaultValue All kinds.
   */
  readonly ops?: readonly ComponentRequest['op'][];
  /**
   * Restricts the call to the keys of shard `nth` (0, 1, …) out of `of` shards, by default by their hash modulo `of`.
   * @defaultValue All keys.
   */
  readonly shard?: { readonly nth: number; readonly of: number; readonly by?: ShardingRule };
  /**
   * Restricts the call to the requests for this endpoint.
   * @defaultValue All requests.
   */
  readonly endpoint?: string;
}

const CALL_FILTER_OPTIONS: OptionFields<CallFilter> = { ops: true, shard: true, endpoint: true };
const SHARD_OPTIONS: OptionFields<NonNullable<CallFilter['shard']>> = {
  nth: 'an integer of at least 0',
  of: 'the number of shards',
  by: true,
};
const OPS: readonly ComponentRequest['op'][] = ['read', 'write', 'do'];

/**
 * Compiles a filter into a predicate.
 * @throws ConfigError if an option is invalid.
 */
export function callFilter(
  options: CallFilter,
  where: string,
  indexOf = shardIndex,
): (request: ServiceRequest) => boolean {
  checkOptions(options, CALL_FILTER_OPTIONS, where);
  const { ops, shard, endpoint } = options;
  if (endpoint !== undefined && typeof endpoint !== 'string')
    throw new ConfigError(`${where}.endpoint`, endpoint, 'the name of an endpoint');
  if (ops !== undefined && (!Array.isArray(ops) || ops.length === 0 || !ops.every((op) => OPS.includes(op))))
    throw new ConfigError(`${where}.ops`, ops, `a list of ${OPS.join(', ')}`);
  if (shard !== undefined) {
    checkOptions(shard, SHARD_OPTIONS, `${where}.shard`);
    wholeNumber(shard.of, `${where}.shard.of`);
    wholeNumber(shard.nth, `${where}.shard.nth`, { min: 0, max: shard.of - 1 });
  }
  const shardOf = shard && indexOf(shard.of, shard.by);
  return (request) => {
    if (endpoint !== undefined && request.endpoint !== endpoint) return false;
    const { op = 'read', key = '' } = request as Partial<ComponentRequest>;
    return (ops?.includes(op) ?? true) && shardOf?.(key) === shard?.nth;
  };
}
