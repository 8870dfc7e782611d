/** `orrery list`: topics, titles and search. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';

const project = mkdtempSync(join(tmpdir(), 'orrery-list-'));
afterAll(() => rmSync(project, { recursive: true, force: true }));

const listIn = (cwd: string, ...args: string[]): { status: number | null; stdout: string; stderr: string } =>
  spawnSync(process.execPath, [resolve('dist/cli/orrery.js'), 'list', ...args], { cwd, encoding: 'utf8' });
const list = (...args: string[]): ReturnType<typeof listIn> => listIn('.', '--bundled', ...args);

test('shows the matches under their topic, with title, question and parameters', () => {
  const { status, stdout } = list('Rate', 'limit');
  expect(status).toBe(0);
  expect(stdout).toMatch(
    /^# Rate limiting\n\nlimiter-fail-open {2}Rate limiter that fails open\n {2}Does .*\n {2}--param limit=100 /,
  );
  expect(stdout).not.toContain('split-brain');
});

test('--json has titles and tags, and only the matches', () => {
  expect(JSON.parse(list('--json', 'label-dropped').stdout).scenarios).toEqual([
    expect.objectContaining({
      name: 'cardinality-explosion-label-dropped',
      title: 'High-cardinality label dropped',
      tags: expect.arrayContaining(['observability']),
      others: ['cardinality-explosion'],
    }),
  ]);
});

test('a search without a match exits with 4 and suggests a correction @slow', () => {
  const { status, stdout, stderr } = list('circiut', 'breaker');
  expect([status, stdout]).toEqual([4, '']);
  expect(stderr).toContain('orrery list circuit breaker');
  expect(list('saga', 'paxos').stderr).toContain('"paxos" matches 2');
  expect(JSON.parse(list('--json', 'banana').stdout).scenarios).toEqual([]);
});

test('a project without titles or tags has no headings, and a failed search points to --bundled @slow', () => {
  const scenario = "{ name: 'shop', question: 'Is it open?', build: () => ({}), checks: () => [], expect: holds() }";
  writeFileSync(
    join(project, 'shop.orrery.ts'),
    `import { defineScenario, holds } from 'orrery';\nexport default defineScenario(${scenario});\n`,
  );
  expect(listIn(project, 'open').stdout).toBe('shop\n  Is it open?\n');
  expect(JSON.parse(listIn(project, '--json').stdout).scenarios).toMatchObject([{ title: null, tags: [] }]);
  expect(listIn(project, 'raft').stderr).toContain('Add --bundled');
});
