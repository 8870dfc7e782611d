/** The lines that a search lists agree with c8's, when Node runs the plain files for the same schedules. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { runOrrery } from '../support/command.ts';
import { temporaryFolders } from '../support/folders.ts';

const newFolder = temporaryFolders('corpus-lines');

/** Few schedules without faults leave lines that never ran. */
const SCHEDULES = 2;

/** The two tools assign a line differently if it only opens or closes a block. */
const isStatement = (text = '') => /\w/.test(text) && !/^\s*(\/[/*]|\*|\} (else|catch|finally))|\{$/.test(text);

function linesOfC8(path, out) {
  const script = `import { assertHolds } from 'orrery/test';
    const { default: scenario } = await import(${JSON.stringify(path)});
    await assertHolds(scenario, { seed: '1', profile: 'none', schedules: ${SCHEDULES}, out: ${JSON.stringify(out)} });`;
  const c8 = ['node_modules/c8/bin/c8.js', '--reporter=json', `-o=${out}`, `--temp-directory=${join(out, 'v8')}`];
  const only = ['--include=test/corpus/**', '--exclude=none'];
  spawnSync(process.execPath, [...c8, ...only, process.execPath, '--input-type=module', '-e', script]);
  const files = Object.values(JSON.parse(readFileSync(join(out, 'coverage-final.json'), 'utf8')));
  return files.map(({ path: file, s, statementMap }) => [
    file,
    Object.keys(s).flatMap((id) => (s[id] === 0 ? statementMap[id].start.line : [])),
  ]);
}

function linesOfSearch(path, out) {
  const { stdout } = runOrrery(
    ['search', path, '--seed=1', '--profile=none', `--schedules=${SCHEDULES}`, '--jobs=1', '--json'],
    {
      cwd: out,
    },
  );
  const linesOf = ({ from, to, lines }) => Array.from({ length: lines && to - from + 1 }, (_, i) => from + i);
  return JSON.parse(stdout).coverage.files.map(({ file, neverRan }) => [
    resolve(dirname(path), file),
    neverRan.flatMap(linesOf),
  ]);
}

const statementsOf = (files) =>
  files
    .flatMap(([file, lines]) => {
      const texts = readFileSync(file, 'utf8').split('\n');
      return lines.flatMap((line) => (isStatement(texts[line - 1]) ? `${file}:${line} ${texts[line - 1]}` : []));
    })
    .sort();

test('five systems of the corpus @slow @long', () => {
  const names = [
    'async/raft',
    'async/durable-queue',
    'async/payments',
    'actors/two-phase-commit',
    'actors/majority-log',
  ];
  const paths = names.map((name) => resolve(`test/corpus/${name}.ts`));
  const listed = paths.map((path) => statementsOf(linesOfSearch(path, newFolder())));
  expect(listed).toEqual(paths.map((path) => statementsOf(linesOfC8(path, newFolder()))));
  expect(listed.flat().length).toBeGreaterThan(0);
});
