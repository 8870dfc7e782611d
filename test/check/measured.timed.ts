/** Measures and prints the memory and CPU time of checking, including start-up, in a separate process. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ORRERY } from '../support/command.ts';
import { labelledHistories, LINEARIZABLE_ETCD, withHistories } from './labelled-histories.ts';
import { LARGE } from './large-histories.ts';
import { pace } from '../support/pace.ts';
import { reportTiming } from '../support/report-timing.ts';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const bin = (name: string): string => join(ROOT, 'node_modules', '.bin', name);
let folder = '';

beforeAll(() => {
  // Build inside node_modules, so that the bundle can resolve its packages.
  folder = mkdtempSync(join(ROOT, 'node_modules', '.orrery-measured-'));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const told = (text: string): void => void process.stderr.write(`${text}\n`);

interface Measured {
  readonly status: string;
  /** The CPU time of the first check. `best` is that of the faster of two. */
  readonly milliseconds: number;
  readonly best: number;
  readonly mebibytes: number;
  /** The factor by which this machine is currently slower than usual. */
  readonly slower: number;
}

const measuredIn = (child: string, name: string): Measured =>
  JSON.parse(execFileSync(process.execPath, [child, name], { encoding: 'utf8' })) as Measured;

test('200,000 operations, 100,000 transactions and busy registers are checked within 500 MiB each', () => {
  const child = join(folder, 'child.mjs');
  const entry = join(ROOT, 'test', 'check', 'measured-child.ts');
  execFileSync(bin('esbuild'), [
    entry,
    '--bundle',
    '--platform=node',
    '--format=esm',
    '--packages=external',
    `--outfile=${child}`,
    '--log-level=error',
  ]);
  for (const name of [...Object.keys(LARGE), 'busy register', 'transactions']) {
    const { status, milliseconds, best, mebibytes, slower } = measuredIn(child, name);
    told(
      `${name}: ${mebibytes.toFixed(0)} MiB at most, ${milliseconds.toFixed(0)} ms of CPU to check, ${best.toFixed(0)} at best, ${slower.toFixed(2)} times as long as usual`,
    );
    expect([name, status]).toEqual([name, 'held']);
    expect(mebibytes).toBeLessThan(500);
    reportTiming(name, milliseconds / slower, 'ms of CPU', { max: name === 'transactions' ? 5_000 : 1_500 });
    if (LARGE[name] !== undefined) reportTiming(`${name}, best of two`, best / slower, 'ms of CPU', { max: 1_000 });
  }
});

withHistories('one command checks the folder of labelled histories, and its CPU time is reported', () => {
  const where = labelledHistories('.');
  const atExit = `process.on('exit', () => process.stderr.write('CPU ' + JSON.stringify(process.cpuUsage())))`;
  const preload = `data:text/javascript,${encodeURIComponent(atExit)}`;
  const check = () => {
    const run = spawnSync(process.execPath, ['--import', preload, ORRERY, 'check-history', where], {
      encoding: 'utf8',
      maxBuffer: 1 << 26,
    });
    const { user, system } = JSON.parse(/CPU (\{.*\})/.exec(run.stderr)?.[1] ?? '{}') as Record<
      'user' | 'system',
      number
    >;
    return { ...run, milliseconds: (user + system) / 1_000 };
  };
  // Take the faster of two runs, because the first has a cold file cache.
  const run = check();
  const again = check();
  const milliseconds = Math.min(run.milliseconds, again.milliseconds);
  const rows = run.stdout.split('\n');
  told(`${rows.filter((row) => row !== '').at(-1)}: ${milliseconds.toFixed(0)} ms of CPU`);
  expect(run.status).toBe(1);
  const evaluated = rows.filter((line) => /^[✓✗?]/.test(line));
  expect(evaluated.length).toBeGreaterThan(0);
  for (const row of evaluated) {
    const file = row.split('  ')[0] as string;
    const isGood = file.includes('/etcd/') ? LINEARIZABLE_ETCD.includes(file.slice(-7, -4)) : /\/good\/|-ok/.test(file);
    // A history without a successful operation is labelled linearizable, but proves nothing.
    const mark = /[:"]ok\b/.test(readFileSync(file.slice(2), 'utf8')) ? (isGood ? '✓' : '✗') : '?';
    expect([file, row[0]]).toEqual([file, mark]);
  }
  reportTiming('labelled histories, with start-up', milliseconds / pace(), 'ms of CPU', { max: 1_500 });
});
