/** Tests caching strategies behind a rate limiter and a load balancer. composition.validate.ts injects more faults. */
import { describe, expect, test } from '@jest/globals';
import { ms } from '../../../sim/index.ts';
import { drive } from '../../support/bare-world.ts';
import { AT_REST, chainWith, expectOneCompletionEach } from './caching-chain.ts';
import { STRATEGIES } from './caching-strategies.ts';

const table = Object.entries(STRATEGIES).map(([name, strategy]) => ({ name, strategy }));

describe.each(table)('client → limiter → balancer → $name → store', ({ strategy }) => {
  test('every operation completes once and nothing leaks under crashes, pauses and overload', async () => {
    await expectOneCompletionEach(strategy, 1);
  });

  test('without faults no operation is lost, and none is faster than a round trip to the cache', () => {
    const world = chainWith(strategy.place, 'quiet');
    drive(world, AT_REST);
    const { operations } = world.history;
    expect(operations.filter(({ outcome }) => outcome === 'info')).toEqual([]);
    const latencies = operations.filter(({ outcome }) => outcome === 'ok').map((op) => op.completedAt - op.invokedAt);
    expect(latencies.length).toBeGreaterThan(50);
    // A round trip of three hops, plus one more for cache-aside.
    expect([ms(6), ms(8)]).toContain(Math.min(...latencies));
  });
});
