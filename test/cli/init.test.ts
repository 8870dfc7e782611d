/** `orrery init`: what it writes runs as it is, and what was there stays as it was. */
import { spawnSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';

const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'orrery-init-')));
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

/** A new folder in which these packages are installed, as those of this checkout. */
function folderWith(packages: readonly string[], files: Readonly<Record<string, string>> = {}): string {
  const folder = mkdtempSync(join(scratch, 'p-'));
  mkdirSync(join(folder, 'node_modules'));
  for (const name of packages)
    symlinkSync(resolve(name === 'orrery' ? '.' : `node_modules/${name}`), join(folder, 'node_modules', name));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

function node(folder: string, ...args: string[]): { code: number | null; out: string; err: string } {
  const { GITHUB_ACTIONS: _, NODE_OPTIONS: __, ...env } = process.env;
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: folder, encoding: 'utf8', env });
  return { code: status, out: stdout, err: stderr };
}

const ORRERY = resolve('dist/cli/orrery.js');
const nextIn = (out: string): string[] =>
  (out.split('Next:\n')[1] ?? '')
    .trimEnd()
    .split('\n')
    .map((line) => line.trim());

describe('in an empty folder', () => {
  const folder = folderWith(['orrery', 'fast-check', '@types']);
  const { out } = node(folder, ORRERY, 'init');

  test('it writes a design that shows what is broken and what is not', () => {
    const ran = node(folder, ORRERY, 'run');
    expect(ran).toMatchObject({ code: 0, err: expect.stringContaining(`project ${folder}: 2 scenarios`) });
    expect(ran.out).toContain('✓ hasty-shop  EXPECTED FAILURE  violated: confirmed orders are kept');
    expect(ran.out).toContain('✓ careful-shop  PASSED');
  });

  test('it writes a test that passes', () => {
    const { scripts } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as { scripts: { test: string } };
    expect(scripts.test).toBe('node --test');
    expect(node(folder, '--test')).toMatchObject({ code: 0, out: expect.stringMatching(/pass 2\n/) });
  });

  test('it says three commands that come next', () => {
    expect(nextIn(out).slice(1)).toEqual(['npx orrery run', 'npm test']);
  });
});

test('in a project with Jest, its test passes in Jest, also from a folder with an odd name', () => {
  const files = { 'package.json': '{ "devDependencies": { "jest": "30" } }' };
  const folder = folderWith(['orrery', 'fast-check', 'jest', 'jest-environment-node', '@jest'], files);
  const { code, out } = node(folder, ORRERY, 'init', "it's mine");
  expect({ code, next: nextIn(out) }).toEqual({
    code: 0,
    next: [String.raw`cd 'it'\''s mine'`, 'npx orrery run', 'npx jest first-design.test.js'],
  });
  expect(node(folder, resolve('node_modules/jest/bin/jest.js')).err).toContain('2 passed');
});

test('no file that is there is changed, and each is named', () => {
  const folder = folderWith(['orrery']);
  node(folder, ORRERY, 'init');
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8', withFileTypes: true }).filter(
    (entry) => entry.isFile() && !entry.parentPath.includes('node_modules'),
  );
  const paths = names.map((entry) => join(entry.parentPath, entry.name));
  for (const path of paths) writeFileSync(path, path.endsWith('package.json') ? '{ "type": "module" }' : 'mine');
  const { code, out } = node(folder, ORRERY, 'init');
  expect(code).toBe(0);
  expect(out).not.toContain('wrote');
  for (const path of paths) {
    expect(out).toContain(`left alone  ${path.slice(folder.length + 1)}`);
    expect(readFileSync(path, 'utf8')).toMatch(/^(mine|\{ "type": "module" \})$/);
  }
  expect(paths.length).toBeGreaterThan(5);
});

test.each([
  ['github', '.github/workflows/orrery.yml'],
  ['gitlab', '.gitlab-ci.yml'],
])('the recipe for %s installs, runs the scenarios and their test', (ci, path) => {
  const folder = folderWith(['orrery']);
  node(folder, ORRERY, 'init', '--ci', ci);
  const recipe = parse(readFileSync(join(folder, path), 'utf8')) as {
    jobs?: { scenarios: { steps: { run?: string }[] } };
    scenarios?: { script: string[] };
  };
  const commands = recipe.scenarios?.script ?? recipe.jobs?.scenarios.steps.flatMap(({ run }) => run ?? []);
  expect(commands).toEqual(['npm ci', 'npx orrery run --reporter list --reporter html', 'npm test']);
});

test('a place that cannot be written is refused', () => {
  const folder = folderWith([], { taken: '' });
  expect(node(folder, ORRERY, 'init', 'taken')).toMatchObject({
    code: 2,
    out: '',
    err: expect.stringContaining('folder: got "taken"'),
  });
});
