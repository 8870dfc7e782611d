/** Workers with an inbox process the messages of any producer. */
import { expect, test } from '@jest/globals';
import { counterOf, requestsBetween, runLines, statusesOf } from '../support/run-design.ts';

const USERS = 'users: { type: clients, rate: 10/s, reads: 0%, until: 2s, calls: entry }';
const consumers = (queue: string, inbox = 'yes'): readonly string[] => [
  `${queue}: { type: queue, visibility timeout: after 300ms }`,
  `billing: { type: workers, queue: ${queue}, inbox: ${inbox}, calls: bills }`,
  'bills: { type: sql database }',
];
const promises = ['effects: exactly once'];

test.each([
  ['clients', consumers('entry')],
  ['a server', ['entry: { type: server, calls: jobs }', ...consumers('jobs')]],
  [
    'a server that also writes to a store',
    ['entry: { type: server, calls: [jobs, data] }', 'data: { type: kv store }', ...consumers('jobs')],
  ],
  [
    'other workers',
    ['entry: { type: queue }', 'first: { type: workers, queue: entry, calls: jobs }', ...consumers('jobs')],
  ],
  [
    'a reactor',
    [
      'entry: { type: event store }',
      'first: { type: event handler, source: entry, calls: jobs }',
      ...consumers('jobs'),
    ],
  ],
  ['webhooks', ['entry: { type: webhook sender, calls: jobs }', ...consumers('jobs')]],
  [
    'a relay',
    [
      'entry: { type: outbox service, calls: orders }',
      'orders: { type: sql database }',
      'relay: { type: outbox relay, calls: [orders, jobs] }',
      ...consumers('jobs'),
    ],
  ],
])('each message from %s is processed once and recorded as a background job', (_producer, parts) => {
  const result = runLines({ parts: [USERS, ...parts], promises });
  const requests = requestsBetween(result).length;
  expect(requests).toBeGreaterThan(3);
  expect(statusesOf(result)).toEqual(['held']);
  expect(counterOf(result, 'billing', 'done')).toBe(requests);
  const jobs = result.operations.filter(({ client }) => client.startsWith('billing'));
  expect(jobs.map(({ f, background, outcome }) => [f, background, outcome])).toEqual(
    Array.from({ length: requests }, () => ['process', true, 'ok']),
  );
});

test('worker groups that share a database have separate inboxes', () => {
  const parts = [
    USERS,
    'entry: { type: server, calls: [jobs, parcels] }',
    ...consumers('jobs'),
    'parcels: { type: queue }',
    'shipping: { type: workers, queue: parcels, inbox: yes, calls: bills }',
  ];
  const result = runLines({ parts, promises });
  expect(statusesOf(result)).toEqual(['held']);
  expect(counterOf(result, 'shipping', 'done')).toBe(counterOf(result, 'billing', 'done'));
});

test.each([
  ['yes', 'held'],
  ['no', 'violated'],
])('with inbox: %s, exactly-once processing of redelivered messages is %s', (inbox, status) => {
  const parts = [
    USERS,
    ...consumers('entry', inbox).map((part) =>
      part.replace('inbox:', 'service time: 20ms, concurrency: 4, cores: 4, inbox:'),
    ),
  ];
  const faults = ['slow: billing, by: 20x, at: 1s, for: 500ms'];
  expect(statusesOf(runLines({ parts, faults, promises }))).toEqual([status]);
});
