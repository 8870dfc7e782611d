/** A user's project: how it is found, which scenarios run, and how its configuration is read. */
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { configurationIn } from '../../cli/project/configuration.ts';
import { allScenarios } from '../../cli/load/bundled-scenarios.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';

const scratch = temporaryFolder('project');

/** A scenario that ends immediately. */
const scenario = (name: string, also = ''): string => `${also}
import { always, defineScenario, holds, ms } from 'orrery';
export default defineScenario({
  name: '${name}',
  question: 'Is ${name} found?',
  duration: ms(1),
  recovery: false,
  build: ({ world }) => void world.node('n', { actor: { role: 'idle', init: () => ({}) } }),
  checks: () => [always('time passes', () => true)],
  expect: holds(),
});
`;

/** Creates a folder with these files. */
function folderWith(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(scratch, 'p-'));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

function orrery(folder: string, ...args: string[]): { code: number | null; out: string; err: string } {
  const { GITHUB_ACTIONS: _, ...env } = process.env;
  const { status, stdout, stderr } = runOrrery(args, { cwd: folder, env });
  return { code: status, out: stdout, err: stderr };
}

/** Returns the names of the scenarios that ran, in order. */
const ranIn = (out: string): string[] => [...out.matchAll(/^[✓✗?] (\S+)/gm)].map(([, name = '']) => name);

describe('a command for one scenario, without an argument', () => {
  const design = `question: Is it up?
duration: 6s
components: { users: { type: clients, rate: 10/s, calls: api }, api: { type: server } }
checks: { p99: 50ms }`;

  test.each([
    'search --schedules 1 --seed 1 --no-shrink',
    'capacity -n 1 --to 20/s',
    'weak-points -j 1',
    'sweep -n 1',
    'predict -n 3',
    'export --format csv',
    'explain',
    'open',
  ])('%s uses the only scenario, and names it @slow', (command) => {
    const { code, out, err } = orrery(folderWith({ 'shop.orrery.yaml': design }), ...command.split(' '));
    expect(code).not.toBe(2);
    expect(out).not.toBe('');
    expect(err.split('\n')[0]).toContain('shop.orrery.yaml');
  });

  test.each([
    ['no scenario', {}, [], /orrery list/],
    ['several', { 'a.orrery.yaml': design, 'b.orrery.yaml': design }, [], /sweep a.orrery.yaml\n.*sweep b.orrery.yaml/],
    ['a broken file', { 'a.orrery.yaml': design, 'b.orrery.yaml': 'a: 1' }, [], /b.orrery.yaml:1/],
    ['--bundled', { 'a.orrery.yaml': design }, ['--bundled'], /orrery list/],
  ])('does not guess with %s @slow', (_, files, flags, advice) => {
    expect(orrery(folderWith(files), 'sweep', ...flags)).toEqual({
      code: 2,
      out: '',
      err: expect.stringMatching(advice),
    });
  });
});

describe('orrery run without arguments', () => {
  test('does not fall back on the bundled scenarios @slow', () => {
    const { code, out, err } = orrery(folderWith({ 'package.json': '{}', 'api.yaml': '' }), 'run');
    expect([code, out]).toEqual([4, '']);
    expect(err).toContain('--bundled');
  });

  test('runs the folder’s scenario files and names the project first @slow', () => {
    const folder = folderWith({ 'b.orrery.ts': scenario('b'), 'deep/er/a.orrery.mjs': scenario('a'), 'c.ts': 'no' });
    const { code, out, err } = orrery(folder, 'run');
    expect(err).toMatch(new RegExp(`^project ${folder}: 2 scenarios`));
    expect({ code, ran: ranIn(out) }).toEqual({ code: 0, ran: ['b', 'a'] });
  });

  test('finds the project from a folder inside its package @slow', () => {
    const folder = folderWith({ 'package.json': '{}', 'a.orrery.ts': scenario('a'), 'src/other.ts': '' });
    expect(orrery(join(folder, 'src'), 'run').err).toContain(`project ${folder}: 1 scenario`);
  });

  test('skips node_modules, hidden folders and files that git ignores @slow', () => {
    const folder = folderWith({
      'a.orrery.ts': scenario('a'),
      'node_modules/x/b.orrery.ts': 'no',
      '.hidden/c.orrery.ts': 'no',
      '.gitignore': '/old/\n*.draft.orrery.ts\n',
      'old/d.orrery.ts': 'no',
      'e.draft.orrery.ts': 'no',
    });
    expect(ranIn(orrery(folder, 'run').out)).toEqual(['a']);
  });

  test('names a file that fails to load, and runs the others', () => {
    const folder = folderWith({ 'a.orrery.ts': scenario('a'), 'b.orrery.ts': 'export default {' });
    expect(orrery(folder, 'run')).toMatchObject({
      code: 2,
      out: expect.stringContaining('✓ a'),
      err: expect.stringContaining('b.orrery.ts:1:'),
    });
  });
});

describe('names @slow', () => {
  const own = folderWith({ 'a.orrery.ts': scenario('canary'), 'b.orrery.ts': scenario('mine') });

  test('in the project take precedence over bundled ones, with a notice', () => {
    const { err, out } = orrery(own, 'run', 'canary');
    expect(err).toContain('using the project’s scenario canary; pass --bundled for the bundled one');
    expect(out).toContain('PASSED');
    expect(orrery(own, 'run', 'canary', '--bundled').out).toContain('EXPECTED FAILURE');
  });

  test('in a repro of a bundled scenario still refer to the bundled one', () => {
    orrery(own, 'run', 'canary', '--bundled', '--reporter', 'html', '--out', 'kept');
    const exported = orrery(own, 'export', 'kept/last.repro.json', '--format', 'csv');
    expect(exported).toMatchObject({ code: 0, out: expect.stringContaining('\n') });
    expect(exported.err).not.toContain('canary names');
  });

  test('in the project can be searched', () => {
    expect(orrery(own, 'search', 'mine', '--schedules', '1').err).toContain('mine');
  });

  test('that are unknown get suggestions from the project too', () => {
    expect(orrery(own, 'run', 'mime')).toMatchObject({ code: 2, err: expect.stringContaining('did you mean mine?') });
  });

  test('are listed, and the bundled ones with --bundled', () => {
    const listed = (...args: string[]): string[] =>
      (JSON.parse(orrery(own, 'list', '--json', ...args).out) as { scenarios: { name: string }[] }).scenarios.map(
        ({ name }) => name,
      );
    expect(listed()).toEqual(['canary', 'mine']);
    expect(listed('--bundled').toSorted()).toEqual(allScenarios.map(({ name }) => name).toSorted());
  });
});

describe('a configuration', () => {
  test('sets the scenario files and the option defaults @slow', () => {
    const folder = folderWith({
      'orrery.config.ts': `export default { scenarios: ['designs/*.ts', '!**/*.part.ts'], out: 'seen', reporters: ['list', 'html'] };`,
      'designs/a.ts': scenario('a', `import './b.part.ts';`),
      'designs/b.part.ts': '',
      'else/c.orrery.ts': 'no',
    });
    const { code, out, err } = orrery(join(folder, 'designs'), 'run');
    expect({ code, ran: ranIn(out) }).toEqual({ code: 0, ran: ['a'] });
    expect(err).toContain(`HTML reports: ${join('..', 'seen', 'index.html')}`);
    expect(orrery(folder, 'run', '--reporter', 'list').err).not.toContain('pages');
  });

  test.each([
    ['{ "scenario": "a" }', 'orrery.config.json.scenario: got "a", expected one of the fields scenarios, '],
    ['{ "scenarios": [] }', 'orrery.config.json.scenarios: got [], expected a glob'],
    ['{ "reporters": ["htlm"] }', 'did you mean "html"?'],
    ['{ "jobs": 0 }', 'orrery.config.json.jobs: got 0'],
    ['{ "limit": "soon" }', 'orrery.config.json.limit: got "soon"'],
    ['{ "timeout": "soon" }', 'orrery.config.json.timeout: got "soon"'],
    ['{ "out": 3 }', 'orrery.config.json.out: got 3'],
    ['{ "pages": "all" }', 'orrery.config.json.pages: got "all"'],
    ['[', 'JSON'],
  ])('%s is rejected', (text, message) => {
    return expect(configurationIn(folderWith({ 'orrery.config.json': text }))).rejects.toThrow(message);
  });

  test('that is invalid ends the command before anything runs', () => {
    const folder = folderWith({ 'orrery.config.json': '{ "job": 1 }', 'a.orrery.ts': scenario('a') });
    expect(orrery(folder, 'run')).toMatchObject({ code: 2, out: '', err: expect.stringContaining('mean "jobs"?') });
  });

  test('without scenario files does not fall back to the bundled ones', () => {
    const folder = folderWith({ 'orrery.config.json': '{}' });
    expect(orrery(folder, 'run')).toMatchObject({ code: 4, out: '', err: expect.stringContaining('has no scenarios') });
  });
});
