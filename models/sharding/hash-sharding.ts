/**
 * Hash sharding with slots, as in Redis Cluster. Keys are hashed to a fixed number of slots, and shards own ranges of
 * slots. Keys spread evenly whatever their form, and rebalancing moves whole slots. Key order is lost, so a scan
 * queries every shard. Keys with the same hash tag, `{…}`, share a slot.
 */
import { ConfigError, checkOptions } from '../../sim/index.ts';
import { KEY_SLOTS, keySlot } from '../hashing/key-slot.ts';
import type { Sharding } from './sharding.ts';

/** An inclusive range of slots. */
export interface SlotRange {
  readonly from: number;
  readonly to: number;
}

/**
 * Creates a hash sharding scheme with Redis Cluster key slots. The option `slots` is a power of two from 1 to 16,384,
 * and is 16,384 if omitted.
 * @throws ConfigError if `slots` is invalid.
 */
export function hashSharding(options: { readonly slots?: number } = {}): Sharding<readonly SlotRange[]> {
  checkOptions(options, { slots: true }, 'hashSharding');
  const { slots = KEY_SLOTS } = options;
  if (!Number.isInteger(slots) || slots < 1 || slots > KEY_SLOTS || KEY_SLOTS % slots !== 0)
    throw new ConfigError('hashSharding.slots', slots, `a power of two from 1 to ${KEY_SLOTS}`);
  return {
    name: 'hash',
    check(shards) {
      const ranges = shards.flatMap(({ id, covers }) => covers.map((range) => ({ id, ...range })));
      let next = 0;
      for (const { id, from, to } of ranges.toSorted((a, b) => a.from - b.from)) {
        if (from !== next) throw new ConfigError(`hash: shard ${id}: from`, from, `${next}: each slot has one owner`);
        if (!Number.isInteger(to) || to < from || to >= slots)
          throw new ConfigError(`hash: shard ${id}: to`, to, `a slot from ${from} to ${slots - 1}`);
        next = to + 1;
      }
      if (next !== slots) throw new ConfigError('hash: slots', next, `owners for all ${slots}`);
    },
    holds(covers, key) {
      const slot = keySlot(key) % slots;
      return covers.some(({ from, to }) => from <= slot && slot <= to);
    },
    divide(covers, at) {
      const slot = Number(at);
      const first = covers.flatMap(({ from, to }) => (from < slot ? [{ from, to: Math.min(to, slot - 1) }] : []));
      const second = covers.flatMap(({ from, to }) => (to >= slot ? [{ from: Math.max(from, slot), to }] : []));
      if (!Number.isInteger(slot) || first.length === 0 || second.length === 0)
        throw new ConfigError('hash: at', at, 'the number of a slot inside the shard');
      return [first, second];
    },
  };
}
