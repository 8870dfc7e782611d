import { expect, test } from '@jest/globals';
import { simulate } from './simulate.ts';

const MESSAGE = '<abcdefghij>';
const PROGRAMS = { server: { main: 'chunks.mjs', args: ['server'] }, client: { main: 'chunks.mjs' } };

const run = (fields) =>
  simulate('test/programs/network', PROGRAMS, { duration: '1s', faults: [{ kind: 'split-writes', at: 0, ...fields }] });

test('writes are split and merged, and every byte arrives in order before the end of the stream', async () => {
  const { lines, faults, digest } = await run({});
  expect(lines('server').join('')).toBe(MESSAGE.repeat(14));
  expect(lines('server')).toContainEqual(expect.stringMatching(/^[a-j]+><[a-j]*$/));
  expect(faults[0].effects).toBe(14);
  expect((await run({})).digest).toBe(digest);
});

test('a reset delivers part of a write, fails both ends and spares the next connection', async () => {
  const { lines } = await run({ reset: true });
  const [part, error, ...rest] = lines('server');
  expect(part).toMatch(/^<[a-j]*$/);
  expect([error, ...lines('client')]).toEqual(['ECONNRESET', 'ECONNRESET']);
  expect(rest.join('')).toBe(MESSAGE.repeat(7));
});

test.each([{ from: ['server'] }, { for: '50ms' }])('writes outside the fault arrive whole: %j', async (fields) => {
  const { lines, faults } = await run(fields);
  expect(lines('server').filter((line) => line.length % MESSAGE.length > 0)).toEqual([]);
  expect(faults[0].effects).toBe(0);
});
