/** Files that release 0.4.0 wrote are read, and keep their results. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { attempt } from '../support/attempt-command.ts';

const out = mkdtempSync(join(tmpdir(), 'orrery-stored-'));
afterAll(() => rmSync(out, { recursive: true }));

const pathOf = (name) => `test/released/0.4.0/stored/${name}`;
const read = (name) => JSON.parse(readFileSync(pathOf(name), 'utf8'));

test.each(['shop.repro.json', 'race.repro.json'])('%s replays with its digest @slow', async (name) => {
  const replayed = await attempt(['replay', pathOf(name), '--json', '--out', out]);
  expect(replayed.code).toBe(0);
  const [{ result }] = JSON.parse(replayed.out.join('\n')).runs;
  expect(result).toMatchObject({ status: 'violated', digest: read(name).digest });
});

test('a repro of a partial write keeps its verdict, although it has no experiment @slow', () => {
  const repro = 'test/services/session-checks/partial-write.repro.json';
  const { stdout } = spawnSync(process.execPath, ['dist/cli/orrery.js', 'replay', repro, '--json', '--out', out]);
  const [{ result }] = JSON.parse(String(stdout)).runs;
  // The digest depends on the versions of Node and PostgreSQL.
  expect(result.verdicts.filter(({ status }) => status === 'violated')).toMatchObject([
    { id: 'no request leaves a partial write', witness: { subject: 'POST /signup' } },
  ]);
});

test('a search file is merged with its findings @slow', async () => {
  const merged = join(out, 'merged.search.json');
  await attempt(['merge', pathOf('canary.search.json'), '--pages', 'quick', '--out', merged]);
  const repros = ({ findings }) => findings.map(({ repro }) => [repro.seed, repro.violated, repro.digest]);
  const stored = repros(read('canary.search.json'));
  expect(stored).not.toEqual([]);
  expect(repros(JSON.parse(readFileSync(merged, 'utf8')))).toEqual(stored);
});
