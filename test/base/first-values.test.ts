import { expect, test } from '@jest/globals';
import { FirstValues } from '../../sim/base/collections.ts';

test('each key keeps its first value until two later generations have begun', () => {
  const values = new FirstValues<number>();
  const unusual = ['', '\0', 'a', 'š', '😀', 'x'.repeat(5_000)];
  const keys = Array.from({ length: 100_000 }, (_, i) => unusual[i] ?? `k${i}`);
  expect(keys.filter((key, i) => values.first(key, i) !== i)).toEqual([]);
  expect(keys.filter((key, i) => values.first(key, -1) !== i)).toEqual([]);
  expect(['new', 'k49999', 'k50000'].map((key) => values.first(key, -1))).toEqual([-1, -1, 50_000]);
});
