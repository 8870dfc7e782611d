/** Tests the built `npm run bench`, which starts a process for each row. */
import { spawnSync } from 'node:child_process';
import { chmodSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { temporaryFolder } from '../support/folders.ts';

const BIN = resolve('dist/bench/main.js');
const folder = temporaryFolder('bench-test');

beforeAll(() => {
  // A fake Python that reports SimPy as installed, and prints a timing.
  const python = join(folder, 'python3');
  writeFileSync(
    python,
    `#!/bin/sh\nif [ "$1" = -c ]; then echo 4.1.1; else echo '{"units": 200, "seconds": 0.5}'; fi\n`,
  );
  chmodSync(python, 0o755);
});

/** Runs the benchmark. Other simulators are searched only in `path`. */
function bench(args: readonly string[], path = '') {
  const env = { ...process.env, PATH: path, CXX: '' };
  const { status, stdout, stderr } = spawnSync(process.execPath, [BIN, ...args], { encoding: 'utf8', env });
  return { status, stdout, stderr };
}

describe('npm run bench', () => {
  test('measures each row in its own process, and describes the machine @slow', () => {
    const { status, stdout, stderr } = bench(['--quick', '--json', '--only', 'boot-10000', '--only=timers']);
    expect(stderr).toMatch(/^timers … \d+\.\d s\nboot-10000 … \d+\.\d s\n$/);
    expect(status).toBe(0);
    const { date, scale, machine, rows } = JSON.parse(stdout) as {
      date: string;
      scale: string;
      machine: { node: string; cores: number };
      rows: { row: string; peak: number; entries: { figure: { median: number } }[] }[];
    };
    expect(new Date(date).getTime()).toBeLessThanOrEqual(Date.now());
    expect([scale, machine.node]).toEqual(['quick', process.versions.node]);
    expect(rows.map(({ row }) => row)).toEqual(['timers', 'boot-10000']);
    expect(rows.every(({ peak }) => peak > 20)).toBe(true);
    expect(rows.flatMap(({ entries }) => entries).every(({ figure }) => figure.median > 0)).toBe(true);
  });

  test('reports which other simulators are missing @slow', () => {
    const { status, stdout } = bench(['--quick', '--only', 'simpy-mm1', '--only', 'ns3-timers', '--only=simpy-tiers']);
    expect(status).toBe(0);
    expect(stdout).toMatch(/^M\/M\/1, against SimPy .*skipped: SimPy is not installed$/m);
    expect(stdout).toMatch(/^three tiers from YAML.*skipped: SimPy is not installed$/m);
    expect(stdout).toMatch(/^10,000 timers, against ns-3.*skipped: ns-3 is not installed$/m);
    expect(stdout).not.toContain('budgets met');
  });

  test('uses the timing that another simulator reports @slow', () => {
    const { stdout } = bench(['--quick', '--only', 'simpy-timers'], folder);
    expect(stdout).toMatch(/^10,000 timers, against SimPy, per timer \(SimPy 4\.1\.1\) +\d+ +2500000 +\d+\.\d\d×/m);
  });

  test('rejects an unknown row, and lists the valid ones @slow', () => {
    const { status, stdout, stderr } = bench(['--only', 'rings']);
    expect([status, stdout]).toEqual([2, '']);
    expect(stderr).toMatch(/^--only: got "rings", expected one of the rows .*timers, .*simpy-mm1/);
  });

  test('prints its usage @slow', () => {
    const { status, stdout } = bench(['--help']);
    expect(status).toBe(0);
    for (const option of ['--quick', '--only', '--json', '--against']) expect(stdout).toContain(option);
  });
});
