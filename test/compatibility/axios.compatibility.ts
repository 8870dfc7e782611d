import { expect, test } from '@jest/globals';
import { throughCrash } from './through-crash.ts';

test('axios: sends requests with a timeout to a server that crashes', async () => {
  const { lines } = await throughCrash(
    'axios',
    { server: { main: 'server.js' }, client: { main: 'client.js' } },
    'server',
  );
  expect(lines('client')).toEqual(['/0', '/1', 'failed', '/3', '/4']);
});
