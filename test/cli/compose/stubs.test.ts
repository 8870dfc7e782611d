/** A search finds a double charge from the settings of a Compose file alone. */
import { expect, test } from '@jest/globals';
import { runOrrery } from '../../support/command.ts';
import { API, projects } from './project.ts';

const project = projects();

const COMPOSE = `${API}x-orrery:
  load: { users: 1, steps: [{ request: POST /orders }] }
  defaultChecks: { races: false, partialWrites: false, caches: false }
  stubs: { api.pay.test: { POST /charges: { once: body.order } } }`;

const server = (header) => `require('http').createServer(async (_, response) => {
  const order = crypto.randomUUID();
  const request = { method: 'POST', headers: { '${header}': order }, body: JSON.stringify({ order }) };
  const charge = () => fetch('https://api.pay.test/charges', { ...request, signal: AbortSignal.timeout(1000) });
  await charge().catch(charge).then((reply) => reply.text()).catch(() => (response.statusCode = 502));
  response.end();
}).listen(3000);`;

test.each([
  ['X-Order', 1, /once per body\.order[^]*server\.js:4/],
  ['Idempotency-Key', 0, /4 held/],
])(
  'a client that retries with the header %s gives exit code %i @slow',
  (header, code, text) => {
    const cwd = project({ 'compose.yaml': COMPOSE, 'server.js': server(header) });
    const args = 'search compose.yaml --seed 1 --schedules 4 --bail --no-shrink --jobs 1 --futures 0'.split(' ');
    const { status, stdout } = runOrrery(args, { cwd });
    expect([status, stdout]).toEqual([code, expect.stringMatching(text)]);
  },
  180_000,
);
