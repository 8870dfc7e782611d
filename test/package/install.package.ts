/**
 * Installs the package from a git URL and from a folder, and tests its command, reports, entry points and types.
 * runners.package.ts installs the tarball.
 */
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { PAGES } from '../support/manual-pages.ts';
import { temporaryFolder } from '../support/folders.ts';
import { command, pack } from './commands.ts';
import { beforeFirst } from '../support/before-first.ts';

const ROOT = resolve('.');
const scratch = temporaryFolder('package');

const SCENARIO = `
import { always, defineScenario, holds, s } from 'orrery';
import { client, closedLoop, kvOperations } from 'orrery/models';
import { kvStore } from 'orrery/models/storage';
export default defineScenario({
  name: 'mine',
  question: 'Does an installed package run a scenario of its user?',
  duration: s(2),
  build({ world }) {
    const store = world.node('store', { actor: kvStore() });
    world.node('ann', {
      actor: client({ target: store, workload: closedLoop({ users: 1 }), ...kvOperations({ keys: 2, readShare: 0.5 }) }),
    });
    return { store };
  },
  checks: ({ store }) => [always('the store is up', (view) => view.state(store) !== undefined)],
  expect: holds(),
});
`;

const PROGRAM = `
import { run, type RunResult } from 'orrery';
import { linearizable } from 'orrery/check';
import { raft } from 'orrery/models';
import { raft as sameRaft, type RaftOptions } from 'orrery/models/raft';
import { bundledScenarios } from 'orrery/scenarios';
import { entryText } from 'orrery/reports';
import { seeds } from 'orrery/testing';
import mine from './mine.ts';
const result: RunResult = run(mine, { seed: 'a' });
const options: Partial<RaftOptions> = {};
export default [result.status, typeof linearizable, typeof options, raft === sameRaft, bundledScenarios.length > 100, typeof entryText, typeof seeds].join(' ');
`;

function project(name: string, ...dependencies: string[]): string {
  const folder = join(scratch, name);
  mkdirSync(folder);
  writeFileSync(join(folder, 'package.json'), '{ "name": "user", "private": true, "type": "module" }\n');
  command(folder, 'npm', 'install', '--no-audit', '--no-fund', ...dependencies);
  writeFileSync(join(folder, 'mine.ts'), SCENARIO);
  writeFileSync(join(folder, 'program.ts'), PROGRAM);
  return folder;
}

/** Type-checks the user's files with this checkout's compiler. */
function compile(folder: string, module: string, moduleResolution: string): string {
  const compilerOptions = {
    module,
    moduleResolution,
    target: 'es2023',
    lib: ['es2023'],
    types: [],
    strict: true,
    exactOptionalPropertyTypes: true,
    noEmit: true,
    allowImportingTsExtensions: true,
    skipLibCheck: false,
  };
  // The types of fast-check need this global.
  writeFileSync(join(folder, 'signal.d.ts'), 'interface AbortSignal {}');
  writeFileSync(
    join(folder, 'tsconfig.json'),
    JSON.stringify({ compilerOptions, files: ['program.ts', 'signal.d.ts'] }),
  );
  return command(folder, process.execPath, join(ROOT, 'node_modules/typescript/bin/tsc'));
}

let tarball = '';
beforeAll(() => {
  tarball = pack(scratch);
});

test('the package contains the build and its sources in at most 11.5 MB, and the manual in at most 1 MB', () => {
  const listed = command(scratch, 'tar', '-tzf', tarball).trim().split('\n');
  const folders = new Set(listed.map((path) => path.split('/')[1]));
  expect([...folders].sort()).toEqual(
    [
      'CHANGELOG.md',
      'CONTRIBUTING.md',
      'LICENSE',
      'README.md',
      'design',
      'dist',
      'docs',
      'examples',
      'models',
      'package.json',
      'scenarios',
      'sim',
      'testing',
    ].sort(),
  );
  const manual = join(scratch, 'manual.tgz');
  command(process.cwd(), 'tar', '-czf', manual, 'docs');
  expect(readFileSync(manual).length).toBeLessThan(1_000_000);
  expect(readFileSync(tarball).length - readFileSync(manual).length).toBeLessThan(11_500_000);
});

test('the package contains every example that the manual names, with all its files and no others', () => {
  const packed = command(scratch, 'tar', '-tzf', tarball).match(/(?<=^package\/)examples\/.*/gm);
  const named = PAGES.filter((page) => !['CHANGELOG.md', 'docs/older-releases.md'].includes(page)).flatMap(
    (page) => readFileSync(page, 'utf8').match(/\bexamples\/[\w./-]*\w/g) ?? [],
  );
  expect(named).toContain('examples/orders');
  expect(named.filter((path) => !packed.some((file) => `${file}/`.startsWith(`${path}/`)))).toEqual([]);
  expect(packed.sort()).toEqual(command(ROOT, 'git', 'ls-files', 'examples').trim().split('\n').sort());
});

/** Creates a repository with this checkout's files, including uncommitted ones. */
function repository(): string {
  const folder = join(scratch, 'repository');
  const files = command(ROOT, 'git', 'ls-files', '--cached', '--others', '--exclude-standard').trim().split('\n');
  for (const file of files.filter((path) => existsSync(join(ROOT, path)))) cpSync(join(ROOT, file), join(folder, file));
  command(folder, 'git', 'init', '--quiet');
  command(folder, 'git', 'add', '--all');
  command(folder, 'git', '-c', 'user.name=t', '-c', 'user.email=t@localhost', 'commit', '--quiet', '--message', 'all');
  return folder;
}

const ways: readonly (readonly [string, () => string])[] = [
  ['a git URL @long', () => `git+${pathToFileURL(repository()).href}`],
  ['a folder', () => ROOT],
];

describe.each(ways)('installed from %s', (way, source) => {
  // If the installation fails, the tests must not write into the working directory.
  let folder = join(scratch, 'not-installed');
  beforeFirst(() => {
    folder = project(way.replace(/\W+/g, '-'), source(), 'fast-check@5');
  });

  test('orrery/assert can be imported and required, and does nothing', () => {
    const code = `require('orrery/assert').always(false, 'a'); import('orrery/assert').then((all) => console.log(all.unreachable('b')))`;
    expect(command(folder, process.execPath, '--no-experimental-require-module', '-e', code)).toContain('undefined');
  });

  test('its command runs a bundled scenario', () => {
    expect(command(folder, 'npx', 'orrery', 'run', 'split-brain')).toContain('✓ split-brain  EXPECTED FAILURE');
  });

  test('it runs a custom scenario and writes a report that includes the simulator', () => {
    const said = command(folder, 'npx', 'orrery', 'run', 'mine.ts', '--reporter', 'list', '--reporter', 'html');
    expect(said).toContain('✓ mine  PASSED');
    expect(readdirSync(join(folder, 'orrery-report'))).toContain('mine-mine.html');
    expect(readFileSync(join(folder, 'orrery-report/mine-mine.html'), 'utf8')).toContain('id="engine"');
  });

  test('the report of a design includes the simulator', () => {
    const design = 'node_modules/orrery/examples/designs/retries.yaml';
    command(folder, 'npx', 'orrery', 'run', design, '--reporter', 'html', '--out', 'design-report');
    expect(readFileSync(join(folder, 'design-report/retries-retries.html'), 'utf8')).toContain('id="engine"');
  });

  test('the report of a bundled scenario includes the simulator, even if it reads YAML', () => {
    command(folder, 'npx', 'orrery', 'run', 'rate-limit-fixed-window', '--reporter', 'html');
    expect(readFileSync(join(folder, 'orrery-report/rate-limit-fixed-window-edge-burst.html'), 'utf8')).toContain(
      'id="engine"',
    );
  });

  test.each([
    ['NodeNext', 'nodenext'],
    ['ESNext', 'bundler'],
  ])('its types compile with module %s and resolution %s', (module, resolution) => {
    expect(compile(folder, module, resolution)).toBe('');
  });

  test('every entry point can be imported', () => {
    const esbuild = join(ROOT, 'node_modules/esbuild/bin/esbuild');
    const shared = ['--bundle', '--packages=external', '--format=esm', '--outfile=program.mjs'];
    command(folder, esbuild, 'program.ts', ...shared);
    const print = 'import said from "./program.mjs"; console.log(said);';
    const said = command(folder, process.execPath, '--input-type=module', '--eval', print);
    expect(said).toBe('held function object true true function function\n');
  });
});
