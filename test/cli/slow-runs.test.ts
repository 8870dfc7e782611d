/** A run that exceeds its wall-clock limit is undecided, unless its code never yields. */
import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { afterEach, expect, jest, test } from '@jest/globals';
import { Heartbeat, watch } from '../../cli/host/watchdog.ts';
import { RESTARTS } from '../fleet/designs.ts';
import { temporaryProjects } from '../programs/project.ts';

const project = temporaryProjects();
afterEach(() => void jest.useRealTimers());

test.each([
  ['callback', 10, true],
  ['start-up', 20_000, true],
  ['callback', 40_000, false],
  ['handler', 500, true],
  ['handler', 5_000, false],
  ['simulator', 40_000, true],
] as const)('a run in which each %s takes %d ms is merely slow: %s', (activity, ms, isSlow) => {
  jest.useFakeTimers();
  const pulse = new Heartbeat();
  let lost;
  const stop = watch(
    pulse,
    () => 2_000,
    () => (lost = stop()),
  );
  pulse.beginSchedule();
  for (let passed = 0; passed < 60_000; passed += ms) {
    pulse.begins(activity);
    jest.advanceTimersByTime(ms);
  }
  expect(lost).toMatchObject({ isSlow, begun: 1 });
});

test.each(['run', 'search --schedules 1'])('%s leaves a slow program undecided', (args) => {
  const cwd = project({ ...RESTARTS, 'app.cjs': 'setInterval(() => { for (let i = 0; i < 1e7; i++); }, 1);' });
  const command = [resolve('dist/cli/orrery.js'), ...args.split(' '), 'restarts.ts', '--seed', 'x', '--timeout', '1s'];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, { cwd, encoding: 'utf8' });
  expect([status, stdout + stderr]).toEqual([3, expect.stringContaining('--timeout')]);
});
