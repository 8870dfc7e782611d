/** Two unmodified programs in a scenario, as a user runs it: without any flag. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';
import type { RunResult } from '../../sim/index.ts';
import { ORRERY } from '../support/command.ts';

const HELLO = 'test/programs/hello/hello.ts';

async function resultOf(...args: string[]): Promise<RunResult> {
  const command = [ORRERY, 'run', HELLO, '--reporter', 'json', ...args];
  const { stdout } = await promisify(execFile)(process.execPath, command);
  return (JSON.parse(stdout) as { runs: { result: RunResult }[] }).runs[0]?.result as RunResult;
}

let shared;
const firstResult = () => (shared ??= resultOf('--seed', '1'));

test('a server and a client talk over the simulated network, and what they print is in the result', async () => {
  const { output, network } = await firstResult();
  const said = output?.lines.map(({ node, text }) => `${node}: ${text.replace(/\?\S+/, '')}`);
  expect(said).toEqual([
    'server: listening',
    'client: hello /0 at 2030-01-01T00:00:00.005Z',
    'client: hello /1 at 2030-01-01T00:00:01.010Z',
    'client: hello /2 at 2030-01-01T00:00:02.015Z',
  ]);
  expect(network.delivered).toBeGreaterThan(0);
});

test('the same seed gives the same digest, and another seed a different one @slow', async () => {
  const [first, again, other] = await Promise.all([firstResult(), resultOf('--seed', '1'), resultOf('--seed', '2')]);
  expect(again?.digest).toBe(first?.digest);
  expect(other?.digest).not.toBe(first?.digest);
});
