/** A load balancer retries the same requests as nginx and HAProxy. */
import { describe, expect, test } from '@jest/globals';
import { requestsBetween, runLines } from '../support/run-design.ts';
import { casesOf, outcomeOf, SETTINGS, STATES } from './proxy-cases.ts';
import { recorded } from './recording.ts';

describe.each(Object.keys(SETTINGS))('%s', (product) => {
  test.each(casesOf(product))('$name', ({ name, state, setting, method }) => {
    const { fault, backend = '', balancer = '' } = STATES[state];
    const result = runLines({
      parts: [
        `users: { type: clients, rate: 10/s, reads: ${method === 'GET' ? 100 : 0}%, calls: { lb: { timeout: 2s } } }`,
        `lb: { type: load balancer, ${balancer} timeout: 300ms, ${SETTINGS[product][setting]}, calls: [failed, healthy] }`,
        `failed: { type: server, ${backend} }`,
        'healthy: { type: server }',
      ],
      faults: fault === undefined ? [] : [`${fault}: failed, at: 1s, for: 3s`],
    });
    const successes = requestsBetween(result, 1, 3).map(({ outcome }) => outcome === 'ok');
    expect(outcomeOf(successes)).toBe(recorded(product)[name]);
  });
});
