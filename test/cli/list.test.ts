/** `orrery list`: topics, titles and search. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { bundledScenarios } from '../../scenarios/index.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';

const project = temporaryFolder('list');

const listIn = (cwd: string, ...args: string[]): { status: number | null; stdout: string; stderr: string } =>
  runOrrery(['list', ...args], { cwd });
const list = (...args: string[]): ReturnType<typeof listIn> => listIn('.', '--bundled', ...args);

test('shows an exact name first, with its question, explanation, fix and parameters @slow', () => {
  const { name, title, question, explanation } = bundledScenarios.find((one) => one.name === 'skewed-clock-update')!;
  const { status, stdout } = list('skewed-clock-update');
  expect(status).toBe(0);
  expect(stdout.replaceAll(/\s+/g, ' ').indexOf(`${name} ${title} ${question} ${explanation}`)).toBe(0);
  expect(stdout).toMatch(/skewed-clock-update-client.*\n.*--param ahead=400ms/);
  expect(stdout).not.toContain('split-brain');
});

test.each(['quorum', 'write'])('the matches for %s fit on one screen @slow', (word) => {
  const { stdout } = list(word);
  expect(stdout.split('\n').length).toBeLessThanOrEqual(24);
  expect(stdout).not.toContain('--param');
});

test('a topic is listed in full @slow', () => {
  const names = bundledScenarios.filter(({ tags }) => tags[0] === 'replication').map(({ name }) => name);
  expect(names.length).toBeGreaterThan(20);
  expect(list('replication').stdout.match(/^\S+/gm)).toEqual(expect.arrayContaining(names));
});

test('--json has only the matches, best first, with their labels and links', () => {
  const { scenarios } = JSON.parse(list('--json', 'Cardinality', 'explosion', 'dropped').stdout);
  expect(scenarios).toEqual([
    expect.objectContaining({
      name: 'cardinality-explosion-label-dropped',
      title: 'High-cardinality label dropped',
      explanation: expect.any(String),
      fixedBy: [],
      fixes: ['cardinality-explosion'],
      tags: expect.arrayContaining(['observability']),
      others: ['cardinality-explosion'],
    }),
  ]);
});

test('a topic that a command covers points to that command @slow', () => {
  expect(list('back-of-the-envelope').stderr).toContain('orrery estimate');
  expect(list('raft').stderr).toBe('');
});

test('a partial match is a result, and the command says which words it lacks @slow', () => {
  const { status, stdout, stderr } = list('--json', 'circiut', 'breaker');
  expect(status).toBe(0);
  expect(JSON.parse(stdout).scenarios[0]).toMatchObject({
    tags: expect.arrayContaining(['circuit breaker']),
    missingWords: ['circiut'],
  });
  expect(stderr).toContain('"circiut"');
  expect(stderr).toContain('orrery list circuit breaker');
});

test('a search without a match exits with 4 and suggests a correction @slow', () => {
  const { status, stdout, stderr } = list('circiut');
  expect([status, stdout]).toEqual([4, '']);
  expect(stderr).toContain('orrery list circuit');
  expect(list('acne').stderr).not.toContain('Did you mean');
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
