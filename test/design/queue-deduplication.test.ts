/** A queue with `deduplication: no` keeps every publish, and the checks still follow its messages. */
import { expect, test } from '@jest/globals';
import { counterOf, requestsBetween, runLines, statuses } from '../support/run-design.ts';

test.each([
  ['yes', 1],
  ['no', 2],
])('with deduplication: %s, two publishers add %d per request', (deduplication, messages) => {
  const parts = [
    'users: { type: clients, rate: 10/s, reads: 0%, calls: api }',
    'api: { type: server, calls: [stock, jobs] }',
    'stock: { type: server, calls: jobs }',
    `jobs: { type: queue, deduplication: ${deduplication} }`,
    'mailer: { type: workers, queue: jobs, calls: mail }',
    'mail: { type: courier, deduplication: yes }',
  ];
  const result = runLines({ parts, promises: ['messages: never lost'] });
  expect(counterOf(result, 'jobs', 'queue.enqueued')).toBe(messages * requestsBetween(result).length);
  expect(statuses(result)['messages']).toBe('held');
  // Both messages have the key of their request, by which the courier recognises the second.
  expect(counterOf(result, 'mail', 'sent')).toBe(requestsBetween(result).length);
});
