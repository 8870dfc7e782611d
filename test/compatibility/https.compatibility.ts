import { expect, test } from '@jest/globals';
import { testAuthority } from '../../entries/programs.ts';
import { throughCrash } from './through-crash.ts';

function program(main, name, env = {}) {
  const { cert, key } = testAuthority().issue(name);
  return { main, env: { CERT: cert, KEY: key, ...env } };
}

async function linesOf(main, serverEnv = {}) {
  const programs = { server: program('server.js', 'server', serverEnv), client: program(main, 'alice') };
  return (await throughCrash('https', programs, 'server')).lines('client');
}

test('axios: sends HTTPS requests to a server that crashes', async () => {
  expect(await linesOf('axios.js')).toEqual(['/0 anonymous', '/1 anonymous', 'failed', '/3 anonymous', '/4 anonymous']);
});

test('undici: sends requests with mutual TLS to a server that crashes', async () => {
  expect(await linesOf('undici.js', { MUTUAL: '1' })).toEqual([
    '/0 alice',
    '/1 alice',
    'failed',
    '/3 alice',
    '/4 alice',
  ]);
});

test('ws: exchanges messages over TLS with a server that crashes', async () => {
  expect(await linesOf('ws.js')).toEqual(['message 0', 'message 1', 'failed', 'message 3', 'message 4']);
});
