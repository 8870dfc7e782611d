import { expect, test } from '@jest/globals';
import { simulate } from '../programs/simulate.ts';
import { CASES } from './probes/redis-cases.mjs';
import { parseObservations, recorded } from './recording.ts';

const KINDS = { kill: 'kill', terminate: 'terminate', tear: 'crash' };

/** Redis leaves the MULTI of the incomplete transaction in its AOF, and so drops `c` at the next restart. */
const KNOWN_DIFFERENCE = { 'truncated transaction, 2.0 MGET a b c': '1 $-1 1' };

function faultsOf({ phases }, server) {
  const events = phases.map(([event]) => event);
  const freed = events.includes('free') ? events.indexOf('free') : events.length;
  return events.flatMap((event, phase) => {
    const place = { node: `cache${server}`, at: `${4 * phase}s` };
    if (event === 'fill') return { kind: 'disk-full', ...place, for: `${4 * (freed - phase)}s` };
    return event in KINDS ? { kind: KINDS[event], ...place, for: '300ms' } : [];
  });
}

test('the server loses data and drops slow clients as Redis does @slow', async () => {
  const faults = Object.values(CASES).flatMap(faultsOf);
  const { lines } = await simulate('test/real', 'redis-scenarios.ts#failures', { faults, duration: '20s' });
  expect(parseObservations(lines('probe'))).toEqual({ ...recorded('redis'), ...KNOWN_DIFFERENCE });
}, 60_000);
