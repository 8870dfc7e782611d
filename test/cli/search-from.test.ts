/** `orrery search --from` fails until a bug is fixed, and a search has the reporters of a run. */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { assertHolds } from '../../entries/assert-holds.ts';
import { attempt } from '../support/attempt-command.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';

const root = temporaryFolder('from');

const LATE_END = 'test/fixtures/protocols/late-end.ts';
const REPRO = 'test/fixtures/protocols/late-end.repro.json';
const STORED = 'test/released/0.6.0/stored';

function edited(file, ...edits) {
  const path = join(mkdtempSync(join(root, 'edit-')), file.split('/').at(-1));
  writeFileSync(
    path,
    edits.reduce((text, edit) => text.replace(...edit), readFileSync(file, 'utf8')),
  );
  return path;
}

const SLOWER = ["sleep('200ms')", "sleep('220ms')"];
const search = (file, ...flags) =>
  attempt(['search', file, '--seed=1', '--jobs=1', '--no-shrink', '--pages=quick', `--out=${root}/out`, ...flags]);

describe('a search from a repro @slow', () => {
  test('finds a bug that an edit has moved, and reports it as JSON, JUnit and annotations', async () => {
    const reporters = ['--json', `--reporter=junit=${root}/junit.xml`, '--reporter=github'];
    const { code, out, err } = await search(edited(LATE_END, SLOWER), '--from', REPRO, ...reporters);
    const { findings, from } = JSON.parse(out);
    expect([code, from]).toEqual([1, [REPRO]]);
    expect(findings[0].index).toBeGreaterThan(0);
    expect(err.match(/^::error .*\.repro\.json$/gm)).toHaveLength(1);
    expect(readFileSync(`${root}/junit.xml`, 'utf8')).toContain(`name="late-end: ${findings[0].property}"`);
  });

  test('passes if a new default fixes the bug', async () => {
    const fixed = edited(LATE_END, SLOWER, ['flag(false', 'flag(true']);
    const { code, out } = await search(fixed, '--from', REPRO, '--schedules=40', '--strict', '--reporter=github');
    expect([code, out]).toEqual([0, [expect.stringMatching(/^::warning title=.*old-repro::/)]]);
  });

  test('keeps the fault that loses a job, also after a change of the load and of the instances @long', async () => {
    const file = join(root, 'jobs.yaml');
    writeFileSync(
      file,
      `question: Are jobs kept?
duration: 6s
components:
  users: { type: clients, rate: 10/s, reads: 0%, calls: q }
  q: { type: queue, max attempts: 1, visibility timeout: 500ms }
  work: { type: workers, queue: q, latency: 50ms, concurrency: 4 }
faults: [{ crash: work, at: 2s, for: 1s }]
checks: { messages: never lost }`,
    );
    const out = `--out=${root}/jobs`;
    const from = `--from=${root}/jobs/last.repro.json`;
    expect((await attempt(['run', file, out])).code).toBe(1);
    const found = await attempt(['search', file, from, out, '--seed=1', '--jobs=1', '--pages=quick', '--json']);
    // Shrinking has reduced the load without stopping the workers.
    expect(JSON.parse(found.out).findings[0].repro).toMatchObject({ limited: {}, schedule: [{ node: 'work' }] });
    const larger = edited(file, ['10/s', '8/s'], ['concurrency', 'instances: 2, concurrency']);
    expect((await search(larger, from)).code).toBe(1);
    expect((await search(larger, `--from=${root}/jobs`)).code).toBe(1);
    expect((await search(edited(larger, ['attempts: 1', 'attempts: unlimited']), from, '--schedules=20')).code).toBe(0);
  });

  test('comes first in assertHolds, from a folder', () => {
    const from = join(root, 'repros');
    mkdirSync(from);
    cpSync(REPRO, join(from, 'ticket-12.json'));
    cpSync(`${STORED}/crash/pinger-1_1.repro.json`, join(from, 'other-scenario.repro.json'));
    const options = { seed: '1', schedules: 1, profile: 'clocks', jobs: 1, out: `${root}/out` };
    expect(() => assertHolds(LATE_END, options)).not.toThrow();
    expect(() => assertHolds(LATE_END, { ...options, from })).toThrow('records get the fate asked for');
  });

  test.each([
    ['moved', ['const coins = await', "await redis('SET', `jar:seen`, 1);\n  const coins = await"], 1],
    ['fixed', [/'SET', (`jar:..id.`), Number\(coins\) \+ 1/, "'INCR', $1"], 0],
    ['unreachable', ["body.metal !== 'copper'", 'true'], 3],
  ])('reports a race that is %s', (name, edit, expected) => {
    const folder = join(root, name);
    cpSync(`${STORED}/jars`, folder, { recursive: true });
    cpSync(edited(`${folder}/api.cjs`, edit), `${folder}/api.cjs`);
    const args = ['search', 'compose.yaml', '--from=.', '--seed=1', '--jobs=1'];
    expect(runOrrery(args, { cwd: folder }).status).toBe(expected);
  });

  test.each([
    ['a node that is gone', () => [edited(REPRO, [/"b1"/g, '"b9"'])], 'b9'],
    ['an empty folder', () => [mkdtempSync(join(root, 'empty-'))], 'empty-'],
    ['a profile', () => [REPRO, '--profile=crashes'], '--profile'],
    ['too few schedules', () => [REPRO, '--from', REPRO, '--schedules=1'], '--schedules'],
  ])('rejects %s', async (_, flags, named) => {
    expect(await search(LATE_END, '--from', ...flags())).toMatchObject({
      code: 2,
      err: expect.stringContaining(named),
    });
  });
});
