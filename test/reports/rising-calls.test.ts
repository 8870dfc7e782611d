import { expect, test } from '@jest/globals';
import { risingCalls } from '../../explain/trace/overload.ts';
import { s } from '../../sim/index.ts';

/** A run whose client is idle for 4 s, and then sends 100 requests per second. From 8 s on, each takes `attempts` calls. */
function runWith(attempts) {
  const calls = Array.from({ length: 24 }, (_, second) => (second < 4 ? 0 : second < 8 ? 100 : 100 * attempts));
  return {
    engine: { reached: s(24) },
    operations: Array.from({ length: 2000 }, (_, i) => ({ invokedAt: s(4) + i * 10_000 })),
    traffic: { every: s(1), links: [{ from: 'users', to: 'api', calls }] },
  };
}

test('a steady load that starts late has not risen', () => {
  expect(risingCalls(runWith(1), s(8))).toEqual([]);
});

test('a backlog that drains is not a rise', () => {
  const result = runWith(1);
  result.traffic.links[0].calls.fill(0, 8, 14).fill(200, 14, 20);
  expect(risingCalls(result, s(8))).toEqual([]);
});

test('a rise starts at the rate under load', () => {
  expect(risingCalls(runWith(3), s(8))).toEqual([
    { at: s(8), node: 'api', text: expect.stringMatching(/100\/s.*300\/s/) },
  ]);
});
