/** Counted code behaves as before, and its regions that never ran are exactly those whose statements did not. */
import { SourceMap } from 'node:module';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import * as esbuild from 'esbuild';
import * as fc from 'fast-check';
import { LineCounter } from '../../harness/lines/line-counter.ts';
import { COUNTER } from '../../sim/async/node-file.ts';
import { mergeLineCoverage } from '../../sim/search/coverage/line-coverage.ts';
import { temporaryFolders } from '../support/folders.ts';

const newFolder = temporaryFolders('line-counter');

/** Bundles `main.ts`, and returns a function that evaluates it with a new counter. */
function bundled(files) {
  const folder = newFolder(files);
  const options = { absWorkingDir: folder, entryPoints: ['main.ts'], outfile: join(folder, 'out.js'), format: 'cjs' };
  const { outputFiles } = esbuild.buildSync({
    ...options,
    bundle: true,
    write: false,
    sourcemap: 'external',
    platform: 'node',
  });
  const [map, code] = outputFiles.map(({ text }) => text);
  const evaluate = (text, count) => {
    const module = {};
    new Function('module', 'require', COUNTER, text)(module, process.getBuiltinModule, count);
    return module.exports;
  };
  return () => {
    const counter = new LineCounter(folder, () => esbuild);
    const counted = counter.instrument(code, JSON.parse(map), folder);
    return { counter, counted, exports: evaluate(counted.code, counter.count), plain: evaluate(code) };
  };
}

const gapsOf = ({ coverage }) =>
  coverage.flatMap(({ file, neverRan }) =>
    neverRan.map(({ from, to, name, lines }) => `${file}:${from}-${to} ${name} ${lines}`),
  );

test('names functions, blocks, ends of blocks and parts of lines, but no type or comment', () => {
  const { counter, exports } = bundled({
    'main.ts': `import { used } from './helpers';
interface Options { size: number }
export class Store {
  put(value: number) {
    if (value < 0) return 'negative';
    try {
      used(value);
    } catch (error) {
      // a comment
      return 'failed';
    }
    if (value > 0) return late();
    value++;
    return value;
    function late() {
      return 'late';
    }
  }
  #clear() {
    throw new Error('never');
  }
}`,
    'helpers.ts': 'export const used = (n: number) => n;\nexport function unused() {\n  return 1;\n}\n',
  })();
  expect(new exports.Store().put(1)).toBe('late');
  expect(gapsOf(counter)).toEqual([
    'helpers.ts:2-4 unused 3',
    'main.ts:5-5 if 0',
    'main.ts:8-11 catch 3',
    'main.ts:13-14 rest of put 2',
    'main.ts:19-21 #clear 3',
  ]);
  expect(counter.coverage.map(({ lines }) => lines)).toEqual([4, 20]);
});

test('a function still works when it is evaluated from its text, and an assertion keeps its code', () => {
  const { exports, plain } = bundled({
    'main.ts': `import assert from 'node:assert';
export const double = (n) => 2 * n;
export const check = (all) => assert.ok(all.every((one) => one > 0));`,
  })();
  expect(new Function(`return ${exports.double}`)()(4)).toBe(8);
  expect(String(exports.check)).toContain(/\.ok\(.*\)\)/.exec(String(plain.check))[0]);
});

test('each call of a joined line keeps the line of its source', () => {
  const { counted } = bundled({
    'main.ts': 'export const f = (all) => all\n  .map((x) => x.first())\n  .map((x) => x.second());',
  })();
  const lines = counted.code.split('\n');
  const at = lines.findIndex((line) => line.includes('.first'));
  const lineOf = (word) => new SourceMap(counted.map).findEntry(at, lines[at].indexOf(word)).originalLine + 1;
  expect([lineOf('first'), lineOf('second')]).toEqual([2, 3]);
});

test('a file that is loaded on demand has not run until then, and an inlined enum has', () => {
  const { counter, exports } = bundled({
    'main.ts':
      "enum Kind {\n  first,\n}\nexport const load = () => [Kind.first, require('./late.ts'), require('./old.cjs')];",
    'late.ts': 'export const a = Math.abs(1);\nexport const b = Math.abs(2);',
    'old.cjs': "'use strict';\nexports.c = 3;",
  })();
  expect(gapsOf(counter)).toEqual([
    'late.ts:1-2 the whole file 2',
    'main.ts:4-4 load 0',
    'old.cjs:2-2 the whole file 1',
  ]);
  exports.load();
  expect(gapsOf(counter)).toEqual([]);
});

test('a source whose name has a bare percent sign is no error', () => {
  const counter = new LineCounter('.', () => esbuild);
  expect(counter.instrument('f();', { sources: ['meta:100%/a.ts'], mappings: '' }, '.').code).toBe('f();');
});

test('a package is not counted', () => {
  const files = {
    'main.ts': "export { f } from 'p';\nexport const g = 1;",
    'node_modules/p/index.js': 'exports.f = () => 1;',
  };
  const { counter, counted } = bundled(files)();
  expect(counted.code).not.toContain(COUNTER);
  expect(gapsOf(counter)).toEqual([]);
});

/** Programs in which each `MARK` statement has a line of its own. */
const { block: programs } = fc.letrec((tie) => {
  const condition = fc.nat(3).map((bit) => `input & ${1 << bit}`);
  const shaped = (shape) => fc.tuple(condition, tie('block'), tie('block')).map((parts) => shape(...parts));
  return {
    block: fc.array(tie('statement'), { minLength: 1, maxLength: 3 }).map((all) => all.join('\n')),
    statement: fc.oneof(
      { maxDepth: 3 },
      fc.constant('MARK'),
      condition.map((is) => `if (${is}) return;`),
      condition.map((is) => `if (${is}) throw 1;`),
      condition.map((is) => `if (${is})\nMARK\nelse if (input > 9)\nMARK\nelse\nMARK`),
      shaped((is, a, b) => `if (${is}) {\n${a}\n} else {\n${b}\n}`),
      shaped((_, a, b) => `try {\n${a}\n} catch {\n${b}\n}`),
      shaped((_, a, b) => `try {\n${a}\n} finally {\n${b}\n}`),
      shaped((is, a) => `for (let i = 0; i < (${is}); i++) {\n${a}\n}`),
      shaped((is, a, b) => `switch (${is}) {\ncase 0:\n${a}\nbreak;\ndefault: {\n${b}\n}\n}`),
      shaped((is, a) => `[1].slice(${is}).forEach(() => {\n${a}\n});`),
      shaped((_, a) => `do {\n${a}\n} while (input < 0);`),
    ),
  };
});

test('in any program, a line is listed if and only if it has not run, however the runs are divided @slow', async () => {
  const inputs = fc.array(fc.nat(15), { minLength: 1, maxLength: 2 });
  await fc.assert(
    fc.property(programs, inputs, inputs, (body, first, second) => {
      const lines = `export function main(input, seen) {\n${body}\n}`.split('\n');
      const load = bundled({
        'main.ts': lines.map((line, i) => line.replace('MARK', `seen.push(${i + 1});`)).join('\n'),
      });
      const seenBy = ({ main }, all) => {
        const seen = [];
        for (const input of all) Promise.try(main, input, seen).catch(() => {});
        return seen;
      };
      const [whole, a, b] = Array.from({ length: 3 }, load);
      const seen = seenBy(whole.exports, [...first, ...second]);
      expect(seen).toEqual(seenBy(whole.plain, [...first, ...second]));
      const [{ neverRan }] = whole.counter.coverage;
      const isListed = (line) => neverRan.some(({ from, to, lines: count }) => count > 0 && from <= line && line <= to);
      const marks = lines.flatMap((line, i) => (line === 'MARK' ? i + 1 : []));
      expect(marks.filter(isListed)).toEqual(marks.filter((line) => !seen.includes(line)));
      seenBy(a.exports, first);
      seenBy(b.exports, second);
      expect(mergeLineCoverage([...a.counter.coverage, ...b.counter.coverage])).toEqual(whole.counter.coverage);
    }),
    { numRuns: 100 },
  );
});
