/** Starts Jest with the Node flags that every test suite needs. Usage: node test/runner/jest.mjs [--suite=NAME] [Jest's arguments] */
import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const NODE_FLAGS = [
  // Most objects of a run die young, so a larger young generation saves copying.
  '--max-semi-space-size=64',
  // Imports of `orrery` resolve to the sources, which the hook compiles on load.
  '--conditions=orrery-source',
  '--import',
  new URL('typescript.mjs', import.meta.url).href,
];
const JEST = fileURLToPath(new URL('../../node_modules/jest/bin/jest.js', import.meta.url));

const args = process.argv.slice(2);
const suite = args[0]?.startsWith('--suite=') ? args.shift().slice('--suite='.length) : 'test';
const jest = spawn(process.execPath, [...NODE_FLAGS, JEST, ...args], {
  stdio: 'inherit',
  env: { ...process.env, ORRERY_SUITE: suite },
});
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => jest.kill(signal));
jest.on('exit', (code) => (process.exitCode = code ?? 1));
