/** The commands that take a Compose file as their scenario, in projects without Orrery installed. */
import { readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { runOrrery } from '../../support/command.ts';
import { API, projects } from './project.ts';
import { oneIn } from '../../support/one-in.ts';

const project = projects();
const orrery = (cwd, line) => runOrrery(line.split(' '), { cwd });
const digestOf = ({ stdout }) => /\b[\da-f]{16}\b/.exec(stdout)[0];

test('a Compose file has the digest of the scenario that init --from writes in another checkout @slow @long', () => {
  const files = { 'compose.override.yaml': 'x-orrery: { load: { users: 1, steps: [{ request: GET /a }] } }' };
  const direct = orrery(project(files), 'run compose.yaml');
  const other = project(files);
  expect(direct.status).toBe(0);
  orrery(other, 'init test --from compose.yaml');
  expect(digestOf(orrery(other, 'run test/compose.orrery.ts'))).toBe(digestOf(direct));
}, 120_000);

oneIn(3, [
  ['dies late', "setTimeout(() => { throw new Error('no licence'); }, 3000)", 'run', /no licence/],
  ['exits', String.raw`console.error('\x1b[33mMissing\x1b[0m KEY'); process.exit(2)`, 'search', /code 2: Missing KEY/],
  ['listens elsewhere', "require('http').createServer().listen(4321)", 'search', /4321/],
])(
  'an application that %s is undecided, with the cause @slow',
  (_, code, command, cause) => {
    const { status, stdout, stderr } = orrery(project({ 'server.js': code }), `${command} compose.yaml`);
    expect([status, stdout + stderr]).toEqual([3, expect.stringMatching(cause)]);
  },
  120_000,
);

test('the written scenario of a project with an unsupported database does not run @slow', () => {
  const folder = project({ 'compose.yaml': `${API}  db: { image: mysql }` });
  orrery(folder, 'init --from compose.yaml');
  expect(orrery(folder, 'run compose.orrery.ts')).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('MySQL'),
  });
}, 120_000);

test('a finding replays from its repro @slow', () => {
  const folder = project({
    'server.js': "require('http').createServer((_, r) => r.end()).listen(3000); setTimeout(() => a.b, 2000);",
  });
  const found = orrery(folder, 'search compose.yaml --seed 1 --schedules 1 --no-shrink --jobs 1 --futures 0');
  expect([found.status, found.stdout]).toEqual([1, expect.stringContaining('server.js:1')]);
  expect(orrery(folder, 'replay last')).toMatchObject({
    status: 0,
    stdout: expect.stringContaining('a is not defined'),
  });
}, 120_000);

test.each([
  ['a server', API, "require('http').createServer((_, r) => r.end()).listen(3000);"],
  ['a worker', 'services: { api: { build: ., restart: always } }', ''],
])(
  '%s that exits with an error without any fault fails the run @slow',
  (_, compose, code) => {
    const folder = project({
      'compose.yaml': compose,
      'server.js': `${code} setTimeout(() => process.exit(7), 35000)`,
    });
    expect(orrery(folder, 'run compose.yaml')).toMatchObject({ status: 1, stdout: expect.stringContaining('code 7') });
  },
  120_000,
);

test('a header with {{unique}} is sent without a document or steps @slow', () => {
  const folder = project({
    'compose.yaml': `${API}x-orrery: { load: { think: 5s, headers: { key: '{{unique}}' } } }`,
    'server.js':
      "require('http').createServer(({ headers }, r) => r.writeHead(headers.key ? 200 : 500).end()).listen(3000);",
  });
  expect(orrery(folder, 'run compose.yaml').status).toBe(0);
}, 120_000);

test('SQL files run between the commands of the set-up, and their errors have a line @slow @long', () => {
  const folder = project({
    'compose.yaml': `${API}  db: { image: postgres, environment: [POSTGRES_HOST_AUTH_METHOD=trust] }
x-orrery:
  load: { users: 1, think: 5s }
  setup: [a.sql, node job.js, b.sql, b.sql, node job.js, c.sql]
  checks: { in order: "select 1 from log having string_agg(step, '' order by n) is distinct from 'ajbbjc'" }`,
    'a.sql':
      "create table log (step text, n serial, id uuid unique default gen_random_uuid()); insert into log values ('a')",
    'b.sql': "insert into log values ('b')",
    'c.sql': "insert into log values ('c')",
    'job.js': `const pool = new (require('pg').Pool)({ host: 'db', user: 'postgres' });
      pool.query("insert into log values ('j')").then(() => pool.end());`,
  });
  symlinkSync(resolve('node_modules'), join(folder, 'node_modules'), 'junction');
  const { status, stdout, stderr } = orrery(folder, 'run compose.yaml');
  expect([status, status && stdout + stderr]).toEqual([0, 0]);
  writeFileSync(join(folder, 'c.sql'), 'select 1;\nselect missing');
  expect(orrery(folder, 'run compose.yaml')).toMatchObject({ status: 2, stderr: expect.stringContaining('c.sql:2') });
}, 120_000);

test('merged and resumed searches have the warnings and operations of a whole one @slow @long', () => {
  const folder = project({
    'compose.yaml': `${API}x-orrery: { load: { users: 1, think: 2s, steps: [{ request: GET /a }, { request: GET /b }] } }`,
    'orrery.known.yaml': '- { scenario: compose, warning: server-error, subject: GET /b, reason: It is known. }',
    'server.js':
      "require('http').createServer(({ url }, r) => r.writeHead(url === '/b' ? 500 : 200).end()).listen(3000);",
  });
  const search = (flags) => orrery(folder, `search compose.yaml --seed 1 --jobs 1 --no-shrink --futures 0 ${flags}`);
  const fileIn = (out) =>
    join(
      out,
      readdirSync(join(folder, out)).find((name) => name.endsWith('.search.json')),
    );
  const coverageIn = (out) => JSON.parse(readFileSync(join(folder, fileIn(out)), 'utf8')).coverage;
  search('--schedules 2 --out whole');
  const { sessions, routeWarnings } = coverageIn('whole');
  expect(sessions[0].routes).toMatchObject([{ route: 'GET /a' }, { route: 'GET /b', succeeded: 0, status: 500 }]);
  expect(routeWarnings).toMatchObject([{ subject: 'GET /b' }]);
  for (const shard of [1, 2]) search(`--schedules 2 --shard ${shard}/2 --out shard${shard}`);
  search('--schedules 1 --out resumed');
  const outputs = {
    merged: orrery(folder, `merge ${fileIn('shard2')} ${fileIn('shard1')} --out merged/all.search.json`),
    resumed: search('--schedules 2 --out resumed --resume'),
  };
  for (const [out, { stdout, stderr }] of Object.entries(outputs)) {
    expect(stdout + stderr).toContain('GET /b responds');
    expect(coverageIn(out)).toMatchObject({ sessions, routeWarnings });
  }
}, 240_000);
