/** Runs a script of statements and of operations on the saved states and the gate. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect } from '@jest/globals';
import { temporaryProjects } from '../../programs/project.ts';
import { simulate } from '../../programs/simulate.ts';

const project = temporaryProjects();
const SLOT = 200;
export const TIMEOUT = 120_000;
export const DUMP = { dump: true };

/** A string is a statement. Returns the result of each step that has a label `as`, and of all steps as `all`. */
export async function play(script, { options = {}, faults = [], experiment } = {}) {
  const steps = script.map((step) => (typeof step === 'string' ? { sql: step } : step));
  const folder = project({
    'script.json': JSON.stringify({ slot: SLOT, steps, options }),
    'app.cjs': readFileSync('test/services/postgres/script.cjs', 'utf8').replace(
      "'pg'",
      JSON.stringify(resolve('node_modules/pg')),
    ),
    'all.mjs': `import { scripted } from ${JSON.stringify(resolve('test/services/postgres/script.ts'))};
      export const all = () => scripted(import.meta.dirname);`,
  });
  const run = await simulate(folder, 'all.mjs#all', {
    duration: `${steps.length * SLOT + 2000}ms`,
    faults,
    experiment,
  });
  const printed = run.lines('app').map((line) => JSON.parse(line));
  const results = JSON.parse(readFileSync(`${folder}/results.json`, 'utf8'));
  const all = steps.map((_, i) => results[i] ?? printed.find(({ step }) => step === i)?.result);
  const isFailure = (result) => result?.unrestorable !== undefined || (typeof result === 'string' && result !== 'done');
  // A step without a label must succeed.
  expect(steps.flatMap((step, i) => (isFailure(all[i]) && !step.as ? [[step, all[i]]] : []))).toEqual([]);
  const labelled = Object.fromEntries(steps.flatMap(({ as }, i) => (as ? [[as, all[i]]] : [])));
  return { ...labelled, all, notified: printed.flatMap(({ notified }) => notified ?? []), digest: run.digest };
}
