import { describe, expect, test } from '@jest/globals';
import fc from 'fast-check';
import { RandomStream, type Operation } from '../../../sim/index.ts';
import { alertMetrics } from '../../../models/monitoring/incidents.ts';

const SECOND = 1_000_000;

/** Ten requests a second for twenty seconds; those that begin within a stretch fail. */
const asked = (...bad: readonly (readonly [from: number, to: number])[]): readonly Operation[] =>
  Array.from({ length: 200 }, (_, i) => {
    const second = i / 10;
    const isBad = bad.some(([from, to]) => second >= from && second < to);
    return { invokedAt: second * SECOND, outcome: isBad ? 'info' : 'ok' } as Operation;
  });

/** An alert that fires in these stretches. */
const end = (operations: readonly Operation[], ...firing: readonly (readonly [from: number, to: number])[]) => ({
  operations,
  now: 20 * SECOND,
  marked: () => firing.flatMap(([from, to]) => [[from * SECOND, 'firing'] as const, [to * SECOND, 'quiet'] as const]),
  total: () => 0,
  disk: {} as never,
});

describe('the figures of alerts', () => {
  test('are undefined where there was nothing to notice', () => {
    expect(alertMetrics(['a'], 0.05, end(asked(), [2, 3]))).toEqual({
      'seconds to detect': undefined,
      'seconds to clear': undefined,
      'incidents unnoticed': 0,
      'false alarms': 1,
    });
  });

  test('tell how late an alert was, at the beginning and at the end', () => {
    expect(alertMetrics(['a'], 0.05, end(asked([3, 6.1], [12, 13]), [4.5, 8], [16, 17]))).toEqual({
      'seconds to detect': 1.5,
      'seconds to clear': 2,
      'incidents unnoticed': 1,
      'false alarms': 1,
    });
  });
});

test.each([
  [20, 0.1],
  [2, 1],
  [2, 0.3],
  [200, 0.08],
])('an outage at %d requests a second, of which %d fail, is one incident whatever its lulls', (rate, share) => {
  fc.assert(
    fc.property(fc.nat(), (seed) => {
      const random = new RandomStream(String(seed), 'requests');
      const operations = Array.from({ length: 500 * rate }, () => {
        const second = random.next() * 500;
        const isBad = second >= 100 && second < 400 && random.next() < share;
        return { invokedAt: second * SECOND, outcome: isBad ? 'info' : 'ok' };
      });
      const figures = alertMetrics(['a'], 0.05, { ...end(operations, [160, 430]), now: 500 * SECOND });
      expect(figures['incidents unnoticed']).toBe(0);
      // From the first request that failed: of one in ten at 20 a second that is within seconds.
      expect(figures['seconds to detect']).toBeGreaterThan(45);
      expect(figures['seconds to clear']).toBeLessThan(45);
    }),
    { numRuns: 10 },
  );
});
