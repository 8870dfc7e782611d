/** The searches of files share one process, and must not notice each other. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, test } from '@jest/globals';
import { assertHolds } from '../../entries/programs.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';

const folder = temporaryFolder('assert-holds-process');
const quick = { seed: '1', jobs: 1, schedules: 1, out: join(folder, 'out') };

function written(name, text) {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const failing = (value, code = '') => `() => { ${code}; throw new Error('sees <' + ${value} + '>'); }`;

/** The node throws an error that has the value. */
const showing = (value, { top = '', node = '', main = failing(value, node) } = {}) => `
import { always, asyncNodes, defineScenario, holds } from 'orrery';
${top};
export default defineScenario({
  name: 'probe', question: 'What does the node see?', duration: '1s', recovery: false,
  build: ({ world }) => ({ nodes: asyncNodes(world, 'peer', ['a'], ${main}) }),
  checks: () => [always('nothing', () => true)],
  expect: holds(),
});`;

function seen(text) {
  try {
    assertHolds(written('probe.ts', text), quick);
  } catch ({ message }) {
    return /sees <([^#>]*)>/.exec(message)?.[1] ?? message;
  }
  throw new Error('the search passed');
}

const PLACE = `const place = process.pid + '/' + process.getBuiltinModule('node:worker_threads').threadId`;
const place = () => seen(showing('place', { top: PLACE }));

describe('successive searches of files @slow', () => {
  test('share a process and a worker, but no variable of a module', () => {
    written('counter.ts', 'export const counter = { loads: 0 };');
    const text = showing("place + '/' + counter.loads", {
      top: `import { counter } from './counter.ts'; counter.loads++; ${PLACE}`,
    });
    const first = seen(text);
    expect(first).toMatch(/^\d+\/\d+\/1$/);
    expect(seen(text)).toBe(first);
  });

  test("see a node's file as it is at the call", () => {
    const text = showing('', { main: "{ main: './node.ts' }" });
    for (const word of ['old', 'new']) {
      written('node.ts', `export default ${failing(`'${word}'`)};`);
      expect(seen(text)).toBe(word);
    }
  });

  test('see the environment of the call', () => {
    const text = showing('process.env.ORRERY_PROBE');
    expect(seen(text)).toBe('undefined');
    process.env['ORRERY_PROBE'] = 'set';
    try {
      expect(seen(text)).toBe('set');
    } finally {
      delete process.env['ORRERY_PROBE'];
    }
  });

  test.each([
    ['a global', { top: 'globalThis.trace = 1' }, 'globalThis.trace'],
    ['a fixed global', { top: "Object.defineProperty(globalThis, 'trace', { value: 1 })" }, 'globalThis.trace'],
    ['a prototype, from a node', { node: 'Response.prototype.trace = 1' }, 'Response.prototype.trace'],
    ['the environment', { top: "process.env.TRACE = '1'" }, 'process.env.TRACE'],
    ['a prototype without a name', { top: '[].values().__proto__.__proto__.trace = 1' }, '[].values().trace'],
    [
      'a setting of Node',
      { top: "import { inspect } from 'node:util'; inspect.defaultOptions.depth = 9" },
      "{ 9: 1 }[process.getBuiltinModule('node:util').inspect.defaultOptions.depth]",
    ],
    ['a listener', { top: "process.on('trace', () => {})" }, "process.listeners('trace')[0]"],
    [
      'a module of Node',
      { top: "import events from 'node:events'; events.prototype.trace = 1" },
      "process.getBuiltinModule('node:events').prototype.trace",
    ],
  ])("do not see an earlier scenario's change of %s", (_what, change, trace) => {
    expect(seen(showing(1, change))).toBe('1');
    expect(seen(showing('trace', { top: `const trace = ${trace}` }))).toBe('undefined');
  });

  test('do not share a module that is imported by a computed name', () => {
    const url = pathToFileURL(written('outside.mjs', 'export const counter = { loads: 0 };')).href;
    const top = `const { counter } = await import(['${url}'].join()); counter.loads++`;
    expect([1, 2].map(() => seen(showing('counter.loads', { top })))).toEqual(['1', '1']);
  });

  test('do not share a module that createRequire has loaded', () => {
    const top =
      "import { createRequire } from 'node:module'; const word = createRequire(import.meta.url)('./word.json')";
    for (const word of ['old', 'new']) {
      written('word.json', JSON.stringify(word));
      expect(seen(showing('word', { top }))).toBe(word);
    }
  });

  test('continue after a file that cannot be loaded, and after their process has been killed', () => {
    expect(seen('export default (')).toMatch(/could not be searched/);
    const first = place();
    process.kill(Number.parseInt(first), 'SIGKILL');
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
    const second = place();
    expect(second).toMatch(/^\d+\/\d+$/);
    expect(second).not.toBe(first);
  });

  test('write the search file of the command, whatever has been searched before @long', () => {
    const cache = 'bench/classes/cache.ts';
    const fileIn = (out) => readFileSync(join(folder, out, 'cache-4.search.json'), 'utf8');
    const flags = ['--seed=4', '--jobs=1', '--bail', `--out=${join(folder, 'cold')}`];
    expect(runOrrery(['search', cache, ...flags]).status).toBe(1);
    const search = (params) => assertHolds(cache, { seed: '4', jobs: 1, out: join(folder, 'warm'), ...params });
    search({ schedules: 20, params: { fixed: true } });
    expect(search).toThrow(/does not hold/);
    expect(fileIn('warm').replaceAll('warm', 'cold')).toBe(fileIn('cold'));
  });

  test('let the runner exit, and end with it', async () => {
    const entry = pathToFileURL(resolve('dist/programs/test-entry.js')).href;
    const file = written('probe.ts', showing('place', { top: PLACE }));
    const runner = `import { assertHolds } from '${entry}';
      try { assertHolds(${JSON.stringify(file)}, ${JSON.stringify(quick)}); } catch ({ message }) { console.log(message); }`;
    const output = execFileSync(process.execPath, [written('runner.mjs', runner)], {
      encoding: 'utf8',
      timeout: 20_000,
    });
    const pid = Number(/sees <(\d+)/.exec(output)[1]);
    const isRunning = () =>
      /^\s*[^Z\s]/.test(spawnSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' }).stdout);
    for (let i = 0; i < 100 && isRunning(); i++) await new Promise((done) => setTimeout(done, 50));
    expect(isRunning()).toBe(false);
  });
});
