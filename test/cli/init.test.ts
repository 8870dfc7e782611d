/** `orrery init`: the generated files run unchanged, and existing files are kept. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { PassThrough } from 'node:stream';
import { describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { TEMPLATES } from '../../cli/args/init-options.ts';
import { askTemplate } from '../../cli/project/ask-template.ts';
import { TUTORIALS } from '../../cli/project/tutorials.ts';
import { scenarioPlan } from '../../cli/project/init-plan.ts';
import { ORRERY } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';
import { oneIn } from '../support/one-in.ts';

const scratch = temporaryFolder('init');

/** Creates a folder with these packages linked from this checkout. */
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

const nextIn = (out: string): string[] =>
  (out.split('Next:\n')[1]?.split('\n\n')[0] ?? '')
    .trimEnd()
    .split('\n')
    .map((line) => line.trim());

/** Runs a project. Returns the exit code and the status of each scenario. */
function statusesIn(folder: string, ...args: string[]): object {
  const { code, out } = node(folder, ORRERY, 'run', '--json', ...args);
  const { runs } = JSON.parse(out) as { runs: { result: { scenario: string; status: string } }[] };
  return { code, statuses: Object.fromEntries(runs.map(({ result }) => [result.scenario, result.status])) };
}

/** Lowers the number of runs in the generated test. */
function shortenTest(folder: string): void {
  const file = join(
    folder,
    readdirSync(folder).find((name) => name.includes('.test.')),
  );
  writeFileSync(file, readFileSync(file, 'utf8').replace(': 1000', ': 25'));
}

describe('by default', () => {
  const folder = folderWith(['orrery']);
  const { out } = node(folder, ORRERY, 'init');

  test('it writes a YAML design and no code', () => {
    expect(readdirSync(folder).filter((name) => /^first|^tsconfig/.test(name))).toEqual(['first-design.orrery.yaml']);
    expect(nextIn(out).slice(1)).toEqual(['npx orrery run', 'npx orrery open first-design.orrery.yaml --browser']);
  });

  test('without a terminal, it lists the templates', () => {
    expect(out.match(/(?<=orrery init --template )\S+/g)).toEqual(TEMPLATES);
  });

  test('the design passes, and fails after the change that its comment suggests @slow', () => {
    expect(statusesIn(folder)).toEqual({ code: 0, statuses: { 'first-design': 'held' } });
    expect(statusesIn(folder, '-p', 'web.instances=1')).toEqual({ code: 1, statuses: { 'first-design': 'violated' } });
  });

  test('the workflow runs only the design', () => {
    expect(readFileSync(join(folder, '.github/workflows/orrery.yml'), 'utf8').match(/(?<=run: ").*(?=")/g)).toEqual([
      'npm ci',
      'npx orrery run --strict --reporter list --reporter html',
    ]);
  });
});

describe('with --typescript in an empty folder', () => {
  const folder = folderWith(['orrery', 'fast-check', '@types']);
  const { out } = node(folder, ORRERY, 'init', '--typescript');

  test('it writes a failing and a passing scenario @slow', () => {
    expect(statusesIn(folder)).toEqual({ code: 0, statuses: { 'unsafe-shop': 'violated', 'durable-shop': 'held' } });
  });

  test('it writes a test that passes @slow', () => {
    const { scripts } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as { scripts: { test: string } };
    expect(scripts.test).toBe('node --test');
    shortenTest(folder);
    expect(node(folder, '--test')).toMatchObject({ code: 0, out: expect.stringMatching(/pass 2\n/) });
  });

  test('it suggests the next three commands', () => {
    expect(nextIn(out).slice(1)).toEqual(['npx orrery run', 'npm test']);
  });
});

test.each([
  ['JavaScript', { jest: '30' }, 'first-design.test.js'],
  ['TypeScript', { jest: '30', typescript: '5' }, 'first-design.test.ts'],
])(
  'in a Jest project in %s, the test passes, also in a folder with special characters @slow',
  (_, devDependencies, file) => {
    const files = { 'package.json': JSON.stringify({ devDependencies }) };
    const folder = folderWith(['orrery', 'fast-check', 'jest', '@jest'], files);
    const { code, out } = node(folder, ORRERY, 'init', "it's mine", '--typescript');
    expect({ code, next: nextIn(out) }).toEqual({
      code: 0,
      next: [String.raw`cd 'it'\''s mine'`, 'npx orrery run', `npx jest ${file}`],
    });
    const inner = join(folder, "it's mine");
    shortenTest(inner);
    expect(node(inner, resolve('node_modules/jest/bin/jest.js'), file).err).toContain('2 passed');
  },
);

describe('with --template', () => {
  const JEST = resolve('node_modules/jest/bin/jest.js');
  const project = (devDependencies) => ({ 'package.json': JSON.stringify({ devDependencies }) });
  const suggestedIn = (out) => nextIn(out).find((line) => line.startsWith('npx orrery '));

  oneIn(2, [
    ['class', 'linearizable register'],
    ['client-server', 'no acknowledged write is lost'],
    ['protocol', 'at most one leader'],
    ['design', 'recovery'],
  ])('%s suggests the command of its tutorial, which violates "%s" @slow', (template, check) => {
    const folder = folderWith(['orrery']);
    const { out } = node(folder, ORRERY, 'init', '--template', template);
    const page = readFileSync(join(folder, /\S+\.md$/m.exec(out)[0]), 'utf8');
    expect(page).toContain(`npx orrery init --template ${template}`);
    expect(page).toContain(`$ ${suggestedIn(out)}\n`);
    expect(node(folder, ORRERY, ...suggestedIn(out).split(' ').slice(2))).toMatchObject({
      code: 1,
      out: expect.stringContaining(`“${check}”`),
    });
  });

  // The manual's suite runs this command on the example.
  test('compose copies the example into a package of its own, and suggests the command of its tutorial @slow', () => {
    const folder = folderWith(['orrery'], { 'package.json': '{}' });
    const { out } = node(folder, ORRERY, 'init', 'polls', '--template', 'compose');
    const read = (name) => readFileSync(join(folder, 'polls', name), 'utf8');
    for (const name of readdirSync('examples/polls').filter((one) => /^(?!package|node_modules|orrery-)/.test(one)))
      expect(read(name)).toBe(readFileSync(join('examples/polls', name), 'utf8'));
    expect(JSON.parse(read('package.json')).type).toBe('module');
    expect(nextIn(out)[0]).toMatch(/^cd polls && .* && npm install express pg$/);
    expect(readFileSync(TUTORIALS.compose.page, 'utf8')).toContain(`$ ${suggestedIn(out)}\n`);
  });

  oneIn(2, [
    ['node --test', {}, ['--test']],
    ['Jest in JavaScript', { jest: '30' }, [JEST]],
    ['Jest in TypeScript', { jest: '30', typescript: '5' }, [JEST, '--config', 'inner/jest.config.json']],
  ])('a test in a subfolder finds the failure under %s, from the root of the package @slow', (_, packages, runner) => {
    const folder = folderWith(['orrery', 'jest', '@jest'], project(packages));
    node(folder, ORRERY, 'init', 'inner', '--template', 'protocol');
    const { code, out, err } = node(folder, ...runner, ...(runner[0] === JEST ? [] : ['inner/election.test.mjs']));
    expect([code, out + err]).toEqual([1, expect.stringContaining('“at most one leader” is violated')]);
  });

  test('it adds the workflow to files that were written by hand @slow', () => {
    const folder = folderWith(['orrery'], { 'shop.orrery.yaml': 'mine' });
    expect(node(folder, ORRERY, 'init', '--template', 'design').out).toContain('created  .github');
    expect(readFileSync(join(folder, 'shop.orrery.yaml'), 'utf8')).toBe('mine');
  });

  test.each([
    ['class', 'cache.ts', []],
    ['protocol', '--async', ['--async']],
    ['protocol', '--typescript', ['--ts']],
    ['design', '--test', ['--test', 'jest']],
    ['compose', '--template', ['--from', 'compose.yaml']],
  ])('%s is rejected because of %s, and nothing is written @slow', (template, reason, flags) => {
    const folder = folderWith([], { 'cache.ts': 'mine' });
    const { code, err } = node(folder, ORRERY, 'init', '--template', template, ...flags);
    expect([code, err]).toEqual([2, expect.stringContaining(reason)]);
    expect(readdirSync(folder)).toEqual(['cache.ts', 'node_modules']);
  });
});

describe('the question', () => {
  const replying = (text) => askTemplate(new PassThrough().end(text), new PassThrough());

  test.each([
    ['2\n', 'client-server'],
    [' design \n', 'design'],
    ['6\nyes\n1\n', 'class'],
    ['\n', undefined],
  ])('the reply %j selects %s', async (text, template) => {
    expect(await replying(text)).toBe(template);
  });

  test('the end of the input cancels it', () => expect(replying('')).rejects.toMatchObject({ code: 130 }));
});

test.each([
  ['ts-jest', { preset: 'ts-jest' }, 'ts', undefined],
  ['ts-jest', undefined, 'ts', 'ts-jest'],
  ['@babel/preset-typescript', undefined, 'ts', undefined],
  ['@swc/jest', { transform: { '.ts$': '@swc/jest' } }, 'ts', undefined],
  ['orrery', { preset: 'orrery' }, 'ts', undefined],
  ['typescript', { verbose: true }, 'js', undefined],
])('with %s and the Jest configuration %j, the test is a .%s file', (name, jest, extension, preset) => {
  const files = { 'package.json': JSON.stringify({ jest, devDependencies: { jest: '30', [name]: '*' } }) };
  const { code } = scenarioPlan(folderWith([], files));
  expect([code.test, code.jest.preset]).toEqual([`first-design.test.${extension}`, preset]);
});

test('existing files are kept and listed @slow', () => {
  const folder = folderWith(['orrery']);
  node(folder, ORRERY, 'init', '--ts');
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8', withFileTypes: true }).filter(
    (entry) => entry.isFile() && !entry.parentPath.includes('node_modules'),
  );
  const paths = names.map((entry) => join(entry.parentPath, entry.name));
  for (const path of paths) writeFileSync(path, path.endsWith('package.json') ? '{ "type": "module" }' : 'mine');
  const { code, out } = node(folder, ORRERY, 'init', '--ts');
  expect(code).toBe(0);
  expect(out).not.toContain('created');
  for (const path of paths) {
    expect(out).toContain(`skipped  ${path.slice(folder.length + 1)}`);
    expect(readFileSync(path, 'utf8')).toMatch(/^(mine|\{ "type": "module" \})$/);
  }
  expect(paths.length).toBeGreaterThan(5);
});

test.each([
  ['github', '.github/workflows/orrery.yml'],
  ['gitlab', '.gitlab-ci.yml'],
])('the %s workflow installs dependencies and runs the scenarios and their test @slow', (ci, path) => {
  const folder = folderWith(['orrery']);
  node(folder, ORRERY, 'init', '--ci', ci, '--test', 'node');
  const recipe = parse(readFileSync(join(folder, path), 'utf8')) as {
    jobs?: { scenarios: { steps: { run?: string }[] } };
    scenarios?: { script: string[] };
  };
  const commands = recipe.scenarios?.script ?? recipe.jobs?.scenarios.steps.flatMap(({ run }) => run ?? []);
  expect(commands).toEqual(['npm ci', 'npx orrery run --strict --reporter list --reporter html', 'npm test']);
});

test('an unwritable folder is rejected @slow', () => {
  const folder = folderWith([], { taken: '' });
  expect(node(folder, ORRERY, 'init', 'taken')).toMatchObject({
    code: 2,
    out: '',
    err: expect.stringContaining('folder: got "taken"'),
  });
});
