import { execFileSync } from 'node:child_process';
import { resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { NODE_FLAGS } from '../../programs/node/realm/internals.ts';
import { temporaryProjects } from './project.ts';
import { inPlainNode, simulate } from './simulate.ts';

const FOLDER = 'test/programs/isolation';
const project = temporaryProjects();
const namesWith = (value, line) => Object.entries(JSON.parse(line)).flatMap(([name, is]) => (is === value ? name : []));

test('changes to globals, prototypes and modules reach no other machine, successor or run', async () => {
  const patcher = { main: 'patcher.cjs', env: { PATCH: '1' } };
  const other = { main: 'patcher.cjs' };
  const faults = [{ kind: 'kill', node: 'patcher', at: '1s', for: '1s' }];
  const { lines } = await simulate(FOLDER, { first: other, patcher, last: other }, { faults, duration: '3s' });
  const [own, ofSuccessor] = lines('patcher');
  expect(namesWith(false, own)).toEqual([]);
  const next = await simulate(FOLDER, { other });
  for (const line of [ofSuccessor, ...lines('first'), ...lines('last'), ...next.lines()])
    expect(namesWith(true, line)).toEqual([]);
});

test('machines that add globals of the same names keep their own values, attributes and order', async () => {
  const folder = project({
    'adds.cjs': `const [name, ...keys] = process.argv.slice(2);
      for (const key of ['default', ...keys]) globalThis[key] = name;
      Object.defineProperty(Reflect, 'owner', name === 'b' ? { get: () => name } : { value: name });
      const look = () => [...Object.entries(globalThis).filter(([key]) => /^_\\w$/.test(key)).flat(), Reflect.owner].join();
      setTimeout(() => console.log(look()), 10);
      setTimeout(() => { delete globalThis[keys[0]]; globalThis._z = name + name; }, 20);
      setTimeout(() => console.log(look()), 30);`,
  });
  const keys = { a: ['_x', '_y', '_z'], b: ['_x', '_y'], c: ['_y', '_x', '_z'], d: ['_x', '_y', '_z'] };
  const programs = Object.entries(keys).map(([name, own]) => [name, { main: 'adds.cjs', args: [name, ...own] }]);
  const { lines } = await simulate(folder, Object.fromEntries(programs));
  expect(Object.keys(keys).map(lines)).toEqual([
    ['_x,a,_y,a,_z,a,a', '_y,a,_z,aa,a'],
    ['_x,b,_y,b,b', '_y,b,_z,bb,b'],
    ['_y,c,_x,c,_z,c,c', '_x,c,_z,cc,c'],
    ['_x,d,_y,d,_z,d,d', '_y,d,_z,dd,d'],
  ]);
});

const LOCAL = {
  usual: {},
  york: { TZ: 'America/New_York', LANG: 'sv_SE.UTF-8' },
  howe: { TZ: 'Australia/Lord_Howe', LC_ALL: 'fr_FR', LANG: 'de_DE' },
};

const ON_ANOTHER_HOST = `
  import { inOwnTurn, machines } from './entries/programs.ts';
  import { defineScenario, holds, run } from './sim/index.ts';
  const local = Object.entries(${JSON.stringify(LOCAL)}).map(([name, env]) => [name, { main: '${FOLDER}/local.cjs', env }]);
  const patcher = { main: '${FOLDER}/patcher.cjs', env: { PATCH: '1' } };
  const build = ({ world }) => machines(world, { ...Object.fromEntries(local), patcher });
  const scenario = defineScenario({ name: 'local', question: 'Whose zone?', duration: '1s', build, checks: () => [], expect: holds() });
  const { lines } = (await inOwnTurn(() => run(scenario, { seed: '1' }))).output;
  const patched = ['owner' in globalThis, 'early' in [], Date.now() === 7, Object.isFrozen(Object.prototype)];
  console.log(JSON.stringify({ lines, patched, host: [new Date(0).getHours(), (0.5).toLocaleString()] }));
`;

test('each machine has its own time zone and locale, and the host keeps its own and its built-ins @slow', async () => {
  const sources = ['--conditions=orrery-source', '--import=./test/runner/typescript.mjs', '--no-warnings'];
  const args = [...NODE_FLAGS, ...sources, '--input-type=module', '--eval', ON_ANOTHER_HOST];
  const env = { ...process.env, TZ: 'Asia/Tokyo', LC_ALL: 'de_DE.UTF-8' };
  const { lines, patched, host } = JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8', env }));
  expect(host).toEqual([9, '0,5']);
  expect(patched).not.toContain(true);
  for (const [name, own] of Object.entries(LOCAL)) {
    const expected = await inPlainNode(`${FOLDER}/local.cjs`, { env: { TZ: 'UTC', LANG: 'en_US', ...own } });
    expect(lines.flatMap(({ node, text }) => (node === name ? text : []))).toEqual(expected);
  }
});

test('shared modules and new contexts show nothing of the host or of an earlier run', async () => {
  const observe = async () => {
    const { lines } = await simulate(FOLDER, { app: { main: 'sealed.cjs', args: ['own'] } });
    return JSON.parse(lines().at(-1));
  };
  const seen = await observe();
  expect(await observe()).toEqual(seen);
  expect(seen).toMatchObject({
    context: [2030, expect.any(Number)],
    sandbox: [],
    memory: true,
    file: 2030,
    args: ['own'],
    undeclared: 'ReferenceError',
    warnings: ['DeprecationWarning', 'MaxListenersExceededWarning'],
    stack: [expect.stringContaining('sealed.cjs')],
    blob: 'ab',
    zipped: 'c',
    wasm: ['instance', 'module'],
  });
});

test('AsyncLocalStorage and async hooks work as in Node on several machines at once', async () => {
  const { lines } = await simulate(FOLDER, { a: { main: 'storage.cjs' }, b: { main: 'storage.cjs' } });
  const expected = await inPlainNode(`${FOLDER}/storage.cjs`);
  expect([lines('a'), lines('b')]).toEqual([expected, expected]);
});

test('an async hook that throws ends its own process and not the host', async () => {
  const { lines, states } = await simulate(FOLDER, { app: { main: 'failing-hook.cjs' } });
  expect([lines()[0], states.app.exitCode]).toEqual(['Error: broken hook', 1]);
  expect(lines()).not.toContain('went on');
});

test('the deprecation of punycode is reported for the program, but not for its dependencies', async () => {
  const use = "console.log(require('punycode').toASCII('bücher.example'));";
  const files = { 'own.cjs': use, 'indirect.cjs': "require('idn');", 'node_modules/idn/index.js': use };
  const start = (main) => ({ main, cwd: '.', files, execArgv: ['--pending-deprecation'] });
  const { lines } = await simulate(FOLDER, { own: start('own.cjs'), indirect: start('indirect.cjs') });
  expect(lines('indirect')[0]).toBe('xn--bcher-kva.example');
  // Older versions of Node make no exception for dependencies.
  if (!process.binding('natives').punycode.includes('isInsideNodeModules')) return;
  expect(['own', 'indirect'].map((name) => lines(name).join().includes('DEP0040'))).toEqual([true, false]);
});

test.each([
  'message.prototype.marked = 1',
  'message.prototype._dump.marked = 1',
  'Object.setPrototypeOf(message.prototype, { marked: 1 })',
  'Object.freeze(message.prototype)',
])('the class of HTTP messages is new for other machines and later runs after %s', async (change) => {
  const source = `const { IncomingMessage: message } = require('http');
    if (process.argv[2]) setTimeout(() => { ${change} }, 1);
    const { prototype } = message;
    setTimeout(() => console.log(Boolean(prototype.marked ?? prototype._dump.marked ?? Object.isFrozen(prototype))), 5);`;
  const other = { main: 'change.cjs', files: { [resolve(FOLDER, 'change.cjs')]: source } };
  const first = await simulate(FOLDER, { changer: { ...other, args: ['change'] }, other });
  expect([first.lines('changer'), first.lines('other')]).toEqual([['true'], ['false']]);
  const many = Object.fromEntries(Array.from({ length: 12 }, (_, i) => [`m${i}`, other]));
  expect((await simulate(FOLDER, many)).lines()).toEqual(Array(12).fill('false'));
});
