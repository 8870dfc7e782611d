/**
 * Runs the example project as a user would: in its own folder, with its own Jest, importing `orrery` by package name.
 * Nothing is installed. The packages are links into this checkout, except that the project has its own copy of
 * fast-check, as with any linked package.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { parseSchedule } from '../../sim/index.ts';
import { ORRERY } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';

const ROOT = resolve('.');
const project = temporaryFolder('own-suite');
let told = '';

beforeAll(() => {
  cpSync(join(ROOT, 'examples/own-suite'), project, { recursive: true });
  writeFileSync(join(project, 'hasty.test.ts'), FAILING);
  mkdirSync(join(project, 'node_modules/@jest'), { recursive: true });
  symlinkSync(ROOT, join(project, 'node_modules/orrery'));
  for (const name of ['jest', 'pure-rand', 'expect', '@jest/globals']) {
    symlinkSync(join(ROOT, 'node_modules', name), join(project, 'node_modules', name));
  }
  copyFastCheck(join(project, 'node_modules/fast-check'));
});

/** Copies fast-check under another version number, because the compiler deduplicates copies of the same version. */
function copyFastCheck(to: string): void {
  cpSync(join(ROOT, 'node_modules/fast-check'), to, { recursive: true });
  const manifest = join(to, 'package.json');
  writeFileSync(manifest, JSON.stringify({ ...JSON.parse(readFileSync(manifest, 'utf8')), version: '4.0.0' }));
}

/** Returns the output of the project's `npm test`. */
function npmTest(): string {
  const jest = ['node_modules/jest/bin/jest.js', '--runInBand', '--verbose'];
  const { stderr } = spawnSync(
    process.execPath,
    [...jest, '--cacheDirectory', join(tmpdir(), 'orrery-own-suite-cache')],
    { cwd: project, encoding: 'utf8', env: { ...process.env, NO_COLOR: '1', FORCE_COLOR: '0' } },
  );
  return stderr;
}

const FAILING = `
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { run } from 'orrery';
import { faultSchedules, orreryMatchers, seeds } from 'orrery/testing';
import { hastyStore } from './store.ts';

expect.extend(orreryMatchers);

test('the hasty store is linearizable', async () => {
  await fc.assert(
    fc.property(faultSchedules(hastyStore, { profile: 'partitions' }), seeds(), (faults, seed) =>
      expect(run(hastyStore, { faults, seed })).toHold({ scenario: 'store.ts' }),
    ),
    { seed: 2 },
  );
});
`;

describe('a user’s project @slow', () => {
  beforeEach(() => void (told ||= npmTest()));

  test('compiles', () => {
    const compiler = [join(ROOT, 'node_modules/typescript/bin/tsc'), '--noEmit'];
    const { stdout, status } = spawnSync(process.execPath, compiler, { cwd: project, encoding: 'utf8' });
    expect(stdout).toBe('');
    expect(status).toBe(0);
  });

  test('passes its correct design under random schedules', () => {
    expect(told).toContain('PASS ./store.test.ts');
    expect(told).toContain('✓ a search finds no failure of the store');
    expect(told).toContain('✓ the store is linearizable and recovers under any faults');
  });

  test('reports a naive design’s violation with the shrunk schedule, the seed and the replay command', () => {
    expect(told).toContain('FAIL ./hasty.test.ts');
    expect(told).toContain('hasty-store does not hold: linearizable register');
    expect(told).toMatch(/violated: linearizable register\n\s+\S/);
    const [, faults = ''] = /Fault schedule:\n((?: +F\d+ .*\n)+)/.exec(told) ?? [];
    expect(faults.trim().split('\n')).toHaveLength(1);
    const [, seed] = /Seed: ([0-9a-z]+)\n/.exec(told) ?? [];
    const [, schedule = ''] =
      new RegExp(`Replay: orrery run store\\.ts#hasty-store --seed ${seed} --faults '(.*)'\n`).exec(told) ?? [];
    expect(parseSchedule(JSON.parse(schedule))).toHaveLength(1);
  });

  test('reproduces the failure with that command, and the advised flags give both the steps and a report', () => {
    const flags = told
      .match(/--reporter \w+/g)
      ?.slice(0, 2)
      .join(' ');
    const [, words = ''] = /Replay: orrery (.*)/.exec(told) ?? [];
    const { stdout, status } = spawnSync('sh', ['-c', `"${process.execPath}" "${ORRERY}" ${words} ${flags}`], {
      cwd: project,
      encoding: 'utf8',
    });
    expect(stdout).toContain('✓ hasty-store  EXPECTED FAILURE  violated: linearizable register');
    expect(stdout).toMatch(/^ +1\. .* s /m);
    expect(readFileSync(join(project, 'orrery-report/index.html'), 'utf8')).toMatch(/href="hasty-store.*\.html"/);
    expect(stdout).not.toContain('majority-store');
    expect(status).toBe(0);
  });
});
