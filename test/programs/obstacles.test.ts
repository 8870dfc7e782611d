/** The exploration of a search gets past roles, missing rows, rate limits and misleading names. */
import { expect, test } from '@jest/globals';
import { headerAdvice } from '../../programs/clients/sessions/setting-text.ts';
import { parseSequenceFile, sequenceFileText } from '../../cli/search/files/sequence-file.ts';
import { mailDomainRequiredBy } from '../../programs/clients/openapi/errors/mail-domain.ts';
import { wordsFor } from '../../programs/clients/rows/source-words.ts';
import { preparedRowTexts } from '../../sim/base/prepared-row.ts';
import { simulate } from './simulate.ts';

const run = (setup, options) =>
  simulate('test/programs/exploration', `setups.ts#${setup}`, { duration: '30s', ...options });
const explorations = new Map();
function explore(setup) {
  if (!explorations.has(setup)) explorations.set(setup, run(setup, { sequences: 'explore' }));
  return explorations.get(setup);
}
const working = ({ explored }) => explored.filter(({ rejection }) => rejection === undefined);
const writesOf = ({ sessions }, isReached) =>
  sessions[0].routes.flatMap(({ route, isWrite, succeeded }) => (isWrite && succeeded > 0 === isReached ? route : []));

/** By default, sends the same request twice at once, for each of the routes. */
async function races(setup, routes, wanted = 'same') {
  const { explored } = await explore(setup);
  const sequences = explored.filter(({ route }) => routes.includes(route));
  const experiment = async (stage, plan) => (await run(setup, { experiment: { stage, plan } })).experimented;
  const { batches } = await experiment('survey', { sequences, discovered: explored[0].discovered });
  const jobs = batches.flatMap(({ task }) => task.plan.jobs).filter(({ kind }) => kind === wanted);
  return (await experiment('batch', { ...batches[0].task.plan, jobs })).suspects.filter(
    ({ isHarmless }) => !isHarmless,
  );
}

test('rows are prepared only where the API offers no way, and only if they help @slow', async () => {
  const result = await explore('guild');
  const tablesOf = (route) =>
    result.explored
      .find((one) => one.route === route)
      .steps.map(({ rows = [] }) => rows.map(({ table }) => table).join());
  expect(writesOf(result, false)).toEqual(['POST /vaults/{id}/open']);
  expect(tablesOf('POST /tours/{id}/book')).toEqual(['users', '']);
  expect(tablesOf('POST /notices')).toEqual(['user_ranks']);
  expect(tablesOf('POST /huts/{id}/visit')).toEqual(['huts']);
  expect(tablesOf('POST /raffles/{id}/enter')).toEqual(['', '']);
  expect(tablesOf('PATCH /basket')).toEqual(['users', '', '']);
  expect(tablesOf('POST /vaults/{id}/open')).toEqual(['']);
}, 120_000);

test('the races behind the obstacles are found, and a proof repeats with its rows @slow', async () => {
  const routes = [
    'PATCH /basket',
    'POST /huts/{id}/visit',
    'POST /raffles/{id}/enter',
    'POST /tours/{id}/book',
    'POST /tours/{id}/sign-off',
  ];
  const suspects = await races('guild', [...routes, 'POST /tours', 'POST /notices']);
  expect([...new Set(suspects.map(({ route }) => route))].sort()).toEqual(routes);
  const prove = () => run('guild', { experiment: suspects.find(({ route }) => route.includes('huts')).proof });
  const proof = await prove();
  expect([proof.status, proof.digest]).toEqual(['violated', (await prove()).digest]);
  expect(preparedRowTexts(proof)).toEqual([expect.stringContaining('regions'), expect.stringContaining('huts')]);
}, 240_000);

test('a schedule prepares the rows of the sequence file, unless prepareRows is false @slow', async () => {
  const result = await explore('guild');
  const { discovered } = result.explored[0];
  const sequences = parseSequenceFile(sequenceFileText(result.explored), 'file', ['users']).map((one) => ({
    ...one,
    discovered,
    from: 0,
    until: 0,
  }));
  const replayed = await run('guild', { sequences, seed: 'other' });
  expect([replayed.status, writesOf(replayed, true)]).toEqual(['held', writesOf(result, true)]);
  const byApi = ['POST /clubs/{id}/join', 'POST /raffles/{id}/enter'];
  expect(writesOf(await run('untouchedGuild', { sequences }), true)).toEqual(byApi);
  expect(writesOf(await explore('untouchedGuild'), true)).toEqual(byApi);
}, 120_000);

test('rate limits, slow reads, expiring tokens and an approval of accounts cost no write @slow @long', async () => {
  expect(writesOf(await explore('strictGuild'), true)).toEqual(writesOf(await explore('guild'), true));
  expect((await explore('strictGuild')).sessions[0].advice.join()).not.toContain('`think`');
  expect((await races('strictGuild', ['POST /tours/{id}/book']))[0].route).toBe('POST /tours/{id}/book');
}, 240_000);

test.each(['approve', 'login'])(
  'a write counts when it is renamed to %s, and one that ends the session does not @slow',
  async (name) => {
    const routesOf = (result) => [...writesOf(result, true), ...working(result).map(({ route }) => route)];
    const expected = routesOf(await explore('guild')).map((route) => route.replace('sign-off', name));
    expect(routesOf(await explore(`guild#${name}`)).sort()).toEqual(expected.sort());
    expect(expected).not.toContain('POST /auth/depart');
  },
  120_000,
);

test('a constrained address, a role with a permission, and a rejected parameter cost no write @slow', async () => {
  expect(writesOf(await explore('campus'), false)).toEqual(['POST /posters']);
}, 120_000);

test('a row that is saved after its deletion needs no unique constraint @slow', async () => {
  const [{ proof }] = await races('campus', ['POST /memos/{id}/edit', 'DELETE /memos/{id}'], 'pair');
  const { verdicts } = await run('campus', { experiment: proof });
  expect(JSON.stringify(verdicts)).toContain('saves a deleted row');
}, 120_000);

test.each([
  ['Missing X-Tenant header', [], "{ 'x-tenant': '<its value>' }"],
  ['Forbidden', [{ in: 'header', name: 'X-Api-Key', prefix: '' }], "{ 'x-api-key': '<its value>' }"],
  ['Forbidden', [{ in: 'header', name: 'Authorization', prefix: 'Bearer ' }], undefined],
  ['x-given is wrong', [], undefined],
])('a denial "%s" with the security schemes %j advises the headers %s', (body, security, headers) => {
  const shared = { api: { security }, settings: { headers: { 'x-given': '1' }, values: {} }, hasLoggedIn: false };
  expect(/`headers: (.*)`/.exec(headerAdvice({ body }, shared) ?? '')?.[1]).toBe(headers);
});

test('no request is blamed for the crash of a job, and no field for a page about a missing route @slow', async () => {
  const { routeWarnings, sessions } = await explore('campus');
  expect(routeWarnings.map(({ subject }) => subject)).toEqual(['job']);
  expect(sessions[0].advice.at(-1)).toMatch(/`exclude: \['POST \/posters'\]`/);
}, 120_000);

test.each([
  [String.raw`email ~ '^.+@uni\.test$'::text`, 'uni.test'],
  [`email ~~* '%.edu'::text`, 'example.edu'],
  [`email !~~ '%@spam.test'::text`, undefined],
  [String.raw`email ~* '^.+@.+\.[a-z]{2,}$'::text`, undefined],
])('the mail domain for the constraint %s is %s', (check, domain) => {
  expect(mailDomainRequiredBy(`CHECK ((${check}))`)).toBe(domain);
});

test.each([
  [`if (req.user.role !== 'staff') fail('no');`, ['staff']],
  [`const ROLES = {\n  A: 'buyer',\n  B: 'seller' };`, ['buyer', 'seller']],
  [`(0, decorator_1.Roles)('editor'),`, ['editor']],
  [`app.post('/a', allow('admin'), a); app.post('/b', allow('clerk'), b);`, ['admin', 'clerk']],
])('the values for a role in %s', (source, expected) => {
  expect(wordsFor(source, 'rol')).toEqual(expected);
});

test.each(['3', '[{ table: a }]', '[{ table: a, where: {}, sett: {} }]', '[{ table: a, where: 1 }]'])(
  'the rows %s are rejected',
  (rows) => {
    const text = `users:\n  POST /a: [{ request: POST /a, rows: ${rows} }]`;
    expect(() => parseSequenceFile(text, 'file', ['users'])).toThrow(/POST \/a\[0\]\.rows/);
  },
);
