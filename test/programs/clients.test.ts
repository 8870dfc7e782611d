/** The commands of both Redis client packages are recorded in the history. */
import { expect, test } from '@jest/globals';
import { historyOf } from './history-of.ts';

test.each(['ioredis', 'redis'])('commands of %s are recorded with their outcomes @slow', async (client) => {
  expect(await historyOf('redis', { client })).toEqual([
    'read tea → ok null',
    'write tea "green" → ok "OK"',
    'write tea "black" → fail',
    'read tea → ok "green"',
    'read tea → ok "green"',
    'read milk → ok null',
    'add visitors 1 → ok 1',
    'add tea 1 → fail',
    'add visitors 1 → ok 2',
    'read visitors → ok 2',
    'add tea 1 → fail',
    'read tea → ok "green"',
    'write tea null → ok 1',
    'write milk null → ok 1',
  ]);
});
