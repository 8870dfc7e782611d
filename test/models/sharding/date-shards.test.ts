import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { dateShards, rangeSharding, shardMap, shardOf } from '../../../models/index.ts';

const DAY = 86_400_000_000;
const owners = ['s1', 's2', 's3', 's4'];

/** Returns how many of 4,000 items from the last of five days each server stores. */
function lastDay(buckets: number): readonly number[] {
  const { shards, keyOf } = dateShards({ days: 5, owners, buckets });
  const sharding = rangeSharding();
  const map = shardMap(sharding, shards);
  const counts = new Map(owners.map((owner) => [owner, 0]));
  for (let i = 0; i < 4_000; i++) {
    const { owner } = shardOf(sharding, map, keyOf(`order-${i}`, 4 * DAY + i * 20_000_000));
    counts.set(owner, (counts.get(owner) as number) + 1);
  }
  return [...counts.values()].toSorted((a, b) => a - b);
}

test('all writes of a day go to one shard, so the latest shard is hot and the others are idle', () => {
  expect(lastDay(1)).toEqual([0, 0, 0, 4_000]);
});

test('buckets spread a day over the servers', () => {
  const [least = 0, , , most = 0] = lastDay(4);
  expect(least).toBeGreaterThan(900);
  expect(most).toBeLessThan(1_100);
});

test("every key has one of its day's prefixes and is in one of that day's shards", async () => {
  await fc.assert(
    fc.property(fc.string(), fc.nat(4), fc.nat(DAY - 1), fc.integer({ min: 1, max: 9 }), (id, day, within, buckets) => {
      const { shards, keyOf, beginningsOf } = dateShards({ days: 5, owners, buckets });
      const sharding = rangeSharding();
      const key = keyOf(id, day * DAY + within);
      expect(beginningsOf(day).filter((beginning) => key.startsWith(`${beginning}/`))).toHaveLength(1);
      expect(beginningsOf(day)).toContain(shardOf(sharding, shardMap(sharding, shards), key).id);
    }),
  );
});
