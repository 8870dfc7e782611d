/** The child process that runs tests on a simulated machine. It receives file names, and answers each with an `Outcome`. */
import { dirname } from 'node:path';
import { inOwnTurn, machinesIn, type ProgramState } from '../../entries/programs.ts';
import { always, defineScenario, holds, run, s } from '../../sim/index.ts';
import { SKIPPED } from './select.ts';

export interface Outcome {
  /** Why the test failed, or undefined if it passed. */
  readonly failure: string | undefined;
  readonly output: readonly string[];
}

const DURATION = s(120);
/** Ends a test that sends requests until a timeout which, in virtual time, never comes. */
const MAX_EVENTS = 400_000;

function simulate(file: string): Outcome {
  let exitCode: number | null = null;
  const root = dirname(dirname(dirname(file)));
  const scenario = defineScenario({
    name: 'conformance',
    question: 'Does the test pass on a simulated machine?',
    duration: DURATION,
    recovery: false,
    build: ({ world }) => machinesIn(root)(world, { test: { main: file, cwd: root } }),
    checks: () => [
      always('observe the exit code', (view) => {
        exitCode = view.state<ProgramState>('test')?.exitCode ?? exitCode;
        return true;
      }),
    ],
    expect: holds(),
  });
  const output =
    run(scenario, { seed: '1', limits: { maxEvents: MAX_EVENTS } }).output?.lines.map(({ text }) => text) ?? [];
  return { failure: failureOf(exitCode, output), output };
}

function failureOf(exitCode: number | null, output: readonly string[]): string | undefined {
  if (exitCode === null) return 'did not exit';
  if (exitCode === 0) return output.find((line) => SKIPPED.test(line));
  const error = output.findIndex((line) => /^Uncaught|^Mismatched|Error\b/.test(line));
  return output.slice(error, error + 2).join(' ') || `exit code ${exitCode}`;
}

process.on('message', (file: string) => {
  void inOwnTurn(() => simulate(file))
    .catch((error: unknown): Outcome => ({ failure: `the run was aborted: ${String(error)}`, output: [] }))
    .then((outcome) => process.send?.(outcome));
});
