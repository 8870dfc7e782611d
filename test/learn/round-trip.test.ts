import { describe, expect, test } from '@jest/globals';
import { generateDesign } from '../../bench/learn/generator.ts';
import { roundTrip } from '../../bench/learn/round-trip.ts';
import { parseDesign } from '../../design/index.ts';
import { oneIn } from '../support/one-in.ts';

describe('generated designs', () => {
  test('are valid', () => {
    for (let seed = 1; seed <= 40; seed++)
      expect(parseDesign(generateDesign(String(seed)).text, 'generated').problems).toEqual([]);
  });

  // `npm run bench:learn` runs many more.
  oneIn(2, ['26', '18'])(
    'design %s, learned back from its traces, has its p50 and p95 at twice the load @slow',
    (seed) => {
      const { covered, comparisons } = roundTrip(seed, 10_000, [2]);
      expect(covered).not.toContain(false);
      expect(comparisons).toMatchObject([{ outcome: 'within' }]);
    },
    300_000,
  );
});
