import { runInThisContext } from 'node:vm';
import { expect, test } from '@jest/globals';
import { withHostGuard } from '../../cli/host/host-guard.ts';

const setTimerFrom = (filename) => withHostGuard(runInThisContext('() => setTimeout(() => {}, 1)', { filename }));

test('the loader of Yarn Plug’n’Play may set a timer, and a scenario may not', () => {
  expect(setTimerFrom('/project/.pnp.cjs').hasRef()).toBe(true);
  expect(() => setTimerFrom('/project/scenario.js')).toThrow('setTimeout');
});
