/** File discovery in a project: globs and .gitignore. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { findFiles } from '../../cli/project/find-files.ts';
import { projectAt } from '../../cli/project/project.ts';
import { temporaryFolder } from '../support/folders.ts';

const scratch = temporaryFolder('files');

function treeOf(files: Readonly<Record<string, string>>): string {
  const root = mkdtempSync(join(scratch, 'tree-'));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  return root;
}

const found = (root: string, ...globs: string[]): string[] =>
  findFiles(root, globs).files.map((path) => relative(root, path));

test.each([
  [['*.ts'], ['a.ts']],
  [['**/*.ts'], ['a.ts', 'b/a.ts', 'b/c/d.ts']],
  [['./b/**'], ['b/a.ts', 'b/c/d.ts', 'b/c/e.js']],
  [['b/*/?.{ts,js}'], ['b/c/d.ts', 'b/c/e.js']],
  [['**/[a-c].ts', '!b/**'], ['a.ts']],
  [['**/[!a].ts'], ['b/c/d.ts']],
  [['***/d.ts'], ['b/c/d.ts']],
  [['b.c'], []],
])('%j matches %j', (globs, files) => {
  const root = treeOf({ 'a.ts': '', 'b/a.ts': '', 'b/c/d.ts': '', 'b/c/e.js': '', bxc: '' });
  expect(found(root, ...globs)).toEqual(files);
});

test('parentheses in a pattern are literal', () => {
  const root = treeOf({ 'app (old)/a.ts': '', 'app old/a.ts': '' });
  expect(found(root, 'app (old)/*.ts')).toEqual(['app (old)/a.ts']);
});

test('a nested .gitignore can include a folder that an outer one excludes', () => {
  const root = treeOf({
    '.gitignore': 'c/\n*.js\n',
    'b/.gitignore': '!c/\n',
    'b/c/a.ts': '',
    'b/c/a.js': '',
    'c/a.ts': '',
  });
  expect(found(root, '**/a.*')).toEqual(['b/c/a.ts']);
});

test('a scan stops at the folder limit and reports that', () => {
  const root = treeOf({ 'a.ts': '', 'b/a.ts': '', 'b/c/a.ts': '' });
  expect(findFiles(root, ['**/*.ts'], 2)).toMatchObject({
    isCutShort: true,
    files: [join(root, 'a.ts'), join(root, 'b/a.ts')],
  });
  expect(findFiles(root, ['**/*.ts'], 3)).toMatchObject({ isCutShort: false });
});

test('this checkout is no project, so that its commands list the bundled scenarios and load no fixture', () => {
  expect(projectAt(process.cwd())?.files).toBeUndefined();
});

const PATHS = ['a', 'a.ts', 'b/a', 'b/a.ts', 'b/c/a', 'b/c/b.ts', 'c/a.ts', 'c/b/a', 'a b', 'b/{a}'];
const line = fc
  .array(fc.constantFrom('a', 'b', 'c', '*', '**', '/', '/', '.ts', '?', '[ab]', '[!a]', '!', ' ', '{a}', '#', '\\'), {
    minLength: 1,
    maxLength: 5,
  })
  .map((parts) => parts.join(''))
  // The git manual says that these count as single stars, but git treats `a**\/**` differently.
  .filter((text) => !/[^/*]\*\*/.test(text.replace(/^!/, '')));
const ignores = fc.array(line, { maxLength: 4 }).map((lines) => `${lines.join('\n')}\n`);

test('.gitignore files exclude the same files as in git @slow', async () => {
  await fc.assert(
    fc.property(ignores, ignores, (top, inner) => {
      const root = treeOf({
        ...Object.fromEntries(PATHS.map((path) => [path, ''])),
        '.gitignore': top,
        'b/.gitignore': inner,
      });
      const git = (...args: string[]): string => spawnSync('git', args, { cwd: root, encoding: 'utf8' }).stdout;
      git('init', '--quiet');
      const kept = git('-c', 'core.excludesFile=', 'ls-files', '-z', '--others', '--exclude-standard').split('\0');
      const theirs = kept.filter((path) => PATHS.includes(path)).toSorted();
      expect(
        found(root, '**/*')
          .filter((path) => PATHS.includes(path))
          .toSorted(),
      ).toEqual(theirs);
      rmSync(root, { recursive: true });
    }),
    { numRuns: 60 },
  );
});
