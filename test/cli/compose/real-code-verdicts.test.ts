/** Searches small backends from the command line, and checks their findings. */
import { readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { runOrrery } from '../../support/command.ts';
import { API, backends, projects } from './project.ts';
import { oneIn } from '../../support/one-in.ts';

const project = projects();
const backend = backends();
const SEARCH = 'search compose.yaml --seed 1 --jobs 1 --pages quick --schedules 0';

function search(cwd) {
  symlinkSync(resolve('node_modules'), join(cwd, 'node_modules'));
  const { status } = runOrrery(SEARCH.split(' '), { cwd });
  const folder = join(cwd, 'orrery-report');
  const file = readdirSync(folder).find((name) => name.endsWith('.search.json'));
  return { ...JSON.parse(readFileSync(join(folder, file), 'utf8')), status };
}

const DATABASE = `  db:
    image: postgres:15
    environment: { POSTGRES_PASSWORD: test }
    volumes: ['./schema.sql:/docker-entrypoint-initdb.d/schema.sql']`;

const SERVER = `const db = new (require('pg').Pool)({ host: 'db', user: 'postgres', password: 'test' });
const redis = new (require('ioredis'))({ host: 'cache' });
const load = async () => (await db.query('select n from tally')).rows[0].n;
const store = async (n) => void (await db.query('update tally set n = $1', [n]));
async function raise(amount) {
  const n = await load();
  await store(n + amount);
}
async function publish(sql) {
  await redis.del('page');
  await db.query(sql);
}
const routes = {
  '/a': async () => void (await raise(1)),
  '/b': async () => void (await raise(2)),
  '/c': async () => void (await store((await load()) + 3)),
  '/d': async () => void (await db.query('update tally set n = n + 4 where id in (select id from tally)')),
  '/x': async () => void (await publish('update page set x = x + 1')),
  '/y': async () => void (await publish('update page set y = y + 1')),
  async '/page'() {
    const cached = await redis.get('page');
    if (cached) return cached;
    const text = JSON.stringify((await db.query('select * from page')).rows);
    await redis.set('page', text);
    return text;
  },
};
require('http').createServer(async ({ url }, response) => response.end(await routes[url]?.())).listen(3000);`;

test('a bug in a shared function is one finding, and the same mistake in another function is a second @slow @long', () => {
  const { findings } = search(
    project({
      'server.js': SERVER,
      'schema.sql': `create table tally (id int primary key, n int); insert into tally values (1, 0);
        create table page (id int primary key, x int, y int); insert into page values (1, 0, 0);`,
      'compose.yaml': `${API}  cache: { image: 'redis:7' }
${DATABASE}
x-orrery:
  defaultChecks: { partialWrites: false }
  load:
    steps: [{ request: GET /page }, ${[...'abcdxy'].map((name) => `{ request: POST /${name} }`)}]`,
    }),
  );
  expect(findings.map(({ experiment: { route, otherRoutes = [] } }) => [route, ...otherRoutes].join()).sort()).toEqual([
    'POST /a,POST /b',
    'POST /c',
    'POST /x,POST /y',
  ]);
}, 240_000);

test('the rows that a program writes at each start are no effect of a request that crashed it @slow @long', () => {
  const { status, experiments } = search(
    project({
      'server.js': `const db = new (require('pg').Pool)({ host: 'db', user: 'postgres', password: 'test' });
const handle = async (_, response) => {
  await db.query('update tally set n = n + 1 where exists (select from boots)');
  response.end();
};
db.query('insert into boots values (random() * 1e6)').then(() => require('http').createServer(handle).listen(3000));`,
      'schema.sql':
        'create table boots (n int); create table tally (id int primary key, n int); insert into tally values (1, 0);',
      'compose.yaml': `services:
  api: { build: ., restart: always, ports: ['3000:3000'] }
${DATABASE}
x-orrery:
  load: { steps: [{ request: POST /a }] }`,
    }),
  );
  expect({ status, ...experiments }).toMatchObject({
    status: 0,
    tested: ['POST /a'],
    untested: [{ subject: 'boots' }],
  });
}, 120_000);

test('spent coins, a time that is set once and a lost second line are findings, unlike their harmless twins @slow @long', () => {
  const { findings, experiments } = search(backend('http/harmless-or-not'));
  expect(findings.map(({ experiment, message }) => `${experiment.route}: ${message}`).sort()).toEqual([
    expect.stringMatching(/^POST \/lines: .*baskets\.ordered/),
    expect.stringMatching(/^POST \/spend: .*purses\.coins/),
    expect.stringMatching(/^POST \/trash: .*files\.deleted_at/),
  ]);
  expect(experiments.harmless.map(({ route, code }) => `${route} ${code}`)).toEqual(
    expect.arrayContaining(['POST /dim status-only', 'POST /pay status-only', 'POST /visit timestamp']),
  );
}, 120_000);

test('a search that tested only the sign-up reports the real rejection, and fails for a crash of its exploration @slow @long', () => {
  const { status, experiments, coverage } = search(backend('express/only-sign-up'));
  expect([status, experiments.tested]).toEqual([1, ['POST /auth/register']]);
  const [{ routes, advice }] = coverage.sessions;
  expect(routes.find(({ route }) => route === 'POST /lockers').status).toBe(400);
  expect(advice).toContainEqual(expect.stringMatching(/^POST \/lockers .*400.*`values`/));
  expect(coverage.routeWarnings).toContainEqual(expect.objectContaining({ subject: 'DELETE /alarm' }));
}, 120_000);

describe('backends with one known result', () => {
  function expectFinding(name, oracle, data) {
    const { status, findings } = search(backend(name));
    expect(status).toBe(1);
    expect(findings[0]).toMatchObject({
      experiment: { oracle },
      identities: [{ data: expect.arrayContaining([data]) }],
    });
  }

  test.each([
    ['http/column-name-hides-bug', 'fault', 'raffles.entries'],
    ['http/redis-check-then-act', 'race', 'room:guests.value'],
    ['http/cache-of-function', 'cache', 'shop:*'],
  ])('%s has a finding @slow', expectFinding, 120_000);

  test.each([
    ['http/table-name-hides-bug', 'race', 'catalog.stock'],
    ['http/event-store', 'race', 'account_events.total'],
    ['http/race-inside-statement', 'race', 'stays'],
    ['http/background-hides-column', 'race', 'savings.amount'],
    ['http/limit-of-idempotent-write', 'race', 'guests'],
    ['http/time-as-value', 'race', 'meters.paid_until'],
    ['express/get-that-writes', 'race', 'payouts'],
    ['express/race-after-ten-calls', 'race', 'claims'],
    ['express/insert-during-closing', 'race', 'vans.departed_with'],
    ['express/table-named-catalog', 'race', 'catalog.sold'],
    ['express/guest-session-cache', 'race', 'baskets.items'],
    ['express/table-created-on-first-use', 'race', 'jars.coins'],
  ])('%s has a finding @slow @long', expectFinding, 120_000);

  oneIn(4, [
    ['http/name-causes-alarm', []],
    ['http/ignore-advice', ['lock:bin']],
    ['http/polled-redis-queue', []],
    ['http/bookkeeping-of-failure', []],
    ['express/first-visit-false-alarm', []],
  ])(
    '%s passes @slow',
    (name, ignorable) => {
      const { status, experiments } = search(backend(name));
      expect(status).toBe(0);
      expect(experiments.tested).toHaveLength(1);
      expect(experiments.harmless.flatMap(({ ignore }) => ignore)).toEqual(ignorable);
    },
    120_000,
  );
});
