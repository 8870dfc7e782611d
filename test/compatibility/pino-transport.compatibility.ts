import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';
import { simulate } from '../programs/simulate.ts';
import { throughCrash } from './through-crash.ts';

test('pino, pino-pretty: logs to the output and to a file through a transport, before and after a crash', async () => {
  const { before, after } = await throughCrash('pino-transport', { app: { main: 'service.js' } }, 'app');
  expect(before('app')).toEqual([
    '[00:00:00.000] INFO (on app): started',
    '[00:00:00.900] INFO (on app): tick 1',
    '[00:00:01.800] INFO (on app): tick 2',
  ]);
  expect(after('app').slice(0, 2)).toEqual([expect.stringMatching(/^found \d/), expect.stringMatching(/started$/)]);
});

test('pino: flushes its transport when the process exits, fails or runs out of work', async () => {
  const codes = { return: 0, exit: 4, 'at-once': 4, throw: 1 };
  const programs = Object.fromEntries(Object.keys(codes).map((how) => [how, { main: 'job.js', args: [how] }]));
  const { lines, states } = await simulate(fileURLToPath(new URL('pino-transport', import.meta.url)), programs);
  for (const [how, code] of Object.entries(codes))
    expect([lines(how)[0], states[how].exitCode]).toEqual([`INFO: ${how}`, code]);
});
