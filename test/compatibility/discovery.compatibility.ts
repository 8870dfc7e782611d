import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { simulate } from '../programs/simulate.ts';

const FOLDER = 'test/compatibility/discovery';
const run = (setup, sequences, seed = '1') =>
  simulate(FOLDER, `setups.ts#${setup}`, { duration: '20s', sequences, seed });
const reached = ({ sessions }) =>
  Object.fromEntries(sessions.flatMap(({ routes }) => routes.map(({ route, succeeded }) => [route, succeeded > 0])));

test.each(['express4', 'express5', 'fastify', 'koa', 'hono', 'nest'])(
  '%s: the routes, the login and the fields come from the running program',
  async (framework) => {
    const expected = {
      'POST /api/v1/signup': true,
      'POST /api/v1/login': true,
      'POST /api/v1/teams': true,
      'POST /api/v1/teams/{id}/players': true,
      'PUT /api/v1/window': false,
    };
    const result = await run(framework, 'explore');
    expect(reached(result)).toEqual(expected);
    const [, file, line] = /409 closed.*\((\S+):(\d+)\)/.exec(result.sessions[0].blocker.advice);
    expect(readFileSync(`${FOLDER}/${file}`, 'utf8').split('\n')[line - 1]).toContain('/window');
    const stored = JSON.parse(JSON.stringify({ ...result.explored[0], from: 0, until: 0 }));
    expect(reached(await run(framework, [stored], '2'))).toEqual(expected);
  },
  120_000,
);

test('hono: the routes of a mounted application are reported as unknown', async () => {
  const { diagnostics } = await run('hono', 'explore');
  expect(diagnostics.filter(({ code }) => code === 'unknown-routes').map(({ subject }) => subject)).toEqual([
    '/api/v1/old',
  ]);
}, 120_000);

test('zod, joi, yup, express-validator, multer, fastify: requests follow the schema of the validator', async () => {
  const routes = Object.entries(reached(await run('validators', 'explore')));
  expect(routes.filter(([, isReached]) => !isReached)).toEqual([]);
  expect(routes).toHaveLength(26);
}, 120_000);
