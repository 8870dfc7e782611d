/**
 * The command ends its threads after their last run. Node can crash if V8 is then still compiling WebAssembly for one.
 * That race is too rare for a test, so this one asks V8 whether it compiles in the background.
 */
import { spawnSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { temporaryProjects } from '../programs/project.ts';
import { ORRERY } from '../support/command.ts';

const project = temporaryProjects();

/** The tag is a hash of V8's flags, so it changes only if the flag had another value. */
const PROBE = `const v8 = require('node:v8');
  if (require('node:worker_threads').isMainThread)
    process.on('exit', () => {
      const tag = v8.cachedDataVersionTag();
      v8.setFlagsFromString('--no-wasm-async-compilation');
      console.error(v8.cachedDataVersionTag() === tag ? 'synchronous' : 'background');
    });`;

test.each([
  ['plain Node', ['--eval', '0'], 'background'],
  ['run', [ORRERY, 'run', 'stale-read'], 'synchronous'],
  ['search', [ORRERY, 'search', 'stale-read', '--schedules=1', '--no-shrink'], 'synchronous'],
])('how %s compiles WebAssembly @slow', (_, args, expected) => {
  const cwd = project({ 'probe.cjs': PROBE });
  const { stderr } = spawnSync(process.execPath, ['--require', './probe.cjs', ...args], { cwd, encoding: 'utf8' });
  expect(stderr.trim().split('\n').at(-1)).toBe(expected);
});
