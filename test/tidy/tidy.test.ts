/** Tests each tidy rule on a violation and on a similar valid case, then applies all rules to the source tree. */
import { fileURLToPath } from 'node:url';
import { afterAll, beforeEach, describe, expect, test } from '@jest/globals';
import { banned } from './banned.ts';
import { cycles } from './cycles.ts';
import { deadExports } from './dead-exports.ts';
import { directions } from './directions.ts';
import { docComments } from './doc-comments.ts';
import { embeddedImports } from './embedded-imports.ts';
import { findingText, type Rule } from './finding.ts';
import { folderCycles } from './folder-cycles.ts';
import {
  literalSpreads,
  notesToSelf,
  oldReleases,
  outsidePaths,
  packedDeclarations,
  switchedOffTests,
} from './left-overs.ts';
import { messageMatching } from './message-matching.ts';
import { parseModule } from './module.ts';
import { names } from './names.ts';
import { fileSizes, functionSizes, MAX_FILE_LINES, MAX_FUNCTION_LINES } from './sizes.ts';
import { readSourceTree } from './source-tree.ts';
import { nodeInternals } from './node-internals.ts';
import { testConventions } from './test-conventions.ts';

type Files = Readonly<Record<string, string>>;

const findingsOf = (rule: Rule, files: Files): string[] =>
  rule(Object.entries(files).map(([path, text]) => parseModule(path, text))).map(findingText);

/** Only where: `sim/base/a.ts:3`. */
const placesOf = (rule: Rule, files: Files): string[] =>
  findingsOf(rule, files).map((text) => text.split(':').slice(0, 2).join(':'));

const linesOfCode = (count: number): string => 'x();\n'.repeat(count);

test('a program that a validation test embeds may import only files that exist', () => {
  const text = "const contents = `\n  import { a } from './sim/a.ts';\n`;\nbuild({ resolveDir: process.cwd() });";
  const files = { 'test/a.validate.ts': text };
  expect(placesOf(embeddedImports, files)).toEqual(['test/a.validate.ts:2']);
  expect(placesOf(embeddedImports, { ...files, 'sim/a.ts': '' })).toEqual([]);
});

test.each([
  [`verdict.message.startsWith('met so far')`, 1],
  ['/ starts$/.test(check)', 1],
  [`verdict.reason === 'worsening' || message.includes('\\n')`, 0],
])('%s matches %i messages', (code, count) => {
  expect(placesOf(messageMatching, { 'sim/run/a.ts': code })).toHaveLength(count);
});

test.each([
  ['sim/a.ts', '/** @deprecated Use b. */\nexport const a = 1;', 1],
  ['models/a.ts', "const options = { deadline: renamedTo('timeout') };", 1],
  ['design/a.ts', "const isNew = hasChange(run, 'presets');", 1],
  ['programs/a.ts', 'const { legacyTiming } = options;', 1],
  ['programs/a.ts', 'class Pipe { isLegacy = false }', 1],
  ['explain/a.ts', 'const isNew = hasChanged(call);', 0],
  ['sim/migration/index.ts', 'const OLD_FIELD = /legacyTiming/;', 0],
  ['test/a.test.ts', 'run(scenario, { legacyTiming: true });', 0],
])('in %s, %s keeps code for %i old releases', (path, text, count) => {
  expect(placesOf(oldReleases, { [path]: text })).toHaveLength(count);
});

test.each([
  ['models/a.ts', `import { us, World } from '../sim/internal.ts';`, 0],
  ['models/a.ts', `import { us } from '../sim/index.ts';`, 0],
  ['scenarios/a.ts', `import { World } from '../sim/internal.ts';`, 1],
  ['reports/a.ts', `import { World } from '../sim/internal.ts';`, 1],
])('in %s, %s breaks %i rules for internal names', (path, text, count) => {
  const files = { 'sim/internal.ts': `export { World } from './world/world.ts';`, [path]: text };
  expect(placesOf(directions, files)).toHaveLength(count);
});

test('a cycle of types counts only in the strict folders', () => {
  const pair = (folder) => ({
    [`${folder}/a.ts`]: `import type { B } from './b.ts';`,
    [`${folder}/b.ts`]: `import { a } from './a.ts';`,
  });
  expect(['compose', 'sim/world'].map((folder) => placesOf(cycles, pair(folder)).length)).toEqual([1, 0]);
});

describe('directions', () => {
  test.each([
    ['reports/formats/text.ts', `import { explain } from '../../explain/index.ts';`],
    ['explain/trace/steps.ts', `import { run } from '../../sim/index.ts';`],
    ['explain/index.ts', `import { html } from '../reports/base/markup.ts';`],
    ['compose/containers.ts', `import { parse } from '../design/import/index.ts';`],
    ['project/base/data.ts', `import { parse } from '../../design/parse.ts';`],
    ['programs/clients/load/generator.ts', `import { Lab } from '../../differential/lab.ts';`],
    ['sim/base/time.ts', `import { stream } from '../random/stream.ts';`],
    ['sim/base/time.ts', `import type { Stream } from '../random/stream.ts';`],
    ['sim/base/time.ts', `let s: import('../random/stream.ts').Stream;`],
    ['sim/base/time.ts', `export * from '../world/world.ts';`],
    ['sim/base/time.ts', `import('../world/world.ts');`],
    ['sim/trace/trace.ts', `import { histogram } from '../metrics/histogram.ts';`],
    ['sim/check/core/verdict.ts', `import { run } from '../../run/run.ts';`],
    ['sim/run/run.ts', `import { search } from '../search/search.ts';`],
    ['sim/world/nodes/node.ts', `import { run } from '../../index.ts';`],
    ['sim/world/nodes/node.ts', `import { raft } from '../../../models/raft/raft.ts';`],
    ['sim/world/nodes/node.ts', `import { raft } from 'orrery/models';`],
    ['models/raft/raft.ts', `import { us } from '../../sim/base/time.ts';`],
    ['models/raft/raft.ts', `import type { Micros } from '../../sim/base/time.ts';`],
    ['models/raft/raft.ts', `import { splitBrain } from '../../scenarios/split-brain.ts';`],
    ['scenarios/split-brain.ts', `import { node } from '../sim/world/nodes/node.ts';`],
    ['scenarios/split-brain.ts', `import { html } from '../reports/html.ts';`],
    ['reports/html/report.ts', `import { run } from '../../sim/run.ts';`],
    ['reports/html/report.ts', `import { raft } from '../../models/index.ts';`],
    ['reports/page/main.ts', `import { world } from '../../sim/world/world.ts';`],
    ['bench/main.ts', `import { main } from '../cli/orrery.ts';`],
    ['reports/html/report.ts', `import { main } from '../../cli/orrery.ts';`],
    ['cli/orrery.ts', `import { plant } from '../test/support/plant.ts';`],
  ])('%s may not have: %s', (path, text) => {
    expect(placesOf(directions, { [path]: text })).toEqual([`${path}:1`]);
  });

  test.each([
    ['sim/random/stream.ts', `import { us } from '../base/time.ts';`],
    ['sim/base/time.ts', `import { assert } from './assert.ts';`],
    ['sim/check/core/verdict.ts', `import { world } from '../../world/world.ts';`],
    ['sim/run/run.ts', `import { scenario } from './scenario.ts';`],
    ['sim/index.ts', `export { search } from './search/search.ts';`],
    ['models/raft/raft.ts', `import { us } from '../../sim/index.ts';`],
    ['models/raft/raft.ts', `import { us } from 'orrery';`],
    ['models/raft/raft.ts', `import { log } from '../log/log.ts';`],
    ['scenarios/split-brain.ts', `import { raft } from '../models/raft/raft.ts';`],
    ['reports/html/report.ts', `import type { RunResult } from '../../sim/run.ts';`],
    ['reports/html/report.ts', `import { instantText } from '../../sim/base/time.ts';`],
    ['reports/page/main.ts', `import { run } from '../../sim/index.ts';`],
    ['cli/orrery.ts', `import { world } from '../sim/world/world.ts';`],
    ['bench/main.ts', `import { raft } from '../models/raft/raft.ts';`],
    ['test/sim/a.test.ts', `import { main } from '../../cli/orrery.ts';`],
  ])('%s may have: %s', (path, text) => {
    expect(findingsOf(directions, { [path]: text })).toEqual([]);
  });

  test('a file in an unknown folder of sim/ is reported', () => {
    expect(placesOf(directions, { 'sim/attic/a.ts': '' })).toEqual(['sim/attic/a.ts:1']);
  });

  test.each([
    ['sim/world/nodes/node.ts', `import alea from 'seedrandom/lib/alea.js';`],
    ['sim/kernel/engine.ts', `import { produce } from 'immer';`],
    ['models/raft/raft.ts', `import exp from '@stdlib/math-base-special-exp';`],
    ['reports/formats/text.ts', `import chalk from 'chalk';`],
    ['sim/world/nodes/node.ts', `import { readFileSync } from 'node:fs';`],
    ['reports/html/report.ts', `import { readFileSync } from 'node:fs';`],
    ['cli/orrery.ts', `import { readFileSync } from 'fs';`],
    ['cli/orrery.ts', `import leftPad from 'left-pad';`],
  ])('the package is kept out of %s: %s', (path, text) => {
    expect(placesOf(directions, { [path]: text })).toEqual([`${path}:1`]);
  });

  test.each([
    ['sim/random/source.ts', `import alea from 'seedrandom/lib/alea.js';`],
    ['sim/world/recording/recorded-path.ts', `import { produceWithPatches } from 'immer';`],
    ['cli/orrery.ts', `import { readFileSync } from 'node:fs';`],
    ['bench/main.ts', `import { performance } from 'node:perf_hooks';`],
  ])('the package is welcome in %s: %s', (path, text) => {
    expect(findingsOf(directions, { [path]: text })).toEqual([]);
  });

  test('the message says where, which rule, and what to do', () => {
    expect(findingsOf(directions, { 'models/a.ts': `\nimport { us } from '../sim/base/time.ts';` })).toEqual([
      'models/a.ts:2: direction: imports sim/base/time.ts: models/ sees sim/ only through its entry point; import from sim/internal.ts',
    ]);
  });
});

describe('cycles', () => {
  const b = `import { c } from './c.ts';`;

  test('a cycle of values is spelled out', () => {
    const files = {
      'sim/base/a.ts': `import { b } from './b.ts';`,
      'sim/base/b.ts': b,
      'sim/base/c.ts': `export * from './a.ts';`,
    };
    const [text, ...rest] = findingsOf(cycles, files);
    expect(rest).toEqual([]);
    expect(text).toContain('sim/base/c.ts:1: cycle: sim/base/a.ts → sim/base/b.ts → sim/base/c.ts → sim/base/a.ts');
  });

  test('a file that imports itself is a cycle', () => {
    expect(placesOf(cycles, { 'sim/base/a.ts': `import { a } from './a.ts';` })).toEqual(['sim/base/a.ts:1']);
  });

  test('marking each name as a type leaves the import, and so the cycle', () => {
    const files = { 'sim/base/b.ts': b, 'sim/base/c.ts': `import { type B } from './b.ts';` };
    expect(placesOf(cycles, files)).toEqual(['sim/base/c.ts:1']);
  });

  test('import type and import() close no cycle', () => {
    const erased = { 'sim/base/b.ts': b, 'sim/base/c.ts': `import type { B } from './b.ts';` };
    const lazy = { 'sim/base/b.ts': b, 'sim/base/c.ts': `const later = () => import('./b.ts');` };
    expect([...findingsOf(cycles, erased), ...findingsOf(cycles, lazy)]).toEqual([]);
  });

  test('two ways to the same file are no cycle', () => {
    const files = { 'sim/base/a.ts': `import './b.ts';\nimport './c.ts';`, 'sim/base/b.ts': b, 'sim/base/c.ts': '' };
    expect(findingsOf(cycles, files)).toEqual([]);
  });
});

describe('banned names', () => {
  test.each([
    'Math.random();',
    'const { random } = Math;',
    "Math['random']();",
    'Math.log(2);',
    'Math.pow(2, 3);',
    'Math.hypot(3, 4);',
    'export const f = (n: number) => 2 ** n;',
    'export const f = 10 ** 3;',
    'let n = 2; n **= 2;',
    'new Date();',
    'let at: Date;',
    'Intl.NumberFormat();',
    "'a'.localeCompare('b');",
    '(5).toLocaleString();',
    'setTimeout(() => 1, 5);',
    'setInterval(() => 1, 5);',
    'queueMicrotask(() => 1);',
    'Promise.resolve();',
    'export type Later = Promise<number>;',
    'export async function f() {}',
    'export const f = async () => 1;',
    'class A { async f() {} }',
    'performance.now();',
    'process.env;',
    "console.log('a');",
    'crypto.randomUUID();',
    'globalThis.x;',
    'document.body;',
    'function f(process: number) { return process; } process.exit();',
    'const a = { now: Date };',
    'const a = { process };',
  ])('a model may not have: %s', (text) => {
    expect(new Set(placesOf(banned, { 'models/a.ts': text }))).toEqual(new Set(['models/a.ts:1']));
  });

  test.each([
    'Math.floor(Math.sqrt(2)) + Math.PI;',
    'export const NEVER = 2 ** 52;',
    'export const SMALL = 2 ** -33;',
    'export const f = (process: { console: number }) => process.console;',
    'const a = { process: 1, Date: 2 }; a.process; a?.Date;',
    'interface Crypto { crypto: number; fetch(document: string): void }',
    'export type Handler = (process: string) => void;',
    'for (const performance of [1, 2]) f(performance); function f(n: number) { return n; }',
    'const { crypto: key } = { crypto: 1 }; key;',
    'try { f(); } catch (process) { f(process); } function f(x?: unknown) { return x; }',
    'class Process { process = 1; console() {} }',
    '// Math.random, Date and async are forbidden here',
    "export const text = 'Promise, setTimeout(';",
    'export function* flow() { yield 1; }',
  ])('a model may have: %s', (text) => {
    expect(findingsOf(banned, { 'models/a.ts': text })).toEqual([]);
  });

  test('scenarios and sim are held to the same rule, cli and bench are not', () => {
    const text = 'Date.now();';
    const files = { 'cli/a.ts': text, 'bench/a.ts': text, 'scenarios/a.ts': text, 'sim/base/a.ts': text };
    expect(placesOf(banned, files)).toEqual(['scenarios/a.ts:1', 'sim/base/a.ts:1']);
  });

  test('reports may use neither Node nor the DOM, and the page may use the DOM', () => {
    const text = 'document.title;\nprocess.exit();\nMath.log(2);';
    expect(placesOf(banned, { 'reports/a.ts': text })).toEqual(['reports/a.ts:1', 'reports/a.ts:2']);
    expect(placesOf(banned, { 'reports/page/a.ts': 'document.title;' })).toEqual([]);
  });
});

describe('sizes', () => {
  test(`a file of ${MAX_FILE_LINES} lines passes and one more fails`, () => {
    expect(findingsOf(fileSizes, { 'sim/base/a.ts': linesOfCode(MAX_FILE_LINES) })).toEqual([]);
    expect(placesOf(fileSizes, { 'sim/base/a.ts': linesOfCode(MAX_FILE_LINES + 1) })).toEqual(['sim/base/a.ts:501']);
  });

  test.each([
    ['function f() {\n', '}'],
    ['const f = () => {\n', '};'],
    ['class A { f() {\n', '} }'],
    ['const a = { *f() {\n', '} };'],
  ])(`%s of ${MAX_FUNCTION_LINES} lines passes and one more fails`, (open, close) => {
    const body = (count: number): Files => ({ 'sim/base/a.ts': `\n${open}${linesOfCode(count - 2)}${close}\n` });
    expect(findingsOf(functionSizes, body(MAX_FUNCTION_LINES))).toEqual([]);
    const [text, ...rest] = findingsOf(functionSizes, body(MAX_FUNCTION_LINES + 1));
    expect(rest).toEqual([]);
    expect(text).toContain('sim/base/a.ts:2: function size: f has 71 lines');
  });

  test('a group of tests may be long, and a test in it may not', () => {
    const group = `describe('a', () => {\n${linesOfCode(80)}});`;
    const table = `describe.each([1])('a', () => {\n${linesOfCode(80)}});`;
    expect(findingsOf(functionSizes, { 'test/a.test.ts': `${group}\n${table}` })).toEqual([]);
    const long = `describe('a', () => {\n  test('b', () => {\n${linesOfCode(80)}});\n});`;
    expect(placesOf(functionSizes, { 'test/a.test.ts': long })).toEqual(['test/a.test.ts:2']);
  });
});

describe('left-overs', () => {
  test.each(['FIXME', 'TODO', 'XXX'])('%s in a comment is found on its line', (note) => {
    expect(placesOf(notesToSelf, { 'sim/base/a.ts': `/**\n * ${note}: later\n */` })).toEqual(['sim/base/a.ts:2']);
    expect(placesOf(notesToSelf, { 'test/a.test.ts': `f(); // ${note}` })).toEqual(['test/a.test.ts:1']);
  });

  test('the same letters in a text or inside a word pass', () => {
    expect(findingsOf(notesToSelf, { 'sim/base/a.ts': `f('TODO'); // TODOS` })).toEqual([]);
  });

  test.each(['test.only', 'describe.skip', 'it.only', 'test.only.each([1])', 'test.todo', 'xit', 'fdescribe'])(
    '%s is found',
    (call) => {
      expect(placesOf(switchedOffTests, { 'test/a.test.ts': `\n${call}('a', () => {});` })).toEqual([
        'test/a.test.ts:2',
      ]);
    },
  );

  test('other uses of the words pass, and test/support/ may skip', () => {
    const files = {
      'test/a.test.ts': `list.skip(3); parser.only('x');`,
      'test/support/a.ts': `test.skip('a', () => {});`,
    };
    expect(findingsOf(switchedOffTests, files)).toEqual([]);
  });

  test('a path out of the repository is found in the product and allowed in tests', () => {
    const text = `\nread('../shared/histories');`;
    expect(placesOf(outsidePaths, { 'cli/a.ts': text, 'test/support/a.ts': text })).toEqual(['cli/a.ts:2']);
  });
});

describe('names', () => {
  test.each([
    'sim/base/utils.ts',
    'sim/world/node-manager.ts',
    'test/helpers/a.ts',
    'models/misc.test.ts',
    'cli/RunImpl.ts',
  ])('%s is rejected', (path) => {
    expect(placesOf(names, { [path]: '' })).toEqual([`${path}:1`]);
  });

  test.each(['sim/base/time.ts', 'test/base/time.test.ts', 'sim/random/alea.d.ts', 'models/two-phase-commit.ts'])(
    '%s is fine',
    (path) => {
      expect(findingsOf(names, { [path]: '' })).toEqual([]);
    },
  );
});

describe('dead exports', () => {
  const entryPoint = { 'sim/index.ts': `export { us } from './base/time.ts';` };
  const text = `export const us = 1;\nexport const ms = 2;`;

  test('an unused export is found', () => {
    expect(placesOf(deadExports, { ...entryPoint, 'sim/base/time.ts': text })).toEqual(['sim/base/time.ts:2']);
  });

  test.each([
    `import { ms } from './time.ts';`,
    `import { ms as other } from './time.ts';`,
    `import * as time from './time.ts';`,
    `export * from './time.ts';`,
    `const later = () => import('./time.ts');`,
  ])('an export is alive by: %s', (user) => {
    expect(findingsOf(deadExports, { ...entryPoint, 'sim/base/time.ts': text, 'sim/base/user.ts': user })).toEqual([]);
  });

  test('a test keeps an export of sim/ alive, and none of models/', () => {
    const user = `import { us } from '../sim/base/time.ts';\nimport { raft } from '../models/raft.ts';`;
    const files = { 'sim/base/time.ts': 'export const us = 1;', 'models/raft.ts': 'export const raft = 1;' };
    const entryPoints = { 'sim/index.ts': '', 'models/index.ts': '' };
    expect(placesOf(deadExports, { ...entryPoints, ...files, 'test/a.test.ts': user })).toEqual(['models/raft.ts:1']);
  });

  test("an entry point's exports count as used, and a folder without one is not checked", () => {
    expect(findingsOf(deadExports, { 'sim/index.ts': 'export const run = 1;' })).toEqual([]);
    expect(findingsOf(deadExports, { 'sim/base/time.ts': text })).toEqual([]);
  });

  test('a type that its own file mentions is alive, and one that stands alone is not', () => {
    const types = `export interface Options { a: number }\nexport const us = (o: Options) => o;\nexport type Lonely = 1;`;
    expect(placesOf(deadExports, { ...entryPoint, 'sim/base/time.ts': types })).toEqual(['sim/base/time.ts:3']);
  });
});

describe('doc comments', () => {
  const path = 'sim/faults/constructors/node.ts';

  test.each([
    'export const crash = (fault: string) => fault;',
    '// Crashes a node.\nexport const crash = 1;',
    '/* Crashes a node. */\nexport function crash() {}',
    'interface Options {\n  readonly every: number }',
    'export type Fault = Timed & {\n  every: number };',
  ])('one is missing: %s', (text) => {
    expect(findingsOf(docComments, { [path]: text })).toHaveLength(1);
  });

  test.each([
    '/** Crashes a node. */\nexport const crash = 1;',
    'const parts = 1;',
    'interface Options { /** From one to the next. */ every: number }',
    `export type Fault = { readonly kind: 'crash' };`,
    `export * from './disk.ts';`,
  ])('none is missing: %s', (text) => {
    expect(findingsOf(docComments, { [path]: text })).toEqual([]);
  });

  test('other places may do without', () => {
    expect(findingsOf(docComments, { 'sim/faults/inject/injector.ts': 'export const a = 1;' })).toEqual([]);
  });
});

test('folders that import each other are found, even through types or a subfolder', () => {
  const down = { 'cli/a.ts': `import { b } from './args/b.ts';` };
  expect(placesOf(folderCycles, { ...down, 'cli/args/b.ts': `import { c } from './c.ts';` })).toEqual([]);
  expect(placesOf(folderCycles, { ...down, 'cli/args/b.ts': `import type { D } from '../d.ts';` })).toEqual([
    'cli/a.ts:1',
    'cli/args/b.ts:1',
  ]);
});

test('a cycle through three folders is found', () => {
  const chain = { 'cli/a/a.ts': `import '../b/b.ts';`, 'cli/b/b.ts': `import '../c/c.ts';` };
  expect(placesOf(folderCycles, { ...chain, 'cli/c/c.ts': '' })).toEqual([]);
  expect(placesOf(folderCycles, { ...chain, 'cli/c/c.ts': `import '../a/a.ts';` })).toHaveLength(3);
});

test.each([
  ['programs/os/a.ts', 'programs/node/b.ts'],
  ['programs/wasi/a.ts', 'programs/node/b.ts'],
  ['programs/node/a.ts', 'services/redis/b.ts'],
  ['programs/clients/a.ts', 'services/base/b.ts'],
  ['services/base/a.ts', 'services/kafka/b.ts'],
])('%s is below %s', (lower, higher) => {
  expect(placesOf(directions, { [lower]: `import '../../${higher}';` })).toEqual([`${lower}:1`]);
  expect(placesOf(directions, { [higher]: `import '../../${lower}';` })).toEqual([]);
});

test.each([`bindingOf('uv');`, `thread.library('internal/errors');`])('only the Node runtime may call %s', (text) => {
  const files = { 'programs/node/a.ts': text, 'services/redis/a.ts': text };
  expect(placesOf(nodeInternals, files)).toEqual(['services/redis/a.ts:1']);
});

test('an object literal is not spread, unless it is conditional', () => {
  const text = 'a = { ...{ b: 1 } };\na = { ...(c && { b: 1 }) };';
  expect(placesOf(literalSpreads, { 'cli/a.ts': text })).toEqual(['cli/a.ts:1']);
});

test.each([
  ['const [a, b] = [x, y];', 1],
  ['let [a, b = 0] = [x, y] as const;', 1],
  ['const [a, b] = pair;', 0],
  ['const [first] = [...set];', 0],
  ['[a, b] = [b, a];', 0],
])('%s has %i packed declarations', (text, count) => {
  expect(placesOf(packedDeclarations, { 'cli/a.ts': text })).toHaveLength(count);
});

test('an array literal is not spread in the source', () => {
  const text = 'a = [...[1, 2]];\na = [...[1, 2].map(f), ...(c ? [1] : [])];';
  expect(placesOf(literalSpreads, { 'cli/a.ts': text, 'test/a.ts': text })).toEqual(['cli/a.ts:1']);
});

test.each([
  [`resolve('dist/cli/orrery.js')`, `runOrrery(['list'])`],
  [`mkdtempSync(join(tmpdir(), 'a-'))`, `mkdtempSync(join(root, 'a-'))`],
  [`f('parts: {}')`, 'f({ parts: [] })'],
  [`f('a: { is: server }')`, `f({ a: { is: 'server' } })`],
  [`f('a: { type: server, copies: 2 }')`, `f('a: { type: server, instances: 2 }')`],
])('a test may not have %s, but may have %s', (bad, good) => {
  expect(placesOf(testConventions, { 'test/a.ts': `${bad};\n${good};`, 'cli/a.ts': bad })).toEqual(['test/a.ts:1']);
});

test('a syntax error names the file', () => {
  expect(() => parseModule('sim/base/a.ts', 'const = 1')).toThrow('sim/base/a.ts: cannot be parsed');
});

describe('the tree @slow', () => {
  let tree;
  beforeEach(() => void (tree ??= readSourceTree(fileURLToPath(new URL('../../', import.meta.url)))));
  // Test files are never unloaded, and the syntax trees would slow down every later garbage collection.
  afterAll(() => void (tree = undefined));

  test('it was read', () => {
    expect(tree.map((module) => module.path)).toEqual(
      expect.arrayContaining(['sim/base/time.ts', 'test/tidy/tidy.test.ts']),
    );
  });

  test.each(
    Object.entries({
      directions,
      cycles,
      folderCycles,
      banned,
      nodeInternals,
      literalSpreads,
      packedDeclarations,
      fileSizes,
      functionSizes,
      notesToSelf,
      oldReleases,
      switchedOffTests,
      outsidePaths,
      names,
      deadExports,
      docComments,
      embeddedImports,
      messageMatching,
      testConventions,
    }),
  )('it keeps the rule: %s', (_name, rule) => {
    expect(rule(tree).map(findingText)).toEqual([]);
  });
});
