/** Confidence intervals of runs that are too short for their load. */
import { describe, expect, test } from '@jest/globals';
import { sweep, type SweepPoint } from '../../sim/index.ts';
import { sweepText } from '../../reports/index.ts';
import { queue } from './queue-coverage.ts';

const measured = (load: readonly number[], seed: string): readonly SweepPoint[] => [
  ...sweep(queue, { seed, replications: 5, metrics: ['latency.mean'], grid: { load } }),
];

describe('five runs of fifty seconds with one server', () => {
  test('are enough at half load @slow', () => {
    const all = ['a', 'b', 'c', 'd'].flatMap((seed) => measured([0.5], seed));
    expect(all.filter(({ narrow }) => narrow)).toEqual([]);
  });

  test('are too short at a load of 0.97, and the table flags those rows', () => {
    const places = measured([0.5, 0.97], 'a');
    expect(places.map(({ narrow }) => narrow)).toEqual([undefined, true]);
    expect(sweepText(places)).toContain('The runs of load=0.97 are too short for their load');
  });
});
