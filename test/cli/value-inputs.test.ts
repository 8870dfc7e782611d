/** Values keep their contents, and no verdict depends on the host. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { runOrrery } from '../support/command.ts';
import { temporaryFolders } from '../support/folders.ts';

const newFolder = temporaryFolders('value-inputs');
const TOKYO = { TZ: 'Asia/Tokyo', LANG: 'de_DE.UTF-8', LC_ALL: 'de_DE.UTF-8' };

function orrery(command, env = {}) {
  const args = [...command.split(' '), '--out', newFolder()];
  return runOrrery(args, { cwd: 'test/fixtures', env: { ...process.env, ...env } });
}

const digestsOf = ({ stdout }) => JSON.parse(stdout).runs.map(({ result }) => result.digest);

test.each([
  ['values/private-replicas.mjs', 1],
  ['values/private-register.mjs', 1],
  ['values/instance-between-actors.mjs', 1],
  ['values/function-in-message.mjs', 2],
  ['values/private-on-disk.mjs', 0],
  ['values/url-in-message.mjs', 0],
  ['values/key-in-storage.mjs', 0],
  ['values/snapshot-method.mjs', 0],
  ['values/numeric-string/scenario.mjs', 0],
  ['values/set-output/scenario.mjs', 0],
  ['host/temporal-locale.ts', 0],
  ['host/file-time.ts', 0],
  ['host/memory-sqlite.ts', 0],
  ['host/uncloneable-scenario.mjs', 0],
  ['host/broadcast.ts', 2],
])('%s exits with %i @slow', (file, status) => {
  expect(orrery(`run ${file}`, TOKYO).status).toBe(status);
});

test('a date in an output changes the digest @slow', () => {
  const [first, second] = ['2031', '2040'].map((YEAR) =>
    digestsOf(orrery('run values/date-in-digest.mjs --json', { YEAR })),
  );
  expect(first).not.toEqual(second);
});

test('the steps of a class with private fields show their changes, and the line of the last one @slow', () => {
  const { status, stdout } = orrery('search values/private-state.ts --seed 1 --bail --jobs 1');
  expect(status).toBe(1);
  expect(stdout).toMatch(/leads: false → true/);
  expect(stdout).toMatch(/^ *>.*this\.#leads = true/m);
});

test('a search skews the origin of performance.now @slow', () => {
  expect(orrery('search host/time-origin.ts --seed 1 --schedules 60 --bail --no-shrink --jobs 1').status).toBe(1);
});

test('the garbage collector does not clear a WeakRef @slow', () => {
  expect(orrery('search host/weak-cache.ts --seed 1 --schedules 30 --jobs 1').status).toBe(0);
});

test('a program keeps the history of readline on its own machine @slow', () => {
  const FOLDER = newFolder();
  expect(orrery('run host/history-scenario.mjs', { FOLDER }).status).toBe(0);
  expect(readdirSync(FOLDER)).toEqual([]);
});

test('the mark of one scenario does not reach the next one @slow', () => {
  const cwd = newFolder();
  cpSync('test/fixtures/host/order', cwd, { recursive: true });
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(resolve('.'), join(cwd, 'node_modules/orrery'));
  const { stdout } = spawnSync(process.execPath, ['--test-reporter=tap', 'in-order.mjs'], { cwd, encoding: 'utf8' });
  expect(stdout).toMatch(/# pass 3\n# fail 0/);
});

test('the bundled async scenarios run alike in another zone and locale @slow @long', () => {
  const digests = (env) => digestsOf(orrery('run --json async-*', env));
  const inUtc = digests({ TZ: 'UTC', LANG: 'C', LC_ALL: 'C' });
  expect(inUtc.length).toBeGreaterThan(2);
  expect(digests(TOKYO)).toEqual(inUtc);
}, 120_000);
