/**
 * Key-value operations: reads, writes and compare-and-sets on a set of keys. Every written value is unique in the run,
 * so a check can tell immediately which write a read has seen.
 */
import { ConfigError, checkOptions, checkFraction, wholeNumber, type OptionFields } from '../../sim/index.ts';
import type { Context, RandomSource } from '../../sim/index.ts';
import type { KvFound, KvProtocol } from '../storage/kv-protocol.ts';
import type { ClientState } from './client-state.ts';
import type { ClientOptions, OperationOutcome, RequestOf } from './client.ts';
import { zipf } from './zipf.ts';

export interface KvOperationsOptions {
  /**
   * The key names, or the number of keys (`k1`, `k2`, …).
   * @defaultValue `1`
   */
  readonly keys?: number | readonly string[];
  /**
   * The Zipf exponent of key popularity, from 0 to 10. The first key is the most popular.
   * @defaultValue `0`, which is uniform.
   */
  readonly skew?: number;
  /**
   * The fraction of operations that are reads, from 0 to 1.
   * @defaultValue `0.5`
   */
  readonly readShare?: number;
  /**
   * The fraction of operations that are compare-and-sets, at most 1 − `readShare`. The rest are writes.
   * @defaultValue `0`
   */
  readonly casShare?: number;
}

const KV_OPERATIONS_OPTIONS: OptionFields<KvOperationsOptions> = {
  keys: true,
  skew: true,
  readShare: true,
  casShare: true,
};

/** The client options that define its operations: `client({ ...kvOperations({ keys: 5 }), target, workload })`. */
export type KvOperations = Required<Pick<ClientOptions<KvProtocol>, 'operation' | 'outcome'>>;

/**
 * Creates a mix of reads, writes and compare-and-sets for a client of a key-value store.
 * @throws ConfigError if an option is invalid.
 */
export function kvOperations(options: KvOperationsOptions = {}): KvOperations {
  checkOptions(options, KV_OPERATIONS_OPTIONS, 'kvOperations');
  const { skew = 0, readShare = 0.5, casShare = 0 } = options;
  const keys = namesOfKeys(options.keys ?? 1, 'kvOperations.keys');
  checkFraction(readShare, 'kvOperations.readShare');
  if (!(casShare >= 0 && readShare + casShare <= 1)) {
    throw new ConfigError(
      'kvOperations.casShare',
      casShare,
      `a fraction from 0 to ${1 - readShare} (1 minus readShare)`,
    );
  }
  const popularity = zipf(keys.length, skew);
  return {
    operation(ctx, n, draws): RequestOf<KvProtocol> {
      const u = draws.next();
      const key = ctx.load.key(keys.length === 1 ? (keys[0] as string) : (keys[popularity.sample(draws)] as string));
      if (u < readShare) return { message: 'get', payload: { key }, f: 'read', key };
      const value = uniqueValue(ctx, n);
      if (u >= readShare + casShare) return { message: 'put', payload: { key, value }, f: 'write', key, input: value };
      const from = guess(ctx, n, draws);
      return { message: 'cas', payload: { key, from, to: value }, f: 'cas', key, input: [from, value] };
    },
    outcome: evaluate,
  };
}

/**
 * Expands a key count to key names, or validates a list of names.
 * @throws ConfigError for the field `where` if the value is invalid.
 */
export const namesOfKeys = (keys: number | readonly string[], where: string): readonly string[] => {
  if (typeof keys === 'number') {
    wholeNumber(keys, where, {}, 'a list of names, or an integer');
    return Array.from({ length: keys }, (_, i) => `k${i + 1}`);
  }
  if (!Array.isArray(keys) || keys.length === 0 || new Set(keys).size < keys.length)
    throw new ConfigError(where, keys, 'at least one name, without duplicates');
  return keys;
};

/** Returns a value that is unique in the run, because a client never reuses an operation number. */
const uniqueValue = (ctx: Context<ClientState>, n: number): string => `${ctx.self.id}-${n}`;

/**
 * Picks the expected value of a compare-and-set: one that this client may have written a few operations ago, or null.
 * Some succeed, and most fail.
 */
const guess = (ctx: Context<ClientState>, n: number, draws: RandomSource): string | null => {
  const back = 1 + Math.floor(draws.next() * 4);
  return n < back ? null : uniqueValue(ctx, n - back);
};

function evaluate(reply: unknown, request: RequestOf<KvProtocol>): OperationOutcome {
  if (request.message === 'get') {
    const { found, value } = reply as KvFound;
    return { outcome: 'ok', output: found ? value : null };
  }
  if (request.message === 'cas' && !(reply as { readonly swapped: boolean }).swapped)
    return { outcome: 'fail', output: 'not-swapped' };
  return { outcome: 'ok' };
}
