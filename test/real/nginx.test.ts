/** A load balancer with a `connect timeout` retries the same requests as nginx. */
import { expect, test } from '@jest/globals';
import { requestsBetween, runLines } from '../support/run-design.ts';
import { CASES, FAULTS, outcomeOf, SETTINGS } from './nginx-cases.ts';
import { recorded } from './recording.ts';

test.each(CASES)('$name', ({ name, state, setting, method }) => {
  const result = runLines({
    parts: [
      `users: { type: clients, rate: 10/s, reads: ${method === 'GET' ? 100 : 0}%, calls: { lb: { timeout: 2s } } }`,
      `lb: { type: load balancer, connect timeout: 100ms, timeout: 300ms, ${SETTINGS[setting]}, calls: api }`,
      'api: { type: server, instances: 2 }',
    ],
    faults: [`${FAULTS[state]}: api.1, at: 1s, for: 3s`],
  });
  const successes = requestsBetween(result, 1, 3).map(({ outcome }) => outcome === 'ok');
  expect(outcomeOf(successes)).toBe(recorded('nginx')[name]);
});
