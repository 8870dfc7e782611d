/** A run that exceeds its wall-clock limit is undecided, unless its code never yields. */
import { syncBuiltinESMExports } from 'node:module';
import { afterEach, expect, jest, test } from '@jest/globals';
import { Heartbeat, watch } from '../../harness/threads/watchdog.ts';
import { RESTARTS } from '../fleet/designs.ts';
import { temporaryProjects } from '../programs/project.ts';
import { runOrrery } from '../support/command.ts';

const project = temporaryProjects();

function useFakeTimers() {
  jest.useFakeTimers();
  syncBuiltinESMExports();
}

afterEach(() => {
  jest.useRealTimers();
  syncBuiltinESMExports();
});

test.each([
  ['callback', 10, true],
  ['callback', 20_000, true],
  ['callback', 40_000, false],
  ['handler', 500, true],
  ['handler', 5_000, false],
  ['simulator', 40_000, true],
] as const)('a run in which each %s takes %d ms is merely slow: %s', (activity, ms, isSlow) => {
  useFakeTimers();
  const pulse = new Heartbeat();
  // A real worker would block when it is halted.
  let isHalted = false;
  const halt = jest.spyOn(pulse, 'halt').mockImplementation(() => isHalted);
  let lost;
  const stop = watch(
    pulse,
    () => 2_000,
    () => (lost = stop()),
  );
  pulse.beginSchedule();
  for (let passed = 0; passed < 60_000; passed += ms) {
    isHalted = halt.mock.calls.length > 0;
    pulse.begins(activity);
    jest.advanceTimersByTime(ms);
  }
  expect(lost).toMatchObject({ isSlow, begun: 1 });
});

test.each([
  [60_000, 360_000],
  [30_000, 30_000],
])('with milestones for five minutes, a timeout of %d ms expires after %d ms', (limit, expected) => {
  useFakeTimers();
  const pulse = new Heartbeat();
  let passed = 0;
  let expiredAt = undefined;
  const stop = watch(
    pulse,
    () => limit,
    () => (expiredAt ??= passed),
  );
  pulse.beginSchedule();
  for (; passed < 600_000; passed += 10_000) {
    if (passed <= 300_000) pulse.addMilestone();
    jest.advanceTimersByTime(10_000);
  }
  stop();
  expect(expiredAt).toBe(expected);
});

test('a search leaves a slow program undecided @slow', () => {
  const cwd = project({ ...RESTARTS, 'app.cjs': 'setInterval(() => { for (let i = 0; i < 1e7; i++); }, 1);' });
  const command = ['search', '--schedules=1', 'restarts.ts', '--seed', 'x', '--timeout', '1s'];
  const { status, stdout, stderr } = runOrrery(command, { cwd });
  expect([status, stdout + stderr]).toEqual([3, expect.stringContaining('--timeout')]);
});

test.each([
  ['HTTP traffic', "require('http').createServer((_, response) => response.end('ok')).listen(80);"],
  ['a long callback', 'setInterval(() => { for (let i = 0; i < 1e9; i++); }, 1);'],
])('a run that times out during %s is undecided @slow', (_, program) => {
  const cwd = project({
    'app.cjs': program,
    'day.ts': `import { defineScenario, holds, s } from 'orrery';
      import { httpLoad, machines } from 'orrery/programs';
      export default defineScenario({ name: 'day', question: 'Is it slow?', duration: s(86_400), checks: () => [], expect: holds(),
        build: ({ world }) => machines(world, { app: { main: 'app.cjs' }, users: httpLoad({ url: 'http://app/', rate: '50/s' }) }) });`,
  });
  const command = ['run', 'day.ts', '--timeout', '750ms'];
  const { status, stdout, stderr } = runOrrery(command, { cwd });
  expect([status, stdout + stderr]).toEqual([3, expect.stringContaining('--timeout')]);
});
