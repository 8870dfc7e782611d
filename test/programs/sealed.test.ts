import { expect, test } from '@jest/globals';
import { runFile } from '../../entries/programs.ts';
import { runOrrery } from '../support/command.ts';

test("the first and the second run of a thread do not see the host's connection pool", async () => {
  for (const seed of ['1', '2']) {
    const { output } = await runFile('test/programs/sealed/dispatcher.ts', { seed });
    expect(output.lines.map(({ text }) => text)).toEqual(['undefined', 'undefined']);
  }
});

test("the host's timers work again after each of several scenarios @slow", () => {
  const args = ['run', 'test/programs/sealed/several.ts', '--jobs', '1'];
  const { status, stdout } = runOrrery(args);
  expect(stdout).toContain('4 as expected');
  expect(status).toBe(0);
});
