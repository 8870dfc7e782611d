import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';
import { CallGraph } from '../../explain/calls/call-graph.ts';
import { sourceOf } from '../../explain/calls/sources.ts';
import { simulate } from '../programs/simulate.ts';
import { underRandomFaults } from './under-faults.ts';
import { oneIn } from '../support/one-in.ts';

const FOLDER = fileURLToPath(new URL('postgres', import.meta.url));
const TIMEOUT = 180_000;

const statusesOf = ({ verdicts }) => verdicts.map(({ status }) => status);

/** Returns the output of all schedules, after checking that none lost an update and that deposits have virtual times. */
async function deposits(name) {
  const results = await underRandomFaults('postgres', `scenarios.ts#${name}`);
  expect(results.flatMap(statusesOf)).not.toContain('violated');
  expect(results.flatMap(statusesOf)).toContain('held');
  const lines = results.flatMap((result) => result.lines());
  const made = lines.filter((line) => line.startsWith('ok '));
  expect(made.length).toBeGreaterThan(2);
  for (const line of made) expect(JSON.parse(line.slice(3)).at).toMatch(/^2030-01-01T00:00/);
  return lines;
}

test(
  'pg: a pool loses updates in transactions without a row lock',
  async () => {
    const result = await simulate(FOLDER, 'scenarios.ts#unlocked', { duration: '1s' });
    expect(statusesOf(result)).toEqual(['violated']);
  },
  TIMEOUT,
);

test('pg: a pool loses no update with FOR UPDATE, under random faults', () => deposits('locked'), TIMEOUT);

test(
  'postgres: pipelined transactions and LISTEN, under random faults @long',
  async () => {
    expect(await deposits('postgresJs')).toContainEqual(expect.stringMatching(/^notified /));
  },
  TIMEOUT,
);

test(
  'drizzle-orm: migrates at start-up and runs transactions, under random faults @long',
  () => deposits('drizzle'),
  TIMEOUT,
);

test(
  '@prisma/client: serializable interactive transactions through the pg adapter, under random faults @long',
  async () => {
    // Generating needs no schema engine, but the command downloads one unless it is given a path.
    const env = { ...process.env, CHECKPOINT_DISABLE: '1', PRISMA_SCHEMA_ENGINE_BINARY: process.execPath };
    const cli = fileURLToPath(new URL('node_modules/prisma/build/index.js', import.meta.url));
    execFileSync(process.execPath, [cli, 'generate', '--no-hints'], { cwd: FOLDER, env });
    // P2034 is a serialization failure.
    expect(await deposits('prisma')).toContain('error P2034');
    const { callLog } = await simulate(FOLDER, 'scenarios.ts#prismaLines', { duration: '2s', explain: true });
    // The second batch of a tick has no line, rather than that of the first.
    expect([...new Set(callLog.calls.map(({ userFrame }) => callLog.frames[userFrame]?.line))]).toEqual([
      7,
      8,
      undefined,
    ]);
  },
  TIMEOUT,
);

test(
  'pg-boss: two instances create the schema and work on delayed jobs, under random faults @long',
  async () => {
    const results = await underRandomFaults('postgres', 'scenarios.ts#pgBoss');
    const done = results.map((result) =>
      result
        .lines()
        .filter((line) => line.startsWith('done '))
        .map((line) => line.split(' ')),
    );
    expect(done.flat().length).toBeGreaterThan(5);
    for (const jobs of done) expect(new Set(jobs.map(([, id]) => id)).size).toBe(jobs.length);
    for (const [, , , delay] of done.flat()) expect(Number(delay)).toBeGreaterThanOrEqual(1000);
  },
  TIMEOUT,
);

test('ioredis: caches rows that pg stores in PostgreSQL, under random faults', () => deposits('cached'), TIMEOUT);

test(
  'postgres: pools share the embedded PGlite under random faults, until transactions overlap @long',
  async () => {
    await deposits('embedded');
    const { verdicts } = await simulate(FOLDER, 'scenarios.ts#overlapping', { duration: '1s' });
    expect(verdicts.map(({ message }) => message).join()).toMatch(/one session.*Install PostgreSQL/);
    expect(statusesOf({ verdicts })).not.toContain('held');
  },
  TIMEOUT,
);

oneIn(2, ['migratedServer', 'migratedPglite'])(
  'drizzle: migrates in a set-up step (%s)',
  async (name) => {
    const result = await simulate(FOLDER, `scenarios.ts#${name}`, { duration: '1s' });
    expect(statusesOf(result)).toEqual(['held']);
    expect(result.lines()).toContainEqual(expect.stringMatching(/^ok /));
  },
  TIMEOUT,
);

test(
  'postgres: the violation about a rejected statement has its line',
  async () => {
    const lines = readFileSync(`${FOLDER}/rejected.mjs`, 'utf8').split('\n');
    const routes = lines.flatMap((text, i) => {
      const path = /\/\/ (\/\w+)$/.exec(text)?.[1];
      return path === undefined ? [] : { key: `server-error GET ${path}`, line: i + 1 };
    });
    expect(routes).toHaveLength(5);
    for (const { key, line } of routes) {
      const intended = Object.fromEntries(
        routes.flatMap((one) => (one.key === key ? [] : [[one.key, 'Tested alone.']])),
      );
      const options = { duration: '4s', explain: true, intended, settings: { defaultChecks: {} } };
      const result = await simulate(FOLDER, 'scenarios.ts#rejected', options);
      const { witness } = result.verdicts.find(({ status }) => status === 'violated');
      const { error, frames } = sourceOf(new CallGraph(result), witness.source);
      expect([error, frames[0]]).toMatchObject([expect.stringContaining('ERROR'), { file: 'rejected.mjs', line }]);
    }
  },
  TIMEOUT,
);
