import { expect, test } from '@jest/globals';
import { throughCrash } from './through-crash.ts';

test('winston: logs to the console and to a file, whose unsynced lines a crash loses', async () => {
  const programs = { app: { main: 'app.js', node: { disk: { crashKeeps: 'nothing' } } } };
  const { lines } = await throughCrash('winston', programs, 'app');
  expect(lines().map((line) => JSON.parse(line))).toMatchObject([
    { message: 'started', timestamp: '2030-01-01T00:00:00.000Z' },
    { message: 'read', lines: 1 },
    { message: 'started', timestamp: '2030-01-01T00:00:03.100Z' },
    { message: 'read', lines: 1 },
  ]);
});
