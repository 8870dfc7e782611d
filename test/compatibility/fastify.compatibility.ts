import { expect, test } from '@jest/globals';
import { throughCrash } from './through-crash.ts';

test('fastify: validates, serves and logs requests with its logger', async () => {
  const programs = {
    server: { main: 'server.js' },
    client: { main: '../clients/poll.js', args: ['http://server/add', '{"amount":"2"}'] },
    careless: { main: '../clients/poll.js', args: ['http://server/add', '{}'] },
  };
  const { lines, before, after } = await throughCrash('fastify', programs, 'server');
  expect(lines('client')).toEqual(['200 {"total":2}', 'failed', '200 {"total":2}']);
  expect(lines('careless')[0]).toMatch(/^400 /);
  for (const log of [before('server'), after('server')]) {
    const completed = log.map((line) => JSON.parse(line)).filter(({ res }) => res !== undefined);
    expect(completed.map(({ hostname, res }) => `${hostname} ${res.statusCode}`)).toEqual(
      expect.arrayContaining(['server 200', 'server 400']),
    );
  }
});
