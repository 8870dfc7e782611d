/** Inputs on which a search can easily blame a correct system, or a fault that is not needed. */
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from '@jest/globals';
import { runOrrery } from '../support/command.ts';
import { temporaryFolders } from '../support/folders.ts';
import { oneIn } from '../support/one-in.ts';

const newFolder = temporaryFolders('false-alarms');
const fixture = (name) => fileURLToPath(new URL(`../fixtures/false-alarms/${name}`, import.meta.url));

function search(name, flags) {
  const args = ['search', fixture(name), '--json', '--pages', 'quick', ...flags.split(' ')];
  const { status, stdout } = runOrrery(args, { cwd: newFolder(), maxBuffer: 1e8 });
  return { ...JSON.parse(stdout), exitCode: status };
}

describe('a search @slow', () => {
  oneIn(3, [
    ['ghosts.ts', '--seed 1 -p fixed=true --schedules 100'],
    ['lease.ts', '--seed 1 -p fixed=true --schedules 300'],
    ['lease.ts', '--seed 3 -p fixed=true --schedules 300'],
    ['backoff.ts', '--seed 1 --schedules 200'],
  ])('passes %s with %s', (name, flags) => {
    expect(search(name, flags)).toMatchObject({ exitCode: 0, findings: [] });
  });

  test('passes a Raft store whose leader has a permanent bad version @long', () => {
    const { exitCode, coverage } = search('sound-settings.yaml', '--seed 22263304 --schedules 600');
    expect(exitCode).toBe(0);
    expect(coverage.reasons.map(({ code }) => code)).toContain('fault-never-heals');
  });

  test.each([
    ['innocent-crash.ts', '--seed 2 --bail'],
    ['no-faults.ts', '--seed 1 --bail'],
  ])('blames no fault in %s', (name, flags) => {
    expect(search(name, flags)).toMatchObject({ exitCode: 1, findings: [{ schedule: [] }] });
  });

  test('of a redundant shop loses no write, and leaves out the misses under several failures @long', () => {
    const { findings, coverage } = search('sound-shop.yaml', '--seed bb9be6ae --schedules 120 --no-shrink');
    expect(findings.map(({ property }) => property)).not.toContain('writes');
    expect(coverage.reasons.map(({ code }) => code)).toContain('several-failures');
  });
});

test('a late append of an old term loses no write @slow', () => {
  expect(runOrrery(['run', fixture('majority-stale-append.yaml')], { cwd: newFolder() }).status).toBe(0);
});

test('the line that a finding suggests removes the faults that never heal @slow @long', () => {
  const design = `question: Does the store recover?
duration: 10s
components:
  users: { type: clients, rate: 8/s, calls: { db: { timeout: 500ms, retries: 2 } } }
  db: { type: sql database, replicas: '2, sync', failover: never }
checks: { recovery: within 10s }
`;
  const searchIn = (text) =>
    runOrrery(['search', 'store.yaml', '--seed', '1', '--schedules', '60', '--profile', 'pauses', '--verbose'], {
      cwd: newFolder({ 'store.yaml': text }),
    });
  const failed = searchIn(design);
  const [, line] = /`(limits: .*?)`/.exec(failed.stdout);
  expect([failed.status, searchIn(design + line).status]).toEqual([1, 0]);
});
