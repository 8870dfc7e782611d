import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { isEdited, parseSequenceFile, sequenceFileText } from '../../cli/search/files/sequence-file.ts';
import { valueLike } from '../../programs/clients/exploration/fresh-values.ts';
import { KeyedRandom } from '../../sim/index.ts';
import { sequencesFor } from '../../sim/search/strategies/choose-sequences.ts';
import { simulate } from './simulate.ts';

const run = (setup, options) =>
  simulate('test/programs/exploration', `setups.ts#${setup}`, { duration: '30s', ...options });
const routesOf = ({ sessions }) => sessions.flatMap(({ routes }) => routes);
const unreached = (result) => routesOf(result).flatMap(({ route, succeeded }) => (succeeded === 0 ? route : []));
const requestsOf = ({ steps }) => steps.map(({ request }) => request.replace(/\{\{.*\}\}/, '*'));

let explored;
const exploredMarket = () => (explored ??= run('market', { sequences: 'explore' }));
const sequenceOf = async (start) => (await exploredMarket()).explored.find(({ route }) => route.startsWith(start));

/** Replays one sequence in a new run, which has none of the exploration's users or data. */
async function replayed(setup, sequence) {
  const result = await run(setup, { seed: 'other', sequences: [{ ...sequence, from: 5e6, until: 15e6 }] });
  return { result, ...routesOf(result).find(({ route }) => sequence.route.split(' at ')[0] === route) };
}

test("one user's login and ids work across services only with explore @slow", async () => {
  expect(unreached(await exploredMarket())).toEqual([]);
  expect(unreached(await run('separate', { duration: '5s' }))).toContain('POST /cart/lines');
}, 60_000);

test('a sequence has the writes that it needs without naming them, and no others @slow', async () => {
  const checkout = await sequenceOf('POST /checkout');
  expect(requestsOf(checkout)).toEqual(['POST /articles', 'POST /cart/lines', 'POST /checkout']);
  expect(checkout.steps[0]).toMatchObject({ user: 'seller', capture: { articleId: 'art_no' } });
  expect((await sequenceOf('POST /gifts')).steps).toMatchObject([{ body: { recipientEmail: '{{other.email}}' } }]);
  expect(requestsOf(await sequenceOf('POST /payouts'))).toEqual(['POST /charges', 'POST /payouts']);
  expect(requestsOf(await sequenceOf('POST /transfers'))).toEqual([
    'POST /wallets',
    'POST /wallets/*/deposits',
    'POST /transfers',
  ]);
}, 60_000);

test.each(['POST /checkout', 'POST /transfers', 'POST /teams'])(
  '%s succeeds repeatedly in a short run @slow',
  async (route) => {
    const { result, succeeded } = await replayed('market', await sequenceOf(route));
    expect(succeeded).toBeGreaterThan(8);
    expect(result.operations.length).toBeLessThan(130);
    expect(result.operations.filter(({ invokedAt, afterLoad }) => invokedAt > 16e6 && !afterLoad)).toEqual([]);
    expect(result.status).toBe('held');
  },
  60_000,
);

test('a service that a schedule sends nothing to does not leave it undecided @slow', async () => {
  const { result } = await replayed('withWorker', await sequenceOf('POST /transfers'));
  expect(result.status).toBe('held');
}, 60_000);

test('the advice names the route and the field that block most others @slow', async () => {
  const result = await run('blocked', { sequences: 'explore' });
  const advice = result.sessions.flatMap((one) => one.advice).filter((line) => line.includes('POST /articles'));
  expect(advice).toEqual([expect.stringMatching(/blocks 2 .*\blabel\b/)]);
  expect(routesOf(result).find(({ route }) => route === 'POST /cart/lines').reason).toContain('POST /articles');
  expect(result.explored.find(({ route }) => route.startsWith('POST /articles')).rejection).toMatch(/^400/);
}, 60_000);

test('the advice to list steps ends once they reach the route @slow', async () => {
  const adviceOf = async (setup) => (await run(setup, { sequences: 'explore' })).sessions[0].advice;
  expect(await adviceOf('vouchers')).toEqual([expect.stringMatching(/POST \/redemptions.*steps/)]);
  expect(await adviceOf('vouchersWithSteps')).toEqual([]);
}, 60_000);

test("keys, enums, seeded rows and an undocumented body come from the database's schema @slow", async () => {
  const result = await run('billing', { sequences: 'explore' });
  expect(unreached(result)).toEqual([]);
  expect(result.explored[0].steps[0].body).toEqual({ region: 'north', plan: 'basic' });
  expect((await replayed('billing', result.explored[0])).succeeded).toBeGreaterThan(8);
}, 120_000);

test('only the deletion of a real id counts, and a switch is left out @slow', async () => {
  const result = await run('forum', { sequences: 'explore' });
  expect(unreached(result)).toEqual(['POST /maintenance', 'DELETE /flags/{id}']);
  expect(result.lines('api')).toContain('deleted');
}, 60_000);

test('the advice names a write that has switched the application off @slow', async () => {
  const { sessions } = await run('trap', { sequences: 'explore' });
  expect(sessions[0].advice).toEqual([expect.stringMatching(/POST \/halt.*exclude/)]);
}, 60_000);

test('loads that share their users must agree on them @slow', async () => {
  await expect(run('unequal')).rejects.toThrow(/many.*users/s);
}, 60_000);

test('schedules have few sequences, and every sequence gets its turn', () => {
  for (const count of [1, 2, 3, 8, 16, 31]) {
    const all = Array.from({ length: 2 * count }, (_, i) => ({ route: `${i < count ? 'POST' : 'GET'} /${i}` }));
    const chosen = Array.from({ length: count }, (_, k) => sequencesFor(all, `1/d${k}`));
    expect(Math.max(...chosen.map(({ length }) => length))).toBeLessThanOrEqual(4);
    expect(new Set(chosen.flat()).size).toBe(all.length);
    expect(sequencesFor(all, '1/s')).toEqual(all);
  }
});

test('a new value has the shape of its sample', () => {
  const random = new KeyedRandom('1', 'values').at(0);
  const like = (sample, pass = 0) => valueLike(sample, pass, random);
  expect(like('AB12cx')).toMatch(/^[A-Z]{2}\d\d[a-z]{2}$/);
  expect(like('0b9e3c1a-5d2f-4c7e-9a10-3f6b8d2e4c51')).toMatch(/^[\da-f-]{14}4[\da-f]{3}-9[\da-f-]{16}$/);
  expect(like('14152340007')).toMatch(/^141523\d{5}$/);
  expect(new Set([like('abcdefgh'), like('abcdefgh')]).size).toBe(2);
  expect(like('2030-01-31', 1) > like('2030-01-31', 0)).toBe(true);
});

const fileOf = (body, rejection) =>
  sequenceFileText([
    { load: 'users', route: 'POST /a', steps: [{ request: 'POST /a', body }] },
    { load: 'users', route: 'POST /b', steps: [{ request: 'POST /b', body }], rejection },
  ]);

test('the file of sequences gives back any data, and leaves out rejected attempts', async () => {
  const data = fc.jsonValue({ maxDepth: 2, stringUnit: 'grapheme' }).map((one) => JSON.parse(JSON.stringify([one])));
  const lines = fc.string({ unit: fc.constantFrom('a', '\n', '\r', '#', ': ', ' ', '"') });
  const property = fc.property(fc.tuple(data, lines), lines, (body, rejection) => {
    fc.pre(!JSON.stringify(body).includes('__proto__'));
    const text = fileOf(body, rejection);
    expect(isEdited(text)).toBe(false);
    expect(parseSequenceFile(text, 'file', ['users']).map(({ steps }) => steps[0].body)).toEqual([body]);
  });
  await fc.assert(property, { seed: 1, numRuns: 100 });
});

test('saving the file on Windows is no edit, and a wrong edit names its place', () => {
  const text = fileOf({ n: 1 }, '400');
  const parse = (edited) => parseSequenceFile(edited, 'file', ['users']);
  expect(isEdited(text.replaceAll('\n', '\r\n'))).toBe(false);
  expect(isEdited(text.replace('n: 1', 'n: 2'))).toBe(true);
  expect(() => parse(text.replace('body', 'bdoy'))).toThrow(/users\.POST \/a\[0\].*body/s);
  expect(() => parse(text.replace('users:', 'people:'))).toThrow(/people/);
  expect(() => parse(text.replace('n: 1 }', "n: '{{id}}' }, capture: { id: id }"))).toThrow(/\{\{id\}\}/);
});
