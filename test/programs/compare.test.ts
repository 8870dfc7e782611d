/** Runs two programs in real Node and on a simulated machine, and compares their output. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';
import { runFile } from '../../entries/programs.ts';

const FOLDER = 'test/programs/compare';

async function simulated(program: string): Promise<readonly string[]> {
  const { output } = await runFile(`${FOLDER}/compare.ts`, { params: { program } });
  return output?.lines.map(({ text }) => text) ?? [];
}

/** Runs a program in real Node. It prints its exit code, so that is compared too. */
async function real(program: string): Promise<readonly string[]> {
  const run = promisify(execFile)(process.execPath, [`${FOLDER}/${program}.mjs`]);
  const { stdout } = await run.catch((error: { readonly stdout: string }) => error);
  return stdout.trimEnd().split('\n');
}

test.each(['order', 'sockets'])('%s: a simulated machine prints what Node prints @slow', async (program) => {
  const own = await simulated(program);
  const nodes = await real(program);
  expect(nodes.length).toBeGreaterThan(10);
  expect(own).toEqual(nodes);
});

test('an unsupported feature is rejected by name, with an alternative', async () => {
  const lines = await simulated('refused');
  expect(lines).toHaveLength(3);
  for (const line of lines)
    expect(line).toMatch(/^[\w./ ]+: ERR_ORRERY_UNSUPPORTED: .+ cannot run in a simulated machine: \w+/);
});
