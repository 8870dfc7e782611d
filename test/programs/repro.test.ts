/** Replay names the changed files of a program, and the determinism check names the host resources that it uses. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { runOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';

const folder = temporaryFolder('programs');
beforeAll(() => {
  writeFileSync(join(folder, 'lone.ts'), SCENARIO);
  writeFileSync(join(folder, 'program.js'), PROGRAM);
});

const SCENARIO = `
import { always, defineScenario, holds, s } from 'orrery';
import { machines } from 'orrery/programs';

// The scenario hands a function of the host to the programs.
Object.defineProperty(globalThis, 'checkOnHost', { value: process.getBuiltinModule('crypto').checkPrime, configurable: true });

export default defineScenario({
  name: 'lone',
  question: 'Does the program go on?',
  duration: s(1),
  recovery: false,
  build: ({ world }) => machines(world, { lone: { main: 'program.js' }, other: { main: 'program.js' } }),
  checks: () => [always('it runs', (view) => view.state('lone')?.exitCode === null)],
  expect: holds(),
});
`;
const PROGRAM = `
const candidate = 7n;
checkOnHost(candidate, () => undefined);
setTimeout(() => { throw new Error('out of tea'); }, 500);
`;

function orrery(...args: string[]): string {
  const { stdout, stderr } = runOrrery(args, { cwd: folder });
  return stdout + stderr;
}

test("a failing program's error is shown, and a replay names the file that has changed @slow", () => {
  expect(orrery('run', 'lone.ts')).toMatch(/lone .*Uncaught Error: out of tea/);
  const { uses } = JSON.parse(readFileSync(join(folder, 'orrery-report/last.repro.json'), 'utf8')) as {
    readonly uses: Readonly<Record<string, string>>;
  };
  expect(uses).toEqual({ Node: process.versions.node, 'program.js': expect.stringMatching(/^[0-9a-f]{16}$/) });
  const same = orrery('replay', 'last');
  expect(same).toContain('replay: identical');
  expect(same).not.toContain('changed since');
  // The command restarts itself with the flags that programs need, and names the file only once.
  expect(same.match(/^running lone\.ts/gm)).toHaveLength(1);
  writeFileSync(join(folder, 'program.js'), PROGRAM.replace('500', '400'));
  expect(orrery('replay', 'last')).toContain('changed since the repro was written: program.js\n');
});

test('--check-determinism names what runs on a thread of the host, with its line @slow', () => {
  const said = orrery('search', 'lone.ts', '--schedules', '1', '--jobs', '1', '--check-determinism', '--no-minimise');
  expect(said).toMatch(/a program accesses the host.*CHECKPRIMEREQUEST at .*program\.js:3:\d+/);
});
