/** Queries of the PostgreSQL client are recorded in the history, through a pool, a client or a callback. */
import { expect, test } from '@jest/globals';
import { historyOf } from './history-of.ts';

test('queries of pg are recorded with their outcomes', async () => {
  expect(await historyOf('postgres')).toEqual([
    'read tea → ok null',
    'write tea 3 → ok null',
    'write tea 4 → fail',
    'cas tea [3,2] → ok null',
    'cas tea [3,1] → fail',
    'read tea → ok 2',
    'read tea → ok 2',
  ]);
});
