/** A seed generates the same run in every release, so a command with `--seed` keeps its result. */
import { expect, test } from '@jest/globals';
import { textDigest } from '../../sim/trace/digest.ts';
import { runsOf, systemOf } from './play.ts';
import { SYSTEMS } from './systems.ts';

/** The texts of errors are left out, because they differ between versions of Node. */
const courseOf = ({ exercise, operations }) => [
  exercise.choices,
  exercise.calmChoices,
  exercise.events.map(({ at, kind, span }) => [at, kind, span]),
  operations.map(({ client, outcome }) => [client, outcome]),
];

const PINNED = {
  semaphore: '88e372c1cffa68ab',
  'semaphore without a declared limit': '8e4386787b0ed126',
  'semaphore below its declared limit': 'af8d9944372c9c94',
  'retries with a backoff': '24f79b8e10fe3c13',
  'polling slots': '2c23048c9186b7cf',
  'keyed lock': 'f5230452e80e8c8b',
  queue: '4b47998f07aa708f',
  channel: '1544518c44debb77',
  'sliding window': 'fcfdd1c35c5e7f2e',
  'sliding window for each key': 'dd93ba516d34ef98',
  'queue with an hourly limit': 'dcc4dd13141cd510',
  'aligned window': '584b41d81401e755',
  'window from the first request': '8486c9dc18e7a44f',
  'token bucket': 'e0ba91972ff97375',
  'window under clock steps': '4a1596720b6d85ba',
  'random load shedding': '16aafeceb7dc580f',
  'adaptive limit': '9df107a4816b3f90',
  cache: 'c274f7deebc8bfe9',
  'map with a TTL': '880fe67a69020f07',
  register: '14d853376d4c11a9',
  balancer: 'b8b1f4981356df5e',
  'balancer with health checks': '3449e7693f862100',
  breaker: '0a171144f275f4d2',
  pool: 'c73f28144c81cb42',
  'polling without a delay': 'f08d66f4c8683061',
  'merged loads': '6c562e0c3c9b2550',
};

test.each(Object.keys(SYSTEMS))('the first runs of the %s are pinned', async (name) => {
  const results = await runsOf(systemOf(name), 6);
  expect(textDigest(JSON.stringify(results.map(courseOf)))).toBe(PINNED[name]);
});
