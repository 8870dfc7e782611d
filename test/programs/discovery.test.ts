import { cpSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { withTemplates } from '../../programs/clients/discovery/served-routes.ts';
import { mailDomainIn } from '../../programs/clients/openapi/errors/mail-domain.ts';
import { columnValuesIn } from '../../services/postgres/sql/column-values.ts';
import { sequencesFor } from '../../sim/search/strategies/choose-sequences.ts';
import { makeFolder } from '../support/folders.ts';
import { simulate } from './simulate.ts';

const run = (setup, options) =>
  simulate('test/programs/discovery', `setups.ts#${setup}`, { duration: '30s', sequences: 'explore', ...options });
const reached = ({ sessions }) => sessions[0].routes.flatMap(({ route, succeeded }) => (succeeded > 0 ? route : []));

test('fields come from reads and from columns, and their sequences work without observation @slow', async () => {
  const result = await run('depot');
  const unreached = result.sessions[0].routes.filter(({ succeeded }) => succeeded === 0);
  expect(unreached).toMatchObject([{ route: expect.stringContaining('legacy'), sent: 0, isWrite: true }]);
  const stepsOf = (route) => result.explored.find((one) => one.route === route).steps;
  expect(stepsOf('POST /quotes')).toMatchObject([{ body: { via: 'road', origin: 'north', area: 77 } }]);
  expect(stepsOf('POST /dispatch')[0]).toMatchObject({ request: 'POST /crates', user: 'admin' });
  const sequences = result.explored.map((one) => ({ ...one, from: 0, until: 0 }));
  expect(reached(await run('depot', { sequences, seed: 'other' }))).toEqual(reached(result));
}, 60_000);

test('values come from the program, harmful guesses are undone, and unknown handlers are listed @slow', async () => {
  const result = await run('studio');
  const writes = ['/auth/login', '/beta/count', '/in/films', '/in/trips', '/in/tilt/{way}', '/in/shy'];
  const all = expect.arrayContaining(writes.map((path) => `POST ${path}`));
  expect(reached(result)).toEqual(all);
  expect(result.sessions[0].routes.find(({ route }) => route === 'POST /in/lockers').status).toBe(400);
  const [trip] = result.explored.find(({ route }) => route === 'POST /in/trips').steps;
  expect(trip.body).toEqual({ goal: 'north', remark: expect.not.stringMatching('north') });
  const unknown = result.diagnostics.filter(({ code }) => code === 'unknown-routes');
  expect(unknown.map(({ subject }) => subject)).toEqual(['/rpc', '/proxy']);
  const sequences = result.explored.map((one) => ({ ...one, from: 0, until: 0 }));
  expect(reached(await run('studio', { sequences, seed: 'other' }))).toEqual(all);
}, 60_000);

test.each([
  ['ann@example.com must end with @campus.test.', 'campus.test'],
  [String.raw`must match /^.+@uni\\.test$/`, 'uni.test'],
  ['Allowed domains: a.test, b.test', 'a.test'],
  ['Use a .edu address', 'example.edu'],
  ['ann@example.com is taken, write to help@shop.test', undefined],
  ['body.email is invalid at node_modules/@nestjs/core/index.js', undefined],
  ['The avatar must be a .png file', undefined],
])('the mail domain in "%s" is %s', (response, domain) => {
  expect(mailDomainIn(response, 'ann@example.com')).toBe(domain);
});

test('a user logs in through a library behind a wildcard @slow', async () => {
  const folder = makeFolder('discovery');
  try {
    // The adapter recognises the library by the path of its file.
    cpSync('test/programs/discovery/wildcard-login.cjs', join(folder, 'better-auth/dist/index.cjs'));
    symlinkSync(resolve('node_modules'), join(folder, 'node_modules'));
    writeFileSync(join(folder, 'package.json'), '{}');
    writeFileSync(
      join(folder, 'setups.ts'),
      `export * from ${JSON.stringify(resolve('test/programs/discovery/setups.ts'))};`,
    );
    const result = await simulate(folder, 'setups.ts#wildcardLogin', { duration: '10s', sequences: 'explore' });
    expect(reached(result)).toEqual(['POST /notes', 'POST /id/sign-up/email', 'POST /id/sign-in/email']);
  } finally {
    rmSync(folder, { recursive: true });
  }
}, 60_000);

test('a creation that starts a session is the sign-up, and its name fills paths @slow', async () => {
  const result = await run('diary');
  const all = [
    'DELETE /entries/{id}',
    'GET /entries',
    'PATCH /users/{username}',
    'POST /entries',
    'POST /users',
    'PUT /entries/{id}',
  ];
  expect(reached(result).sort()).toEqual(all);
  const sequences = result.explored.map((one) => ({ ...one, from: 0, until: 0 }));
  const replayed = await run('diary', { sequences, seed: 'other' });
  expect([replayed.status, reached(replayed).sort()]).toEqual(['held', all]);
}, 60_000);

test('a cookie in every response makes no creation a sign-up @slow', async () => {
  const { explored } = await run('tracking');
  expect(explored.find(({ route }) => route === 'POST /users').steps).toMatchObject([{ request: 'POST /users' }]);
}, 60_000);

test('a user pauses after a failed login @slow', async () => {
  const sequences = [{ load: 'users', route: 'steps', steps: [], from: 0, until: 3_000_000 }];
  const { sessions } = await run('brokenLogin', { duration: '4s', sequences });
  expect(sessions[0].routes.find(({ route }) => route === 'PUT /sessions').sent).toBeLessThan(40);
}, 60_000);

test('a program cannot tell an observed body from a plain one @slow', async () => {
  const result = await run('mirror');
  expect(reached(result)).toEqual(['POST /mirror']);
  for (const [observed, plain] of result.lines('api').map((line) => JSON.parse(line))) expect(observed).toEqual(plain);
}, 60_000);

test.each([
  ['documented', 'held', ['GET /stock', 'POST /stock', 'POST /returns']],
  ['onlySteps', 'held', ['POST /stock']],
  ['readOnly', 'held', ['GET /stock']],
  ['middleware', 'undecided', ['GET /stock']],
  ['notExplored', 'undecided', ['GET /']],
])(
  '%s is %s @slow',
  async (setup, status, routes) => {
    const result = await run(setup, { duration: '3s', sequences: undefined });
    expect([result.status, reached(result)]).toEqual([status, routes]);
  },
  60_000,
);

test("the routes overrule the document's base path @slow", async () => {
  const { explored } = await run('documented');
  expect(explored.find(({ route }) => route === 'POST /stock').steps[0].request).toBe('POST /stock');
}, 60_000);

test('each schedule gets the discovered routes once', () => {
  const all = ['a', 'b', 'c', 'd'].map((name) => ({ route: `POST /${name}`, ...(name === 'a' && { discovered: {} }) }));
  for (const seed of ['1/0', '1/1', '1/2'])
    expect(sequencesFor(all, seed).findLastIndex(({ discovered }) => discovered)).toBe(0);
});

test.each([
  ['PUT', '/a/:id(\\d+)/:part?', ['PUT /a/{id}/{part}']],
  ['PUT', '/a{/:id}', ['PUT /a/{id}']],
  ['PUT', '/a/:from-:to', ['PUT /a/{from}-{to}']],
  ['PUT', '/files/*name', ['PUT /files/{path}']],
  ['ALL', '/a', ['GET /a', 'POST /a']],
  ...['*', '/{*rest}', '/a{/*rest}', '/(.*)', '/a/:rest*'].map((path) => ['ALL', path, []]),
  ['HEAD', '/a', []],
])('the templates of %s %s', (method, path, expected) => {
  expect(withTemplates([{ method, path }]).map((one) => `${one.method} ${one.path}`)).toEqual(expected);
});

test.each([
  [
    `INSERT INTO "public"."Car" ("id","seatCount","kind") VALUES (DEFAULT,4,CAST('a'::text AS "Kind"))`,
    ['Car.seatCount: 4', 'Car.kind: a'],
  ],
  [
    `SELECT 1 FROM "cars" AS "Car" JOIN owners o ON o.id = "Car".owner WHERE "Car"."plate" = 'a' LIMIT 1`,
    ['cars.plate = a'],
  ],
  [`SELECT * FROM "public"."Car" WHERE ("public"."Car"."id" IN (7))`, ['Car.id = 7']],
  [
    `update cars set km = km + 5, name = 'a' where id = any('{"7","8"}') and km >= 2`,
    ['cars.km: 5', 'cars.name: a', 'cars.id = 7', 'cars.km: 2'],
  ],
])('the columns of the values in %s', (sql, expected) => {
  const texts = columnValuesIn(sql).map(
    ({ tables, column, isCondition, value }) => `${tables.join()}.${column}${isCondition ? ' =' : ':'} ${value}`,
  );
  expect(texts).toEqual(expected);
});
