/** A scenario loads packages as Node does, and gets an error with a remedy for what cannot work. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { runOrrery } from '../support/command.ts';
import { temporaryFolders } from '../support/folders.ts';

const newFolder = temporaryFolders('packages');

/** The check holds if the package's `answer()` returns 42 in a handler. */
const SCENARIO = `import { answer } from 'library';
import { defineScenario, finalState, holds } from 'orrery';
const actor = { role: 'user', init: () => ({}), start: (state) => void (state.answer = answer()) };
export default defineScenario({
  name: 'uses', question: 'Does it load?', duration: '1s', expect: holds(),
  build: ({ world }) => ({ node: world.node('n', { actor }) }),
  checks: ({ node }) => [finalState('it answers', (view) => view.state(node).answer === 42)],
});`;

/** A module that imports `base` from ./host.js, and exports `answer`, which returns `base() + 2`. */
const WASM = Buffer.concat([
  Buffer.from('0061736d010000000105016000017f', 'hex'),
  Buffer.from('\x02\x12\x01\x09./host.js\x04base\x00\x00\x03\x02\x01\x00\x07\x0a\x01\x06answer\x00\x01', 'latin1'),
  Buffer.from('0a09010700100041026a0b', 'hex'),
]);

function runWith(manifest, files) {
  const inPackage = Object.entries({ 'package.json': JSON.stringify(manifest), ...files });
  const cwd = newFolder({
    'uses.mjs': SCENARIO,
    ...Object.fromEntries(inPackage.map(([name, text]) => [`node_modules/library/${name}`, text])),
  });
  writeFileSync(join(cwd, 'node_modules/library/answer.wasm'), WASM);
  const { status, stdout, stderr } = runOrrery(['run', 'uses.mjs'], { cwd });
  return { status, output: (stdout + stderr).replace(/\s+/g, ' ') };
}

const CONDITIONS = { exports: { browser: './wrong.mjs', node: { import: './right.mjs' }, default: './wrong.mjs' } };

describe('a package @slow', () => {
  test.each([
    ['with export conditions', CONDITIONS, { 'right.mjs': 'export const answer = () => 42;', 'wrong.mjs': '' }],
    [
      'that requires modules with and without I/O',
      {},
      {
        'index.js': `const tty = require('tty'); const net = require('node:net'); const { statSync } = require('fs');
          class Own extends net.Socket {}
          const isFile = statSync(__filename).isFile();
          exports.answer = () => isFile && !tty.isatty(99) && require('os').EOL && 38 + net.isIP('127.0.0.1');`,
      },
    ],
    [
      'that reads WebAssembly beside itself, and requires a computed name',
      {},
      {
        'host.js': 'exports.base = () => 40;',
        'index.js': `const bytes = require('fs').readFileSync(require('path').join(__dirname, 'answer.wasm'));
          const imports = { './host.js': require(String.raw\`./host.js\`) };
          exports.answer = new WebAssembly.Instance(new WebAssembly.Module(bytes), imports).exports.answer;`,
      },
    ],
    [
      'that imports WebAssembly',
      { type: 'module' },
      { 'host.js': 'export const base = () => 40;', 'index.js': "export { answer } from './answer.wasm';" },
    ],
    [
      'that declares its own __dirname',
      { type: 'module' },
      { 'index.js': 'const __dirname = 42; export const answer = () => __dirname;' },
    ],
  ])('%s runs', (_, manifest, files) => {
    expect(runWith(manifest, files)).toMatchObject({ status: 0, output: expect.stringContaining('PASSED') });
  });

  test.each([
    [
      'does I/O in a run',
      "exports.answer = () => require('fs').writeFileSync('x', '');",
      2,
      /fs\.writeFileSync.*machines/,
    ],
    ['hides that', "exports.answer = () => { try { require('fs').rmSync('x'); } catch {} return 42; };", 3, /I\/O/],
    ['has a native addon', "module.exports = require('./addon.node');", 2, /native addon/],
  ])('that %s does not pass', (_, code, status, advice) => {
    expect(runWith({}, { 'index.js': code, 'addon.node': '' })).toEqual({
      status,
      output: expect.stringMatching(advice),
    });
  });
});
