/** `requestsSucceed`, in the scenario that `orrery init --from` writes. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { initFromCompose } from '../../cli/commands/init-from.ts';
import { requestsSucceed, runFile } from '../../programs/index.ts';
import { RouteNames } from '../../programs/clients/load/route-names.ts';
import { ConfigError, crash } from '../../sim/index.ts';
import { temporaryProjects } from './project.ts';

const project = temporaryProjects();

/** Returns the verdicts of the exit check and the liveness check. `load` is added to the generator's options. */
async function verdictsOf(code, { load = '', faults = [], edit = (text) => text } = {}) {
  const folder = project({
    'compose.yaml': "services: { api: { build: ., ports: ['80:80'] } }",
    Dockerfile: 'FROM node:22\nCOPY . .\nCMD node server.js',
    'server.js': `let status = 200;
      require('http').createServer(({ url }, response) => response.writeHead(url === '/up' ? 200 : status).end()).listen(80); ${code}`,
  });
  initFromCompose({ folder, from: [folder] }, { out() {} });
  const file = join(folder, 'compose.orrery.ts');
  writeFileSync(
    file,
    edit(readFileSync(file, 'utf8').replace("rate: '5/s'", `rate: '2/s', ${load}`).replace(', ,', ',')),
  );
  return (await runFile(file, { seed: '1', faults })).verdicts;
}

const faults = [crash({ node: 'api', at: '2s', for: '2s' })];

test.each([
  ['held', 'the server recovers', '', { faults }],
  ['undecided', 'the load ends before the fault does', '', { faults, load: "until: '3s'" }],
  ['violated', 'the server fails from some time on', 'setTimeout(() => (status = 500), 5000)', {}],
  ['undecided', 'the server fails just before the end', 'setTimeout(() => (status = 500), 16_000)', {}],
  ['violated', 'the server ends after the load', 'setTimeout(process.exit, 6000)', { load: "until: '4s'" }],
])('the liveness check is %s if %s @slow', async (status, _, code, options) => {
  expect((await verdictsOf(code, options)).map((verdict) => verdict.status)).toEqual(['held', status]);
});

test.each([
  ['held', ''],
  ['violated', 'setTimeout(() => (status = 500), 5000)'],
  ['undecided', 'setTimeout(() => (status = 500), 16_000)'],
])('a healthy route does not hide another: %s @slow', async (status, code) => {
  const [, verdict] = await verdictsOf(code, { load: "requests: (n) => ({ path: n % 2 ? '/orders/' + n : '/up' })" });
  expect([verdict.status, verdict.message.includes('GET /orders/:id')]).toEqual([status, status !== 'held']);
});

test('routes keep words and versions, and their number is bounded', () => {
  const routes = new RouteNames();
  const nameOf = (path) => routes.of('GET', new URL(path, 'http://api'));
  expect(['/', '/v2/items/17?page=1', '/keys/k3'].map(nameOf)).toEqual(['GET /', 'GET /v2/items/:id', 'GET /keys/:id']);
  expect(new Set(Array.from({ length: 100 }, (_, i) => nameOf(`/users/${'a'.repeat(i + 1)}`))).size).toBe(17);
});

test('the exit check gives the cause in one line, without colours @slow', async () => {
  const [exit] = await verdictsOf(`console.error('\\x1b[33mMissing\\x1b[0m:\\n  KEY\\n'); process.exit(2)`);
  expect(exit.message).toMatch(/^api .*2.*Missing:.*KEY$/);
});

test('bad options and unknown machines are rejected', async () => {
  expect(() => requestsSucceed('users', { servers: 'api' })).toThrow(ConfigError);
  await expect(verdictsOf('', { edit: (text) => text.replace("['api']", "['apl']") })).rejects.toThrow(/apl/);
});
