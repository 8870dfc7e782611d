/** Uses the package with each test runner and with Yarn. The projects are folders that share one installation. */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { TUTORIALS } from '../../cli/project/tutorials.ts';
import { temporaryFolder } from '../support/folders.ts';
import { oneIn } from '../support/one-in.ts';
import { attempt, command, pack } from './commands.ts';
import { ASYNC_NODE, asyncTest, COUNTER, counterTest, awaitingTest, forgetfulTest } from './runner-files.ts';
import { codeIn } from '../guides/markdown.ts';

const scratch = temporaryFolder('runners');

const PACKAGES = [
  '@babel/plugin-transform-modules-commonjs@7',
  '@babel/preset-typescript@7',
  '@types/jest@30',
  '@types/node@26',
  '@yarnpkg/cli-dist@4',
  'fast-check@4',
  'jest@30',
  'ts-jest@29',
  'typescript@5',
  'vitest@5',
];
const ENTRY_POINTS = Object.entries(JSON.parse(readFileSync('package.json', 'utf8')).exports)
  .filter(([, target]) => typeof target === 'object')
  .map(([path]) => `orrery${path.slice(1).replace('*', 'raft')}`);

const bin = (name) => join(scratch, 'npm/node_modules/.bin', name);

function project(name, files) {
  const folder = join(scratch, name);
  mkdirSync(folder);
  for (const [file, text] of Object.entries({ 'package.json': {}, ...files }))
    writeFileSync(join(folder, file), typeof text === 'string' ? text : JSON.stringify(text));
  return folder;
}

const sources = (header) => ({ 'counter.ts': COUNTER, 'counter.test.ts': counterTest(header, ENTRY_POINTS) });

function runTests(folder, ...words) {
  const { status, stdout, stderr } = attempt(folder, ...words);
  const file = join(folder, 'observed.json');
  return { status, output: stdout + stderr, observed: existsSync(file) && JSON.parse(readFileSync(file, 'utf8')) };
}

let tarball;
let inNode;
beforeAll(() => {
  tarball = pack(scratch);
  command(project('npm', {}), 'npm', 'install', '--no-audit', '--no-fund', '--prefer-offline', tarball, ...PACKAGES);
  const folder = project('npm/node', sources("import { test } from 'node:test'; const check = expectRun;"));
  const flags = ['--bundle', '--packages=external', '--format=esm', '--outfile=counter.test.mjs'];
  command(folder, bin('esbuild'), 'counter.test.ts', ...flags);
  inNode = runTests(folder, process.execPath, '--test', '--test-reporter=tap', 'counter.test.mjs');
});

const FAILURE = /fragile does not hold: it is up[^]*Steps:\s+1\. [^]*Replay: orrery run counter\.ts#fragile/;
const MATCHERS = 'expect.extend(orreryMatchers); const check = expect;';
const COMPILER = { strict: true, target: 'es2022', module: 'commonjs', esModuleInterop: true, skipLibCheck: true };
const TS_JEST = {
  'package.json': { jest: { preset: 'ts-jest' }, devDependencies: { jest: '30', 'ts-jest': '29' } },
  'tsconfig.json': { compilerOptions: COMPILER },
};
const BABEL = { presets: ['@babel/preset-typescript'], plugins: ['@babel/plugin-transform-modules-commonjs'] };

test('node --test passes one property, and fails the other with its steps', () => {
  expect(inNode.output).toMatch(/# pass 3\n# fail 1\n/);
  expect(inNode.output).toMatch(FAILURE);
  expect(inNode.status).toBe(1);
});

oneIn(2, [
  ['ts-jest', { ...sources(MATCHERS), ...TS_JEST }, ['jest']],
  ['babel-jest', { ...sources(MATCHERS), 'babel.config.json': BABEL }, ['jest']],
  ['vitest', sources(`import { expect, test } from 'vitest'; ${MATCHERS}`), ['vitest', 'run']],
])('%s has the same results, traces and exports as node --test', (name, files, [runner, ...args]) => {
  const { status, output, observed } = runTests(
    project(`npm/${name}`, files),
    bin(runner),
    ...args,
    '--testTimeout=300000',
  );
  expect(output).toMatch(/Tests:? +1 failed\W+3 passed/);
  expect(output).toMatch(FAILURE);
  expect(status).toBe(1);
  expect(observed).toEqual(inNode.observed);
});

test('every entry point, a pasted counterexample and the test from init compile with module node16', () => {
  const code = `${ENTRY_POINTS.map((name, i) => `export * as entry${i} from '${name}';`).join('\n')}
    import { parseSchedule, type FaultSchedule } from 'orrery';
    export const example: [FaultSchedule, string] = ${/Counterexample: (.*)/.exec(inNode.output)[1]};`;
  const compilerOptions = { ...COMPILER, module: 'node16', types: ['node'], noEmit: true };
  const folder = project('npm/types', {
    ...TS_JEST,
    'a.cts': code,
    'b.mts': code,
    'tsconfig.json': { compilerOptions },
  });
  expect(command(folder, bin('orrery'), 'init', '--typescript')).toContain('first-design.test.ts');
  expect(command(folder, bin('tsc'))).toBe('');
});

test('a default import is a type error, as it is an error in Node', () => {
  const folder = project('npm/default-import', { 'a.mts': "import orrery from 'orrery'; orrery.ms(1);" });
  const { status, stdout } = attempt(folder, bin('tsc'), '--noEmit', '--module', 'nodenext', '--skipLibCheck', 'a.mts');
  expect([status, stdout]).toEqual([2, expect.stringContaining('TS1192')]);
});

const REPLACES_MATH = `test('a test can replace Math', () => {
  const real = global.Math;
  global.Math = Object.assign(Object.create(real), { random: () => 0.5 });
  expect(Math.random()).toBe(0.5);
});`;

/** Jest's sandbox has its own console, process and built-in classes. */
const SPIES = `const { always, defineScenario, holds, run } = require('orrery');
function inHandler(read) {
  let value;
  const actor = { role: 'probe', init: () => ({}), start: () => void setTimeout(() => (value = read()), 150) };
  const build = ({ world }) => void world.node('a', { actor });
  const checks = () => [always('true', () => true)];
  const result = run(defineScenario({ name: 'probe', question: '?', build, checks, expect: holds() }));
  return [value, result.status, result.verdicts.flatMap(({ reason }) => reason ?? [])];
}
afterEach(() => void [jest.restoreAllMocks(), jest.useRealTimers()]);
test('the host is simulated', () => {
  const read = () => [Date.now(), performance.now(), process.uptime(), new Date().constructor === Date, console.log('')];
  expect(inHandler(read)).toEqual([[Date.UTC(2030, 0) + 150, 150, 0.15, true, undefined], 'held', []]);
  expect(inHandler(() => void Promise.resolve().then(() => {}))).toEqual([undefined, 'undecided', ['host-async']]);
});
test('spies apply', () => {
  jest.spyOn(Math, 'random').mockReturnValue(0.25);
  jest.spyOn(global, 'setTimeout');
  const warn = jest.spyOn(console, 'warn').mockImplementation(() => {});
  expect(inHandler(() => console.warn('a') ?? Math.random())).toEqual([0.25, 'undecided', ['host-random']]);
  expect([warn.mock.calls, setTimeout.mock.calls.length]).toEqual([[['a']], 1]);
});
test('fake timers give the date', () => {
  jest.useFakeTimers({ now: 1000 });
  expect(inHandler(() => Date.now())).toEqual([1150, 'held', []]);
});`;

test('with the preset, a test can replace globals, and its spies apply in handlers', () => {
  const files = { 'package.json': { jest: { preset: 'orrery' } }, 'a.test.js': REPLACES_MATH, 'b.test.js': SPIES };
  const { output } = runTests(project('npm/globals', files), bin('jest'));
  expect(output).toMatch(/Tests: +4 passed, 4 total/);
  expect(output).not.toContain('console.log');
});

test.each([
  ['node', "import { test } from 'node:test';", 'a.test.mjs', ['--test', '--test-reporter=tap']],
  ['jest', '', 'a.test.js', ['jest']],
  ['vitest', "import { test, vi } from 'vitest'; vi.useFakeTimers();", 'a.test.mjs', ['vitest', 'run']],
])('%s runs async nodes, and shows the steps to an unhandled rejection', (name, header, file, [first, ...args]) => {
  const settings = { jest: { fakeTimers: { enableGlobally: true } } };
  const files = { [file]: asyncTest(header), 'peer.mjs': ASYNC_NODE, 'babel.config.json': BABEL };
  const folder = project(`npm/async-${name}`, { ...files, 'package.json': settings });
  const words = name === 'node' ? [process.execPath, first, ...args] : [bin(first), ...args, '--testTimeout=300000'];
  const { output } = runTests(folder, ...words);
  expect(output).toMatch(/# pass 2\n# fail 1\n|Tests:? +1 failed\W+2 passed/);
  expect(output).toMatch(/UnhandledRejection[^]*Steps:[^]*peer\.mjs:7/);
  expect(output).not.toContain('Unhandled Errors');
});

const REJECTS = 'const rejects = (promise, pattern) => expect(promise).rejects.toThrow(pattern);';
const FAKE_ALL = "vi.useFakeTimers({ toFake: ['nextTick', 'queueMicrotask', 'setImmediate', 'setTimeout', 'Date'] });";

describe.each([
  ['node', "import { mock, test } from 'node:test'; import { rejects } from 'node:assert'; mock.timers.enable();"],
  ['jest', `${REJECTS} jest.useFakeTimers();`],
  ['vitest', `import { expect, test, vi } from 'vitest'; ${REJECTS} ${FAKE_ALL}`],
])('the promise of assertHolds under %s with fake timers', (runner, header) => {
  function runFiles(name, ...texts) {
    const files = texts.map((text, i) => [`${i}.test.${runner === 'jest' ? 'js' : 'mjs'}`, text]);
    const folder = project(`npm/${name}-${runner}`, { ...Object.fromEntries(files), 'babel.config.json': BABEL });
    const words = {
      node: [process.execPath, '--test', '--test-reporter=tap'],
      jest: [bin('jest'), '--testTimeout=300000', '--maxWorkers=2'],
      vitest: [bin('vitest'), 'run', '--testTimeout=300000', '--pool=threads'],
    };
    return runTests(folder, ...words[runner]);
  }

  test('can be awaited in any usual way', () => {
    const { output } = runFiles('awaited', awaitingTest(header));
    expect(output).toMatch(/# pass 5\n# fail 1\n|Tests:? +1 failed\W+5 passed/);
    expect(output).toContain('counting does not hold');
    expect(output).not.toContain('not awaited');
  });

  oneIn(2, [
    ['alone', [forgetfulTest(header)]],
    ['followed', [forgetfulTest(header, "test('returned', () => search(1));")]],
    ['beside', [forgetfulTest(header), `${header} test('other', () => {});`]],
  ])('fails the run if it is not awaited: %s', (name, texts) => {
    expect(runFiles(name, ...texts)).toMatchObject({ status: 1, output: expect.stringContaining('not awaited') });
  });
});

test('the test of the README finds the bug under default ts-jest, and passes with the fix', () => {
  const blocks = codeIn('README.md', readFileSync('README.md', 'utf8'));
  const blockWith = (part) => blocks.find((code) => code.text.includes(part)).text;
  const text = blockWith('assertHolds(');
  const elector = readFileSync('scenarios/async/elector.ts', 'utf8').replace('rechecksTerm: b', 'rechecksTerm?: b');
  const folder = project('npm/readme', {
    // test/guides/readme-test.manual.ts runs the whole search.
    'election.test.ts': text.replace(".ts')", ".ts', { schedules: 50 })"),
    'election.orrery.ts': blockWith("name: 'election'"),
    'elector.ts': elector.replace('if (rechecksTerm && ', 'if ('),
  });
  command(folder, bin('ts-jest'), 'config:init');
  expect(runTests(folder, bin('jest'))).toMatchObject({ status: 0, output: expect.stringContaining('1 passed') });
  writeFileSync(join(folder, 'elector.ts'), elector);
  writeFileSync(join(folder, 'election.test.ts'), text.replace(".ts')", ".ts', { seed: '1' })"));
  expect(runTests(folder, bin('jest'))).toMatchObject({
    status: 1,
    output: expect.stringContaining('“one leader per term” is violated'),
  });
});

const USES_OF_RESULT = `import { rejects } from 'node:assert';
import { inOwnTurn, type Scenario } from 'orrery';
import { assertHolds } from 'orrery/test';
declare const scenario: Scenario;
declare const either: Scenario | string;
test('object', () => assertHolds(scenario));
test('file', () => assertHolds('a.ts'));
test('either', () => assertHolds(either));
test('rejects', () => rejects(assertHolds(scenario)));
test('expect', () => expect(assertHolds(scenario)).rejects.toThrow());
export const plain = <S extends Scenario>(one: S): void => assertHolds(one);
export const wrapped = (): Promise<void> => inOwnTurn(() => assertHolds(scenario));
// @ts-expect-error A file gives no promise, so linters do not ask for an await.
export const promise: Promise<void> = assertHolds('a.ts');`;

test('the result of assertHolds compiles as void, and for an object as a promise', () => {
  const compilerOptions = { ...COMPILER, types: ['node', 'jest'], noEmit: true };
  const folder = project('npm/result-types', { 'a.ts': USES_OF_RESULT, 'tsconfig.json': { compilerOptions } });
  expect(command(folder, bin('tsc'))).toBe('');
});

oneIn(2, [
  ['node', {}, ['npm', 'test']],
  ['jest', TS_JEST, [bin('jest')]],
  ['vitest', {}, [bin('vitest'), 'run']],
])('the test from init --async passes with %s', (runner, files, words) => {
  const folder = project(`npm/init-${runner}`, { 'package.json': { scripts: { test: 'node --test' } }, ...files });
  command(folder, bin('orrery'), 'init', '--async', '--test', runner);
  const file = join(
    folder,
    readdirSync(folder).find((name) => name.includes('.test.')),
  );
  writeFileSync(file, readFileSync(file, 'utf8').replace(': 1000', ': 25'));
  const { status, output } = runTests(folder, ...words);
  expect([status, output]).toEqual([0, expect.stringMatching(/pass 2\n|2 passed/)]);
});

/** Applies the diffs of a tutorial to its files. */
function applyFix(folder, page) {
  for (const [, name, diff] of readFileSync(page, 'utf8').matchAll(/<!-- edit: (\S+) -->\n```diff\n([^]*?)```/g)) {
    const without = (sign) => diff.replace(new RegExp(`^[${sign}].*\n`, 'gm'), '').replace(/^./gm, '');
    const file = join(folder, name);
    writeFileSync(
      file,
      readFileSync(file, 'utf8').replace(without('+'), () => without('-')),
    );
  }
}

const RUNNERS = { node: [process.execPath, '--test'], jest: [bin('jest')], vitest: [bin('vitest'), 'run'] };

// CI tests each tutorial with one runner, and the release checks with all.
test.each(
  ['class', 'client-server', 'protocol'].flatMap((template, i) =>
    ['jest', 'vitest', 'node'].map((runner, j) => [template, runner, i === j ? '' : ' @long']),
  ),
)('the test of the tutorial %s fails under default %s, and passes after its fix%s', (template, runner) => {
  const devDependencies = { node: {}, jest: { jest: '30', 'ts-jest': '29' }, vitest: { vitest: '5' } }[runner];
  const folder = project(`npm/tutorial-${template}-${runner}`, { 'package.json': { devDependencies } });
  if (runner === 'jest') command(folder, bin('ts-jest'), 'config:init');
  command(folder, bin('orrery'), 'init', '--template', template);
  expect(runTests(folder, ...RUNNERS[runner])).toMatchObject({
    status: 1,
    output: expect.stringContaining('does not hold'),
  });
  applyFix(folder, TUTORIALS[template].page);
  const file = join(
    folder,
    readdirSync(folder).find((name) => name.includes('.test.')),
  );
  writeFileSync(file, readFileSync(file, 'utf8').replace(/(?<=\.orrery\.ts')(?:, \{(.*)\})?/, ', { schedules: 50,$1}'));
  expect(runTests(folder, ...RUNNERS[runner])).toMatchObject({
    status: 0,
    output: expect.stringMatching(/pass 1\n|1 passed/),
  });
});

const MIXED = "const { run } = require('orrery'); import('orrery').then((all) => console.log(all.run === run));";

test('require and import give one engine, and a loader that would create two gets an error', () => {
  const folder = join(scratch, 'npm');
  expect(command(folder, process.execPath, '-e', MIXED)).toBe('true\n');
  expect(attempt(folder, process.execPath, '--no-experimental-require-module', '-e', MIXED)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('both import and require'),
  });
});

test('the command loads a scenario in CommonJS, and its report includes the simulator', () => {
  const scenario = `const { always, defineScenario, holds } = require('orrery');
    const { kvStore } = require('orrery/models/storage');
    module.exports = defineScenario({
      name: 'mine', question: 'Is it up?', duration: '1s', expect: holds(),
      build: ({ world }) => ({ store: world.node('store', { actor: kvStore() }) }),
      checks: ({ store }) => [always('it is up', (view) => view.state(store) !== undefined)],
    });`;
  const folder = project('npm/commonjs', { 'mine.js': scenario });
  command(folder, bin('orrery'), 'run', 'mine.js', '--reporter', 'html');
  expect(readFileSync(join(folder, 'orrery-report/mine-mine.html'), 'utf8')).toContain('id="engine"');
});

test('with Yarn Plug’n’Play, a run writes its report, and there is one engine @long', () => {
  const registry = command(scratch, 'npm', 'config', 'get', 'registry').trim();
  const settings = { npmRegistryServer: registry, globalFolder: join(scratch, 'yarn-cache'), enableTelemetry: false };
  const folder = project('yarn', { 'yarn.lock': '', '.yarnrc.yml': settings, 'mixed.cjs': MIXED });
  const yarn = (...args) => command(folder, bin('yarn'), ...args);
  yarn('add', '--dev', `orrery@file:${tarball}`);
  expect(yarn('orrery', 'init')).not.toContain('yarn add');
  yarn('orrery', 'run', '--reporter', 'html');
  expect(existsSync(join(folder, 'orrery-report/index.html'))).toBe(true);
  expect(yarn('node', 'mixed.cjs')).toBe('true\n');
});
