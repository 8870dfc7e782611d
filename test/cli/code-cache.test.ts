import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { runInThisContext, Script } from 'node:vm';
import { parse } from '@babel/parser';
import { describe, expect, test } from '@jest/globals';
import { transformSync } from 'esbuild';
import * as fc from 'fast-check';
import { scriptOf } from '../../cli/boot/module-script.ts';
import { ORRERY } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';

const root = temporaryFolder('test');

function node(args, cache) {
  const env = { ...process.env, NODE_V8_COVERAGE: '', XDG_CACHE_HOME: join(root, cache) };
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: root, env, encoding: 'utf8' });
  return { status, stdout, stderr };
}

const entriesOf = (cache) =>
  readdirSync(join(root, cache, 'orrery/code')).map((name) => join(root, cache, 'orrery/code', name));
const inodesOf = (cache) => entriesOf(cache).map((path) => statSync(path).ino);

describe('a module as a script', () => {
  const STATEMENTS = [
    `import { sep, join as as } from 'node:path'; export const a = as('x', sep);`,
    `import * as os from 'node:os'; export const exported = os.EOL;`,
    `import path, { delimiter as $ } from 'node:path'; export const c = path.sep + $;`,
    `import 'node:fs';`,
    `export const d = 'import("x"); import.meta; export { y }';`,
    `export const e = { import: () => 1 }.import() + /import(x)/.source;`,
    'export const f = `${typeof import.meta.url} import.meta`;',
    `export default (function () { return this; })() ?? 'strict';`,
    `export const later = import('node:path').then(({ sep }) => sep);`,
    `export { EOL as end } from 'node:os';`,
  ];

  test('has the exports that Node gives it, and keeps its lines', async () => {
    const require = createRequire(import.meta.url);
    const modules = fc.tuple(fc.shuffledSubarray(STATEMENTS), fc.boolean(), fc.integer({ min: 1, max: 80 }));
    const property = fc.asyncProperty(modules, async ([statements, minifyWhitespace, lineLimit]) => {
      const { code } = transformSync(statements.join('\n'), { format: 'esm', minifyWhitespace, lineLimit });
      const expected = await import(`data:text/javascript,${encodeURIComponent(code)}`);
      const script = scriptOf(code);
      const actual = runInThisContext(script)(require, (name) => import(name), { url: '' });
      expect({ ...actual, later: await actual.later }).toEqual({ ...expected, later: await expected.later });
      expect(script.split('\n')).toHaveLength(code.split('\n').length + 1);
    });
    await fc.assert(property, { numRuns: 50 });
  });

  /** Returns the names that functions assign to. esbuild does not let a local name hide a top-level one. */
  function assignedIn(tree, names = new Set(), isInFunction = false, isTarget = false) {
    if (isTarget && tree.type === 'Identifier') return isInFunction ? names.add(tree.name) : names;
    const target = { AssignmentExpression: 'left', UpdateExpression: 'argument' }[tree.type];
    const isInside = isInFunction || tree.params !== undefined;
    for (const key in tree) {
      const isPattern = isTarget && ['elements', 'properties', 'value'].includes(key);
      if (key !== 'loc' && typeof tree[key] === 'object' && tree[key] !== null)
        assignedIn(tree[key], names, isInside, key === target || isPattern || (isTarget && Array.isArray(tree)));
    }
    return names;
  }

  function reassignedExports(source) {
    const { program } = parse(source, { sourceType: 'module' });
    const assigned = assignedIn(program);
    const lists = program.body.filter(({ type }) => type === 'ExportNamedDeclaration');
    return lists.flatMap((list) => list.specifiers.map(({ local }) => local.name)).filter((name) => assigned.has(name));
  }

  test('is possible for every module that the command line can load @slow', () => {
    expect(reassignedExports('let a, b, c; c = () => [a] = b++; export { a, b, c };')).toEqual(['a', 'b']);
    for (const folder of ['chunks', 'sim', 'models', 'design', 'scenarios'])
      for (const file of readdirSync(`dist/${folder}`, { recursive: true }).filter((name) => name.endsWith('.js'))) {
        const source = readFileSync(`dist/${folder}/${file}`, 'utf8');
        expect(() => new Script(scriptOf(source), { filename: file })).not.toThrow();
        expect([file, ...reassignedExports(source)]).toEqual([file]);
      }
  });
});

describe('the code cache @slow', () => {
  const command = [ORRERY, 'run', resolve('bench/commands/start-up.yaml')];

  test('does not change the output if it is empty, filled, damaged or impossible to write', () => {
    const cold = node(command, 'cache');
    expect(cold.status).toBe(0);
    const filled = inodesOf('cache');
    expect(filled.length).toBeGreaterThan(2);
    expect(node(command, 'cache')).toEqual(cold);
    // V8 has accepted all bytecode, or else an entry would have been replaced.
    expect(inodesOf('cache')).toEqual(filled);

    for (const [i, path] of entriesOf('cache').entries()) {
      const bytes = readFileSync(path);
      writeFileSync(path, i % 2 === 0 ? bytes.subarray(0, -100) : bytes.fill(7, bytes.length - 100, bytes.length - 50));
    }
    expect(node(command, 'cache')).toEqual(cold);
    expect(inodesOf('cache').filter((inode, i) => inode === filled[i])).toEqual([]);

    writeFileSync(join(root, 'a-file'), '');
    expect(node(command, 'a-file')).toEqual(cold);
  });

  test('is not used for a module that has changed, even with the same size and modification time', () => {
    const build = join(root, 'build');
    mkdirSync(build);
    const save = `globalThis[Symbol.for('orrery.loader')].save('end');`;
    writeFileSync(join(build, 'main.js'), `import { word } from './word.js'; console.log(word()); ${save}`);
    for (const word of ['old', 'new']) {
      writeFileSync(join(build, 'word.js'), `const word = () => '${word}'; export { word };`);
      utimesSync(join(build, 'word.js'), 1, 1);
      expect(node([resolve('dist/cli/boot/thread.cjs'), build, 'run', 'main.js'], 'stale').stdout).toBe(`${word}\n`);
      expect(entriesOf('stale')).toHaveLength(1);
    }
  });
});
