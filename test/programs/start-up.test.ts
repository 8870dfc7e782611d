/** A program that dies during start-up must not pass, whatever the checks of its scenario say. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { runFile } from '../../entries/programs.ts';
import { crash, ms, type Fault, type RunResult } from '../../sim/index.ts';
import { temporaryFolder } from '../support/folders.ts';

const folder = temporaryFolder('start-up');

const exitAfter = (delay: number): string => `setTimeout(() => process.exit(1), ${delay});`;
const CONNECT = `require('node:net').connect(80, 'db')`;

/** Each entry is a machine: its program, and whether a supervisor restarts it. */
type Programs = Readonly<Record<string, readonly [code: string, supervised?: true]>>;

const FAILING: Programs = {
  'syntax-error': ['const = ;'],
  'missing-import': ["import 'no-such-package';"],
  'missing-require': ["require('./no-such-file.js');"],
  throws: ["throw new Error('no configuration');"],
  exits: ['process.exit(1);'],
  rejects: ["require('node:fs/promises').readFile('missing.json');"],
  'exits-soon': [exitAfter(50)],
  'sets-exit-code': ['Promise.reject(new Error()).catch(() => { process.exitCode = 2; });'],
  'slow-await': ["import { setTimeout } from 'node:timers/promises'; await setTimeout(1500); throw new Error('late');"],
  'crash-loop': ['const = ;', true],
  'slow-crash-loop': [exitAfter(450), true],
};

const STARTING: Programs = {
  db: ["setTimeout(() => require('node:net').createServer().listen(80), 50);"],
  finishes: ["console.log('done');"],
  'exits-with-0': ['process.exit(0);'],
  'crashes-later': [exitAfter(1500)],
  'handles-error': ["process.on('uncaughtException', () => {}); throw new Error('handled');"],
  'resets-exit-code': ['process.exitCode = 1; setTimeout(() => { process.exitCode = 0; }, 100);'],
  'waits-for-db': [CONNECT, true],
};

let count = 0;

function runPrograms(programs: Programs, checks: string, faults: readonly Fault[] = []): Promise<RunResult> {
  const prefix = String(count++);
  const machines = Object.entries(programs).map(([name, [code, supervised]]) => {
    const main = `${prefix}-${name}.${code.startsWith('import') ? 'mjs' : 'cjs'}`;
    writeFileSync(join(folder, main), code);
    return [name, { main, ...(supervised ? { node: { supervisor: { first: '100ms', factor: 1 } } } : {}) }];
  });
  const file = join(folder, `${prefix}.scenario.ts`);
  writeFileSync(
    file,
    `import { always, defineScenario, holds } from 'orrery';
     import { machines } from 'orrery/programs';
     export default defineScenario({
       name: 'start-up', question: 'Do the programs start?', duration: '2s', recovery: false, expect: holds(),
       build: ({ world }) => machines(world, ${JSON.stringify(Object.fromEntries(machines))}, { defaultChecks: false }),
       checks: () => [${checks}],
     });`,
  );
  return runFile(file, { faults });
}

const TRIVIAL = "always('trivial', () => true)";
const notHeld = ({ verdicts }: RunResult): string[] =>
  verdicts.filter(({ status }) => status !== 'held').map(({ check }) => check);

test('each program that dies during start-up makes the run undecided, and no other program does @slow', async () => {
  const result = await runPrograms({ ...FAILING, ...STARTING }, TRIVIAL);
  expect(notHeld(result)).toEqual(Object.keys(FAILING).map((name) => `${name} starts`));
  expect(result).toMatchObject({ status: 'undecided', expectation: { met: false } });
  expect(result.verdicts.find(({ check }) => check === 'throws starts')?.message).toContain('no configuration');
});

test('a syntax error does not pass without checks, nor behind a fault at time 0 @slow', async () => {
  const result = await runPrograms({ app: ['const = ;'] }, '', [crash({ node: 'app', at: 0, for: ms(100) })]);
  expect(notHeld(result)).toEqual(['app starts']);
  expect(result.expectation.met).toBe(false);
});

test('a program that dies because of a fault is left to the checks of the scenario', async () => {
  const programs: Programs = {
    db: ["require('node:net').createServer().listen(80);"],
    app: [
      `setTimeout(() => ${CONNECT}.setTimeout(100, () => process.exit(1)).on('connect', () => process.exit(0)), 300);`,
    ],
  };
  const result = await runPrograms(programs, TRIVIAL, [crash({ node: 'db', at: ms(100), for: ms(500) })]);
  expect(result.nodes.find(({ id }) => id === 'app')?.phase).toBe('ended');
  expect(result.status).toBe('held');
});
