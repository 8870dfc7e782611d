import { expect, test } from '@jest/globals';
import { throughCrash } from './through-crash.ts';

const server = { main: 'server.js' };

test('undici: sends requests through a pool, an agent and fetch to a server that crashes', async () => {
  const { before, after } = await throughCrash('http-clients', { server, client: { main: 'undici.js' } }, 'server');
  const all = 'request pool fetch builtIn';
  expect(before('client')).toEqual([all, all]);
  expect(after('client').at(0)).toContain('failed');
  expect(after('client').at(-1)).toBe(all);
});

test('ws: serves compressed WebSockets, whose clients reconnect after a crash', async () => {
  const programs = { server, ws: { main: 'ws.js', args: ['ws'] }, standard: { main: 'ws.js' } };
  const { before, after } = await throughCrash('http-clients', programs, 'server');
  for (const client of ['ws', 'standard']) {
    expect(before(client)).toEqual(['echo hello', 'echo hello', 'echo hello']);
    expect(after(client).at(0)).toMatch(/^(closed 1006|error)$/);
    expect(after(client).at(-1)).toBe('echo hello');
  }
});
