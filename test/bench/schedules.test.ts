/** The comparison of two builds, with fake builds and a fake clock. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { readOptions } from '../../bench/options.ts';
import { scheduleTable } from '../../bench/schedule-table.ts';
import { scheduleLine, schedules, type Searcher } from '../../bench/workloads/schedules.ts';
import { crash } from '../../sim/index.ts';
import { makeFolder } from '../support/folders.ts';

/** Compares two builds whose runs take the given seconds. Each generates a fault on a node with its own name. */
function compare(ours: number, theirs: number, differsAt = -1) {
  let now = 0;
  const runs: string[] = [];
  const build = (name: string, seconds: number): Searcher => ({
    generate: (k) => [crash({ at: k, node: name })],
    run(k, [fault]) {
      // The warm-up is the first 14 schedules.
      now += k < 14 ? 100 : seconds;
      runs.push(`${name} runs ${fault?.at} of ${fault?.kind === 'crash' && fault.node}`);
      return { digest: k === differsAt ? name : `${k}`, engine: { events: 25_000, reached: 0, mostAtOneInstant: 1 } };
    },
  });
  const line = scheduleLine('toy', [build('ours', ours), build('theirs', theirs)], { rounds: 3, size: 1 }, () => now);
  return { line, runs };
}

test('both builds run the same schedules in turns, and the warm-up is not measured', () => {
  const { line, runs } = compare(0.25, 0.5);
  expect(runs.slice(0, 4)).toEqual([
    'ours runs 0 of theirs',
    'theirs runs 0 of theirs',
    'theirs runs 1 of theirs',
    'ours runs 1 of theirs',
  ]);
  expect(line).toMatchObject({
    schedules: 6,
    events: 150_000,
    rate: 4,
    other: { rate: 2, ratios: { min: 2, max: 2 } },
  });
});

test('a different digest fails the comparison', () => {
  expect(() => compare(1, 1, 15)).toThrow(/schedule 15 has the digest ours in this build and theirs in the other/);
});

test('the table has each ratio and the geometric mean', () => {
  const text = scheduleTable([compare(0.25, 0.5).line, compare(0.0625, 0.5).line]);
  expect(text.match(/[\d.]+×/g)).toEqual(['2.00×', '8.00×', '4.00×']);
  expect(text).toMatch(/^geometric mean +8\.0 +2\.0 /m);
});

test('--against selects the ten scenarios, and rejects other rows and a folder without a build', () => {
  const rows = [{ name: 'timers', measure: () => [] }, ...schedules];
  const folder = makeFolder('against');
  try {
    expect(() => readOptions(['--against', folder], rows)).toThrow(/^--against: .*dist\/sim\/index\.js/);
    mkdirSync(join(folder, 'dist/sim'), { recursive: true });
    writeFileSync(join(folder, 'dist/sim/index.js'), '');
    expect(readOptions(['--against', folder], rows)).toMatchObject({ rows: schedules, against: folder });
    expect(() => readOptions(['--against', folder, '--only', 'timers'], rows)).toThrow(/^--only: got "timers"/);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});
