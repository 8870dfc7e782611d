import { expect, test } from '@jest/globals';
import { simulate } from './simulate.ts';

const FOLDER = 'test/programs/process';

async function outputOf(source, options = { main: 'inline.cjs' }) {
  const { lines } = await simulate(FOLDER, { app: { cwd: '.', files: { 'inline.cjs': source }, ...options } });
  return lines();
}

test('a command expands $HOME, and env overrides it', async () => {
  const source = 'console.log(process.argv[2], process.env.HOME)';
  const command = 'node inline.cjs $HOME/db';
  expect(await outputOf(source, { command })).toEqual(['/home/node/db /home/node']);
  expect(await outputOf(source, { command, env: { HOME: '/srv' } })).toEqual(['/srv/db /srv']);
}, 60_000);

test('an uncaught error is printed with its causes, even if they form a cycle', async () => {
  const lines = await outputOf(`
    const inner = new Error('refused');
    throw (inner.cause = new Error('failed', { cause: new AggregateError([inner, 'late'], 'all') }));`);
  expect(lines.map((line) => line.trim()).filter((line) => !line.startsWith('at '))).toEqual([
    'Uncaught Error: failed',
    'Caused by: AggregateError: all',
    'Caused by: Error: refused',
    'Caused by: late',
  ]);
}, 60_000);

test("the timeout of a vm script does not depend on the host's speed", async () => {
  const source = `
    const script = 'let n = 0; for (let i = 0; i < 3e6; i++) n += i % 2; n';
    console.log(require('node:vm').runInNewContext(script, {}, { timeout: 1 }));`;
  expect(await outputOf(source)).toEqual(['1500000']);
}, 60_000);
