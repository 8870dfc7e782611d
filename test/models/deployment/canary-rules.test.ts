import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { canaryAnalysis, canaryUpdate } from '../../../models/index.ts';
import { RandomStream } from '../../../sim/random/stream.ts';

/** Builds an instance count. All instances are ready by default. */
const of = (instances: number, ready = instances) => ({ instances, ready });

describe('[A13c] the instance counts of two versions match Argo Rollouts', () => {
  const next = (replicas, weight, surge, unavailable, stable, canary) => {
    const counts = canaryUpdate({ replicas, surge, unavailable }).next(weight, stable, canary);
    return [counts.stable, counts.canary];
  };

  test.each([
    [10, 20, 2, 0, of(10), of(0), [10, 2]],
    [10, 20, 2, 0, of(10), of(2), [8, 2]],
    [10, 30, 2, 0, of(10), of(0), [10, 2]],
    [10, 20, 0, 2, of(10), of(0), [8, 0]],
    [10, 50, 2, 1, of(10), of(0), [9, 2]],
    [10, 5, 0, 1, of(10), of(0), [9, 0]],
    [10, 5, 0, 1, of(9), of(0), [9, 1]],
    [1, 20, 1, 0, of(1), of(0), [1, 1]],
    [1, 49, 0, 1, of(1), of(0), [1, 0]],
    // Above the surge limit: ready instances of the incoming version stay while they are needed.
    [10, 30, 0, 3, of(8, 5), of(4), [7, 3]],
    [10, 30, 0, 3, of(8), of(4), [7, 3]],
    [10, 50, 0, 1, of(10), of(4, 0), [9, 1]],
  ])(
    '%d replicas, %d %%, surge %d, unavailable %d: from %j and %j to %j',
    (replicas, weight, surge, missing, a, b, c) => {
      expect(next(replicas, weight, surge, missing, a, b)).toEqual(c);
    },
  );

  test('in a rollback, a stable server must be ready before a canary stops', () => {
    expect(next(4, 0, 1, 0, of(0), of(4))).toEqual([1, 4]);
    expect(next(4, 0, 1, 0, of(1, 0), of(4))).toEqual([1, 4]);
    expect(next(4, 0, 1, 0, of(1), of(4))).toEqual([1, 3]);
  });

  test('reach the goal from any state, within the surge and availability limits', async () => {
    const part = fc.nat(4);
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 30 }), fc.nat(100), part, part, (replicas, weight, surge, missing) => {
        const update = canaryUpdate({ replicas, surge, unavailable: missing });
        const wanted = update.wanted(weight);
        const least = replicas - (surge + missing === 0 ? 1 : missing);
        let stable = replicas;
        let canary = 0;
        for (let i = 0; i < 200 && (stable !== wanted.stable || canary !== wanted.canary); i++) {
          ({ stable, canary } = update.next(weight, of(stable), of(canary)));
          expect(stable + canary).toBeLessThanOrEqual(replicas + surge);
          expect(stable + canary).toBeGreaterThanOrEqual(least);
        }
        expect({ stable, canary }).toEqual(wanted);
      }),
    );
  });

  test.each([
    [3, 50, 2],
    [6, 25, 2],
    [15, 30, 5],
  ])('a tie gives the canary the larger count: %d replicas, %d %%', (replicas, weight, canary) => {
    expect(canaryUpdate({ replicas, surge: 0, unavailable: 1 }).wanted(weight).canary).toBe(canary);
  });

  test('a weight must be a percentage', () => {
    expect(() => canaryUpdate({ replicas: 2 }).wanted(101)).toThrow('0 to 100');
  });
});

describe('measurements are assessed as in Argo Rollouts', () => {
  const verdict = (options, text: string) => {
    const names = { s: 'successful', f: 'failed', i: 'inconclusive', e: 'error' } as const;
    return canaryAnalysis(options).assess([...text].map((letter) => names[letter]));
  };

  test.each([
    [{}, 'sss', 'running'],
    [{ count: 3 }, 'sss', 'successful'],
    [{ count: 3 }, 'ssf', 'failed'],
    [{ failureLimit: 2, count: 9 }, 'fsf', 'running'],
    [{ failureLimit: 2, count: 9 }, 'fsfsf', 'failed'],
    [{ failureLimit: 2, count: 4 }, 'fsfs', 'successful'],
    [{}, 'si', 'inconclusive'],
    [{ inconclusiveLimit: 1 }, 'isi', 'inconclusive'],
    [{}, 'eeee', 'running'],
    [{}, 'eeeee', 'error'],
    [{}, 'eeeeseeee', 'running'],
    [{ consecutiveErrorLimit: 0 }, 'se', 'error'],
    [{ count: 2 }, 'ses', 'successful'],
  ])('%j: %s is %s', (options, measurements, expected) => {
    expect(verdict(options, measurements)).toBe(expected);
  });

  test('a success rate between the thresholds is inconclusive, and too few requests are an error', () => {
    const { measure } = canaryAnalysis({ successRate: 0.99, failureRate: 0.95, requests: 100 });
    const of100 = (failed: number) => measure({ served: 100, failed });
    expect([of100(1), of100(2), of100(5), of100(6)]).toEqual(['successful', 'inconclusive', 'inconclusive', 'failed']);
    expect(measure({ served: 99, failed: 99 })).toBe('error');
  });

  test('with a baseline, only failures above its rate count', () => {
    const { measure } = canaryAnalysis({ successRate: 0.95, requests: 20 });
    const baseline = { served: 50, failed: 10 };
    const of100 = (failed: number) => measure({ served: 100, failed }, baseline);
    expect([of100(5), of100(25), of100(26)]).toEqual(['successful', 'successful', 'failed']);
    expect(measure({ served: 100, failed: 0 }, { served: 19, failed: 0 })).toBe('error');
  });

  // The probability of more than 1% failures follows the binomial distribution.
  test.each([
    [600, 0.005, 0.0331],
    [600, 0.01, 0.394],
    [600, 0.02, 0.956],
    [100, 0.02, 0.597],
    [200, 0.03, 0.9407],
  ])(
    '[A13e] with %d requests and an error rate of %d, a measurement fails with probability %d',
    (requests, errorRate, expected) => {
      const { measure } = canaryAnalysis({ requests });
      const runs = 2_000;
      let seen = 0;
      for (let seed = 0; seed < 10; seed++) {
        const random = new RandomStream(`${seed}`, 'answers');
        for (let run = 0; run < runs / 10; run++) {
          let failed = 0;
          for (let i = 0; i < requests; i++) failed += Number(random.chance(errorRate));
          seen += Number(measure({ served: requests, failed }) === 'failed');
        }
      }
      expect(Math.abs(seen / runs - expected)).toBeLessThan(4 * Math.sqrt((expected * (1 - expected)) / runs));
    },
  );

  test('contradictory options are rejected', () => {
    expect(() => canaryAnalysis({ successRate: 0.9, failureRate: 0.95 })).toThrow('canaryAnalysis.failureRate');
    expect(() => canaryAnalysis({ failureLimit: -1 })).toThrow('canaryAnalysis.failureLimit');
    expect(() => canaryAnalysis({ failurelimit: 1 } as never)).toThrow('failureLimit');
  });
});
