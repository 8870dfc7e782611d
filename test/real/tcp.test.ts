import { expect, test } from '@jest/globals';
import { parseRepro, replayOptionsOf, reproOf } from '../../sim/index.ts';
import { simulate } from '../programs/simulate.ts';
import { parseObservations, recorded } from './recording.ts';
import { env, TCP_CASES } from './tcp-cases.ts';

function probe(name: string, options = {}) {
  const programs = {
    server: { main: 'tcp-server.mjs', env },
    client: { main: 'tcp-client.mjs', env, args: ['server', name] },
  };
  const faults = [20e6, 40e6, 60e6, 80e6].flatMap((at) => TCP_CASES[name].simulated?.(at) ?? []);
  return simulate('test/real/probes', programs, { faults, duration: '100s', ...options });
}

test.each(Object.keys(TCP_CASES))('TCP behaves as on Linux: %s @slow', async (name) => {
  const { lines } = await probe(name);
  expect(parseObservations(lines('client'))).toEqual(recorded('tcp')[name]);
});

test.each([
  ['nagle', 'two writes stall: false'],
  ['backlog', `five attempts with a backlog of two: ${Array(5).fill('at once')}`],
  ['loss', 'a busy stream often stalls: true'],
  ['lost burst', 'three lost packets wait for a timeout: true'],
  ['lost retransmissions', 'the fourth transmission is between 0.7 and 1.3 s: false'],
  ['keep-alive', 'the peer sees: none'],
])('a repro of 0.3.0 keeps its timing: %s @slow', async (name, line) => {
  const repro = reproOf(await probe('closing'));
  expect(parseRepro(repro).legacyTiming).toBeUndefined();
  const old = await probe(name, replayOptionsOf(parseRepro({ ...repro, engine: '0.3.0' })));
  expect(old.lines('client')).toContain(line);
  expect(old.legacyPrograms).toBeUndefined();
  expect(parseRepro(reproOf(old)).legacyTiming).toBe(true);
});
