/** Runs the reference projects with recordings and lenient YAML, where they are available. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { describeIfPresent } from '../../support/shared.ts';
import { projects } from './project.ts';

const FOLDER = '../shared/inputs';
const project = projects();
const filesIn = (folder) =>
  Object.fromEntries(
    readdirSync(folder, { withFileTypes: true })
      .filter((one) => one.isFile())
      .map(({ name }) => [name, readFileSync(join(folder, name), 'utf8')]),
  );
const copyOf = (name) => project(filesIn(join(FOLDER, name)));
const node = (cwd, ...args) => spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
const orrery = (cwd, line) => node(cwd, resolve('dist/cli/orrery.js'), ...line.split(' '));

describeIfPresent(FOLDER, 'a reference project @slow', () => {
  test.each(['gate/compose-indentation', 'races/safari-recording'])(
    '%s passes',
    (name) => {
      expect(orrery(copyOf(name), 'run compose.yaml --seed 1').status).toBe(0);
    },
    60_000,
  );

  test('with a bulk request passes', () => {
    const folder = copyOf('gate/har-bulk-request');
    node(folder, 'make-har.cjs');
    expect(orrery(folder, 'run compose.yaml --seed 1').status).toBe(0);
  }, 60_000);

  test('with secrets reports none of them, and its repro still fails', () => {
    const folder = copyOf('gate/har-secrets');
    const search = orrery(folder, 'search compose.yaml --seed 1 --schedules 1 --jobs 1 --bail');
    const reports = filesIn(join(folder, 'orrery-report'));
    const repro = Object.keys(reports).find((name) => name.endsWith('.repro.json'));
    const again = orrery(folder, `run compose.yaml --faults orrery-report/${repro}`);
    expect([search.status, again.status]).toEqual([1, 1]);
    expect(JSON.stringify([search.output, again.output, reports]).match(/MADEUP\w*/g)).toBeNull();
  }, 180_000);
});
