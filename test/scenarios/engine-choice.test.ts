import { expect, test } from '@jest/globals';
import { run } from '../../sim/index.ts';
import engineChoice from '../../scenarios/engine-choice.ts';

test('rejects fractions that add up to more than 1, and reports the allowed range', () => {
  expect(() => run(engineChoice, { seed: 'engine', params: { reads: 0.8, scans: 0.5 } })).toThrow(
    /reads.*0\.8.*0 to 0\.5/s,
  );
});
