/** Runs the reference projects with recordings and lenient YAML. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { ORRERY } from '../../support/command.ts';
import { backends, projects } from './project.ts';

const project = projects();
const backend = backends();
const filesIn = (folder) =>
  Object.fromEntries(
    readdirSync(folder, { withFileTypes: true })
      .filter((one) => one.isFile())
      .map(({ name }) => [name, readFileSync(join(folder, name), 'utf8')]),
  );
const node = (cwd, ...args) => spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
const orrery = (cwd, line) => node(cwd, ORRERY, ...line.split(' '));

describe('a reference project @slow', () => {
  test('with a continued string that YAML would indent further passes', () => {
    const compose = `services:
  api:
    build: .
    ports: ['127.0.0.1:3000:3000']
    command: "node
    server.js"
`;
    expect(orrery(project({ 'compose.yaml': compose }), 'run compose.yaml --seed 1').status).toBe(0);
  }, 60_000);

  test('with a recording from Safari passes', () => {
    expect(orrery(backend('http/safari-recording'), 'run compose.yaml --seed 1').status).toBe(0);
  }, 60_000);

  test('with a bulk request passes', () => {
    const folder = backend('redis/har-bulk-request');
    node(folder, 'make-har.cjs');
    expect(orrery(folder, 'run compose.yaml --seed 1').status).toBe(0);
  }, 60_000);

  test('with secrets reports none of them, and its repro still fails', () => {
    const folder = backend('redis/har-secrets');
    const search = orrery(folder, 'search compose.yaml --seed 1 --schedules 1 --jobs 1 --bail');
    const reports = filesIn(join(folder, 'orrery-report'));
    const repro = Object.keys(reports).find((name) => name.endsWith('.repro.json'));
    const again = orrery(folder, `run compose.yaml --faults orrery-report/${repro}`);
    expect([search.status, again.status]).toEqual([1, 1]);
    expect(JSON.stringify([search.output, again.output, reports]).match(/MADEUP\w*/g)).toBeNull();
  }, 180_000);
});
