import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { RandomStream, type Operation } from '../../../sim/index.ts';
import { alertMetrics } from '../../../models/monitoring/incidents.ts';

const SECOND = 1_000_000;

/** Generates ten requests per second for twenty seconds. Those that start in a bad interval fail. */
const asked = (...bad: readonly (readonly [from: number, to: number])[]): readonly Operation[] =>
  Array.from({ length: 200 }, (_, i) => {
    const second = i / 10;
    const isBad = bad.some(([from, to]) => second >= from && second < to);
    return { invokedAt: second * SECOND, outcome: isBad ? 'info' : 'ok' } as Operation;
  });

/** Builds the end of a run in which an alert fired during these intervals. */
const end = (operations: readonly Operation[], ...firing: readonly (readonly [from: number, to: number])[]) => ({
  operations,
  now: 20 * SECOND,
  marked: () => firing.flatMap(([from, to]) => [[from * SECOND, 'firing'] as const, [to * SECOND, 'quiet'] as const]),
  total: () => 0,
  disk: {} as never,
});

describe('alert quality metrics', () => {
  test('are undefined if there was no incident', () => {
    expect(alertMetrics(['a'], 0.05, end(asked(), [2, 3]))).toEqual({
      'seconds to detect': undefined,
      'seconds to clear': undefined,
      'incidents unnoticed': 0,
      'false alarms': 1,
    });
  });

  test('measure the time to detect and the time to clear', () => {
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
])(
  'an outage at %d requests per second with an error rate of %d is one incident despite its lulls',
  async (rate, share) => {
    await fc.assert(
      fc.property(fc.nat(), (seed) => {
        const random = new RandomStream(String(seed), 'requests');
        const operations = Array.from({ length: 500 * rate }, () => {
          const second = random.next() * 500;
          const isBad = second >= 100 && second < 400 && random.next() < share;
          return { invokedAt: second * SECOND, outcome: isBad ? 'info' : 'ok' };
        });
        const figures = alertMetrics(['a'], 0.05, { ...end(operations, [160, 430]), now: 500 * SECOND });
        expect(figures['incidents unnoticed']).toBe(0);
        // Detection counts from the first failed request, which comes within seconds at these rates.
        expect(figures['seconds to detect']).toBeGreaterThan(45);
        expect(figures['seconds to clear']).toBeLessThan(45);
      }),
      { numRuns: 10 },
    );
  },
);
