/** The command and both forms of `assertHolds` agree on mistakes, shared memory and endless loops. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { runOrrery } from '../support/command.ts';
import { temporaryFolders } from '../support/folders.ts';
import { oneIn } from '../support/one-in.ts';

const newFolder = temporaryFolders('isolation');

/** The body of `build` is on line 5, and the further fields are on line 7. */
function projectOf({ build, top = '', fields = '', files = {} }) {
  const cwd = newFolder({
    'scenario.mjs': `import { always, asyncNodes, defineScenario, finalState, holds, reject } from 'orrery';
      ${top}
      export default defineScenario({ name: 'mine', question: 'Does it hold?', duration: '3s', recovery: false, expect: holds(),
        build({ world }) {
          ${build}
        }, checks: () => [always('it holds', () => true)],
        ${fields}
      });`,
    ...files,
  });
  mkdirSync(join(cwd, 'node_modules'), { recursive: true });
  symlinkSync(resolve('.'), join(cwd, 'node_modules/orrery'), 'junction');
  return cwd;
}

const IMPORTS = ["import { assertHolds } from 'orrery/test';", "import scenario from './scenario.mjs';"];

/** Returns the message of the error, or nothing for a pass. */
function asserted(cwd, target = 'scenario', imports = IMPORTS) {
  const code = `${imports.join('')}
    try { await assertHolds(${target}, { seed: 1, schedules: 30 }); } catch (error) { console.log(error.message); }`;
  const { status, stdout } = spawnSync(process.execPath, ['--input-type=module', '-e', code], {
    cwd,
    encoding: 'utf8',
  });
  expect(status).toBe(0);
  return stdout;
}

function everyForm(cwd) {
  const { status, stderr } = runOrrery(['search', 'scenario.mjs', '--seed', '1', '--schedules', '30'], { cwd });
  return { status, messages: [String(stderr), asserted(cwd), asserted(cwd, "'scenario.mjs'")] };
}

const inEach = (pattern) => Array(3).fill(expect.stringMatching(pattern));
const CLIENT = `asyncNodes(world, 'client', ['ann'], (node) => void setInterval(() => node.call('ids', 'next').then((id) => node.storage.put('id', id), () => {}), 100));`;

test.each([
  [
    'a wait without yield*',
    "world.node('a', { actor: { role: 'r', init: () => ({}), start: (_, ctx) => void ctx.sleep(1) } });",
    /scenario\.mjs:5: .*yield/,
  ],
  [
    'a returned rejection',
    `asyncNodes(world, 'ids', ['ids'], (node) => node.listen(() => reject('no'))); ${CLIENT}`,
    /scenario\.mjs:5: .*throw it/,
  ],
  [
    'a variable of an imported module that survives the crashes of a search',
    `reset(); asyncNodes(world, 'ids', ['ids'], (node) => node.listen({ next })); ${CLIENT}`,
    /variable last .*'shared-state last'/,
  ],
])('%s is an error in every form @slow', (_, build, pattern) => {
  const files = {
    'ids.mjs': 'let last; export const reset = () => { last = 0; }; export function next() { return ++last; }',
  };
  const cwd = projectOf({ build, top: "import { next, reset } from './ids.mjs';", files });
  expect(everyForm(cwd)).toEqual({ status: 2, messages: inEach(pattern) });
});

test('the counter and the cache of a package stay shared @slow', () => {
  const files = {
    'node_modules/tracer/package.json': '{ "type": "module", "main": "index.js" }',
    'node_modules/tracer/index.js':
      'let id = 0; const seen = new Map(); export const trace = (name) => seen.set(name, ++id).size;',
  };
  const build = `const log = []; asyncNodes(world, 'ids', ['ids'], (node) => node.listen(() => void log.push(trace('next')))); ${CLIENT}`;
  const cwd = projectOf({ build, top: "import { trace } from 'tracer';", files });
  expect(everyForm(cwd)).toMatchObject({ status: 0, messages: [expect.anything(), '', ''] });
});

test('a clock that a module has saved is simulated or an error, by the order of the imports @slow', () => {
  const cwd = projectOf({
    top: 'const { now } = Date;',
    build: `asyncNodes(world, 'holder', ['a'], () => { const start = now(); setTimeout(() => { if (now() - start > 900) throw new Error('expired'); }, 1000); });`,
  });
  expect([asserted(cwd), asserted(cwd, 'scenario', IMPORTS.toReversed())]).toEqual([
    expect.stringContaining('expired'),
    expect.stringMatching(/Date\.now.*orrery\/test/),
  ]);
});

const NODE = "world.node('a', { actor: { role: 'r', init: () => ({}) } });";
const FINAL_LOOP = "checks: () => [finalState('it ends', () => { for (;;); })], limits: { eventTimeout: '1s' },";

oneIn(2, [
  ['build', { build: `${NODE} for (;;);` }, 5],
  ['faults', { build: NODE, fields: 'faults() { for (;;); },' }, 7],
  ['a final check', { build: NODE, fields: FINAL_LOOP }, 7],
])(
  'an endless loop in %s ends a test with its line @slow',
  (_, parts, line) => {
    expect(asserted(projectOf(parts))).toMatch(new RegExp(`^scenario\\.mjs:${line}: `));
  },
  120_000,
);

test('an endless loop in a final check is an error of the command, and no slow run @slow', () => {
  const cwd = projectOf({ build: NODE, fields: "checks: () => [finalState('it ends', () => { for (;;); })]," });
  const { status, stderr } = runOrrery(['run', 'scenario.mjs', '--timeout', '4s'], { cwd });
  expect([status, String(stderr)]).toEqual([2, expect.stringContaining('scenario.mjs:7')]);
});
