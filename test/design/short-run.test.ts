/** The duration that the error suggests for a design over the request limit. */
import { expect, test } from '@jest/globals';
import { parseDesign } from '../../design/index.ts';

function suggestedSeconds({ users = 'rate: 100000/s', api = '', more = '' }) {
  const problemsAt = (seconds) =>
    parseDesign(
      `question: x
duration: ${seconds}s
components:
  users: { type: clients, calls: api, ${users} }
  api: { type: server, instances: 200, ${api} }
${more}`,
      'large',
    ).problems;
  const seconds = Number(/-p duration=(\d+)s/.exec(problemsAt(120)[0].message)[1]);
  expect(problemsAt(seconds)).toEqual([]);
  return seconds;
}

const cached = (fields) => ({
  api: 'calls: { db: { cache: hot } }',
  more: `  db: { type: kv store }\n  hot: { type: cache, ${fields} }`,
});

test.each([
  ['a constant rate', {}, 7],
  ['a closed loop', { users: 'users: 100000' }, 7],
  ['a cache with a given hit rate', cached('hit rate: 80%'), 7],
  ['a disabled fault', { more: 'faults: [{ crash: none, at: 3s }]' }, 7],
  ['slow requests', { api: 'latency: 1s' }, 22],
  ['a check with windows', { more: 'checks: { p99: 1s in every 10s }' }, 12],
])('is short with %s', (_, design, seconds) => expect(suggestedSeconds(design)).toBe(seconds));

test.each([
  ['a fault', { more: 'faults: [{ crash: api.1, at: 3s, for: 1s }]' }],
  [
    'an action',
    { ...cached('hit rate: 80%'), more: `${cached('hit rate: 80%').more}\nactions: [{ flush: hot, at: 9s }]` },
  ],
  ['autoscaling', { api: 'autoscale: { max: 300 }' }],
  ['a release', { more: '  next: { type: release, target: api, at: 9s }' }],
  ['a cycle', { users: 'rate: { min: 90000/s, max: 100000/s, period: 20s }' }],
  ['a cache that fills', cached('')],
  ['a CDN', { api: 'calls: edge', more: '  edge: { type: cdn, calls: db }\n  db: { type: kv store }' }],
  ['limited stock', { api: 'calls: shelf', more: '  shelf: { type: warehouse, stock: 1000000 }' }],
  ['very slow requests', { api: 'latency: 10s' }],
])('is the longest that fits with %s', (_, design) => expect(suggestedSeconds(design)).toBeGreaterThan(50));
