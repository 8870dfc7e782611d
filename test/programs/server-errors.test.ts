/** A load without sessions finds the server errors that no fault has caused. */
import { resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryProjects } from './project.ts';
import { simulate } from './simulate.ts';

const project = temporaryProjects();

async function verdictOf(handler, { load = '', others = '', ...options } = {}) {
  const folder = project({
    'app.cjs': `require('http').createServer(async ({ url }, response) => {
      const reply = (status, headers) => response.writeHead(status, headers).end();
      ${handler}
    }).listen(80);`,
    'set-up.mjs': `import { httpLoad, httpStub } from ${JSON.stringify(resolve('entries/programs.ts'))};
      const requests = (n) => ({ path: n % 2 ? '/a' : '/b' });
      const users = httpLoad({ url: 'http://app/', rate: '10/s', requests, ${load} });
      export const all = () => ({ programs: { app: { main: 'app.cjs' }, users, ${others} } });`,
  });
  const { verdicts } = await simulate(folder, 'set-up.mjs#all', { settings: { defaultChecks: true }, ...options });
  return verdicts.find(({ check }) => check === 'no server error without a fault');
}

const FAULT = { faults: [{ kind: 'pause', node: 'app', at: '2s', for: '10ms' }] };
const WARMS_UP = 'reply(process.uptime() < 3 ? 503 : 200);';
const CALLS = "reply((await fetch('http://pay.test/x').catch(() => ({}))).ok ? 200 : 500);";

test.each([
  ['one route always fails', "reply(url === '/a' ? 500 : 200);", {}, 'violated'],
  ['one request fails', 'reply((globalThis.n = (globalThis.n ?? 0) + 1) === 9 ? 500 : 200);', {}, 'violated'],
  ['it is never ready', 'reply(503);', {}, 'violated'],
  ['it rejects requests', "reply(url === '/a' ? 400 : 200);", {}, 'held'],
  ['it sheds load', "reply(url === '/a' ? 503 : 200, { 'retry-after': '1' });", {}, 'held'],
  ['it warms up', WARMS_UP, {}, 'held'],
  ['a fault begins while it warms up', WARMS_UP, FAULT, 'held'],
  ['it fails after a fault', 'reply(process.uptime() < 2 ? 200 : 500);', FAULT, 'held'],
  ['the status counts as a success', "reply(url === '/a' ? 500 : 200);", { load: 'okStatuses: [200, 500]' }, 'held'],
  ['a host is missing', CALLS, {}, undefined],
  [
    'a response is missing',
    CALLS,
    { others: "pay: httpStub({ hosts: ['pay.test'], responses: { 'GET /y': {} } })" },
    undefined,
  ],
])('if %s', async (_, handler, options, status) => {
  expect((await verdictOf(handler, options))?.status).toBe(status);
});

test('an intended route hides no other', async () => {
  const intended = (...routes) => Object.fromEntries(routes.map((route) => [`server-error ${route}`, 'It is known.']));
  const handler = 'reply(process.uptime() < 2 ? 200 : 500);';
  expect((await verdictOf(handler)).witness.others).toHaveLength(1);
  expect((await verdictOf(handler, { intended: intended('GET /b') })).witness.subject).toBe('GET /a');
  expect((await verdictOf(handler, { intended: intended('GET /a', 'GET /b') })).status).toBe('held');
});
