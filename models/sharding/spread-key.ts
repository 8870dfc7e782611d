/**
 * Hot key splitting. The load of one popular key is spread over the sub-keys `key#0` … `key#k−1`, which hash to
 * different shards. An update goes to one sub-key, and a read fetches all and combines them. This works for counters
 * and grow-only sets, but not for registers. Write throughput scales with k, but each read costs k requests, so it
 * suits write-heavy keys (likes, views, followers).
 *
 * A read is not atomic across sub-keys, so two readers may see two updates in different orders. It does see every
 * update that was acknowledged before it began.
 */
import { checkOptions, reject, wholeNumber, type Flow, type OptionFields } from '../../sim/index.ts';
import type { StoredValue } from '../replication/command.ts';
import type { KvResult, KvClientContext, KvStore } from '../replication/kv-client.ts';

export interface SpreadKeysOptions {
  /** The underlying store, typically a sharded one. */
  readonly store: KvStore;
  /** The hot keys to split. All other keys are passed to the store unchanged. */
  readonly hot: readonly string[];
  /** The number of sub-keys per hot key, at least 2. */
  readonly ways: number;
}

const SPREAD_KEYS_OPTIONS: OptionFields<SpreadKeysOptions> = {
  store: 'a store, such as primaryStore(…)',
  hot: 'a list of keys',
  ways: 'an integer of at least 2',
};

/**
 * Wraps a store so that each hot key is split over several sub-keys, which spreads its writes over shards.
 * @throws ConfigError if an option is invalid.
 */
export function spreadKeys(options: SpreadKeysOptions): KvStore {
  checkOptions(options, SPREAD_KEYS_OPTIONS, 'spreadKeys');
  const { store, hot, ways } = options;
  wholeNumber(ways, 'spreadKeys.ways', { min: 2 });
  const all = (key: string): string[] => Array.from({ length: ways }, (_, i) => `${key}#${i}`);
  function* readAll(key: string, operation: number, ctx: KvClientContext): Flow<KvResult> {
    const parts = yield* ctx.all(all(key).map((one) => store.read(one, operation, ctx)));
    return { value: sumOf(parts.map(({ value }) => value ?? null)) };
  }
  return {
    read: (key, operation, ctx) => (hot.includes(key) ? readAll(key, operation, ctx) : store.read(key, operation, ctx)),
    *update(change, operation, ctx, seq) {
      if (!hot.includes(change.key)) return yield* store.update(change, operation, ctx, seq);
      if (change.f !== 'add' && change.f !== 'increment')
        throw reject(
          'not-mergeable',
          `${change.key} is split into sub-keys, so it supports only add and increment, not ${change.f}`,
        );
      return yield* store.update({ ...change, key: ctx.random.pick(all(change.key)) }, operation, ctx, seq);
    },
  };
}

/** Returns the sum of numbers or the union of sets, or null if no sub-key was ever written. */
function sumOf(parts: readonly (StoredValue | null)[]): StoredValue | null {
  const written = parts.filter((part) => part !== null);
  if (written.length === 0) return null;
  if (written.some(Array.isArray)) return [...new Set(written.flat())];
  return written.reduce<number>((sum, part) => sum + Number(part), 0);
}
