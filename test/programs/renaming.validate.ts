import { test } from '@jest/globals';
import { SETUPS } from './experiments/applications.ts';
import { expectSameVerdicts } from './experiments/renaming.ts';

test.each(Object.keys(SETUPS))(
  'the setup %s has the same verdicts under other names',
  (setup) => expectSameVerdicts(setup, { seed: 2, numRuns: 3 }),
  1_200_000,
);
