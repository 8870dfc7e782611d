import { expect, test } from '@jest/globals';
import { throughCrash } from './through-crash.ts';

test('prom-client: serves a counter and the default metrics', async () => {
  const programs = { server: { main: 'server.js' }, client: { main: '../clients/poll.js', args: ['http://server/'] } };
  const [first, during, second] = (await throughCrash('prom-client', programs, 'server')).lines('client');
  const valueIn = (text, name) => Number(new RegExp(` ${name} ([\\d.e+-]+)`).exec(text)?.[1]);
  expect(during).toBe('failed');
  for (const text of [first, second]) {
    expect(valueIn(text, 'scrapes_total')).toBe(1);
    for (const name of ['process_resident_memory_bytes', 'nodejs_heap_size_used_bytes', 'nodejs_eventloop_lag_seconds'])
      expect(valueIn(text, name)).toBeGreaterThanOrEqual(0);
  }
  expect(valueIn(second, 'process_start_time_seconds') - valueIn(first, 'process_start_time_seconds')).toBe(3);
});
