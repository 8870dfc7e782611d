import { expect, test } from '@jest/globals';
import { simulate } from '../programs/simulate.ts';
import { parseObservations, recorded } from './recording.ts';
import { env, TCP_CASES } from './tcp-cases.ts';

function probe(name: string) {
  const programs = {
    server: { main: 'tcp-server.mjs', env },
    client: { main: 'tcp-client.mjs', env, args: ['server', name] },
  };
  const faults = [20e6, 40e6, 60e6, 80e6].flatMap((at) => TCP_CASES[name].simulated?.(at) ?? []);
  return simulate('test/real/probes', programs, { faults, duration: '100s' });
}

test.each(Object.keys(TCP_CASES))('TCP behaves as on Linux: %s @slow', async (name) => {
  const { lines } = await probe(name);
  expect(parseObservations(lines('client'))).toEqual(recorded('tcp')[name]);
});
