/** Components that do not fit together give a warning. */
import { expect, test } from '@jest/globals';
import { design, warningsOf } from './warned-design.ts';

const API = 'api: { type: server, calls: jobs }';

test('worker groups that share a queue must have the same effects', () => {
  const text = (second) =>
    design(
      [
        API,
        'jobs: { type: queue }',
        'a: { type: workers, queue: jobs, calls: [db, mail] }',
        `b: { type: workers, queue: jobs, calls: ${second} }`,
        'db: { type: kv store }',
        'mail: { type: server }',
      ],
      { seconds: 4 },
    );
  expect(warningsOf(text('db'))).toEqual(['misrouted-work components.jobs']);
  expect(warningsOf(text('[mail, db]'))).toEqual([]);
});

test('a backend that answers the endpoint of another gives a warning', () => {
  const text = (endpoints) =>
    design(
      [
        'api: { type: load balancer, calls: [a, b] }',
        'a: { type: server, endpoints: { buy: {}, find: {} } }',
        `b: { type: server, endpoints: { ${endpoints} } }`,
      ],
      { users: 'endpoints: { buy: 50%, find: 50% }' },
    );
  expect(warningsOf(text('find: {}'))).toEqual(['misrouted-work components.api']);
  expect(warningsOf(text('find: {}, buy: {}'))).toEqual([]);
});
