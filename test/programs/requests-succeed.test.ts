/** `requestsSucceed`, with a real server and a load generator. */
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { requestsSucceed, runFile } from '../../entries/programs.ts';
import { RouteNames } from '../../programs/clients/load/route-names.ts';
import { ConfigError, crash } from '../../sim/index.ts';
import { temporaryProjects } from './project.ts';

const project = temporaryProjects();

/** `load` is added to the generator's options. */
async function verdictsOf(code, { load = '', faults = [], server = 'api' } = {}) {
  const folder = project({
    'scenario.ts': `import { defineScenario, holds, s } from 'orrery';
      import { httpLoad, machines, requestsSucceed } from 'orrery/programs';
      export default defineScenario({
        name: 'liveness', question: 'Does it recover?', duration: s(20), recovery: false, expect: holds(),
        build: ({ world }) =>
          machines(world, { api: { main: 'server.js' }, users: httpLoad({ url: 'http://api/', rate: '2/s', ${load} }) }),
        checks: () => [requestsSucceed('users', { servers: ['${server}'] })],
      });`,
    'server.js': `let status = 200;
      require('http').createServer(({ url }, response) => response.writeHead(url === '/up' ? 200 : status).end()).listen(80); ${code}`,
  });
  return (await runFile(join(folder, 'scenario.ts'), { seed: '1', faults })).verdicts;
}

const faults = [crash({ node: 'api', at: '2s', for: '2s' })];

test.each([
  ['held', 'the server recovers', '', { faults }],
  ['undecided', 'the load ends before the fault does', '', { faults, load: "until: '3s'" }],
  ['violated', 'the server fails from some time on', 'setTimeout(() => (status = 500), 5000)', {}],
  ['undecided', 'the server fails just before the end', 'setTimeout(() => (status = 500), 16_000)', {}],
  ['violated', 'the server ends after the load', 'setTimeout(process.exit, 6000)', { load: "until: '4s'" }],
])('the liveness check is %s if %s @slow', async (status, _, code, options) => {
  expect((await verdictsOf(code, options))[0].status).toBe(status);
});

test.each([
  ['held', ''],
  ['violated', 'setTimeout(() => (status = 500), 5000)'],
  ['undecided', 'setTimeout(() => (status = 500), 16_000)'],
])('a healthy route does not hide another: %s @slow', async (status, code) => {
  const [verdict] = await verdictsOf(code, { load: "requests: (n) => ({ path: n % 2 ? '/orders/' + n : '/up' })" });
  expect([verdict.status, verdict.message.includes('GET /orders/:id')]).toEqual([status, status !== 'held']);
});

test('routes keep words and versions, and their number is bounded', () => {
  const routes = new RouteNames();
  const nameOf = (path) => routes.of('GET', new URL(path, 'http://api'));
  expect(['/', '/v2/items/17?page=1', '/keys/k3'].map(nameOf)).toEqual(['GET /', 'GET /v2/items/:id', 'GET /keys/:id']);
  expect(new Set(Array.from({ length: 100 }, (_, i) => nameOf(`/users/${'a'.repeat(i + 1)}`))).size).toBe(17);
});

test('bad options and unknown machines are rejected @slow', async () => {
  expect(() => requestsSucceed('users', { servers: 'api' })).toThrow(ConfigError);
  await expect(verdictsOf('', { server: 'apl' })).rejects.toThrow(/apl/);
});
