import { setTimeout as sleep } from 'node:timers/promises';
import { Agent, fetch as ownFetch, Pool, request } from 'undici';

const pool = new Pool('http://server', { connections: 2, pipelining: 2 });
const dispatcher = new Agent({ headersTimeout: 100 });
const clients = {
  request: async (options) => (await request('http://server', options)).body.text(),
  pool: async (options) => (await pool.request({ path: '/', ...options })).body.text(),
  fetch: async (options) => (await ownFetch('http://server', { ...options, dispatcher })).text(),
  builtIn: async (options) => (await fetch('http://server', options)).text(),
};

for (;;) {
  await sleep(900);
  const attempts = Object.entries(clients).map(([body, send]) => send({ method: 'POST', body }).catch(() => 'failed'));
  console.log((await Promise.all(attempts)).join(' '));
}
