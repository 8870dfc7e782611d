import { describe, expect, test } from '@jest/globals';
import { counterOf, requestsBetween, runLines, statusesOf } from '../support/run-design.ts';

const users = (fields: string) => `users: { type: clients, rate: 20/s, ${fields}, calls: api }`;
const api = (calls: string) => `api: { type: server, calls: ${calls} }`;

describe('each repeat of `times` has its own key', () => {
  test.each([
    ['in order', '{ rows: { times: 6, cache: hot } }'],
    ['in parallel', '{ rows: { times: 6, cache: hot, parallel: yes } }'],
    ['at two levels', '{ inner: { times: 2 } }'],
  ])('a cold cache misses each key once: %s', (_, calls) => {
    const parts = [
      'users: { type: clients, users: 1, think time: 100ms, keys: 1, calls: api }',
      api(calls),
      'inner: { type: server, calls: { rows: { times: 3, cache: hot } } }',
      'hot: { type: cache }',
      'rows: { type: kv store }',
    ];
    const result = runLines({ parts });
    expect(counterOf(result, 'hot', 'misses')).toBe(6);
    expect(counterOf(result, 'hot', 'hits')).toBe(6 * (requestsBetween(result).length - 1));
  });

  test('repeats spread over shards, and `share` applies to all of them together', () => {
    const store = 'rows: { type: kv store, shards: 3, service time: 10ms, cores: 50 }';
    const parts = [users('keys: 1'), api('{ rows: { times: 20, share: 50% } }'), store];
    const times = requestsBetween(runLines({ parts })).map((op) => (op.completedAt - op.invokedAt) / 1000);
    expect(new Set(times.map((ms) => (ms < 20 ? 'none' : ms > 200 && ms < 260 ? 'all' : ms)))).toEqual(
      new Set(['none', 'all']),
    );
    for (const shard of [1, 2, 3]) {
      const result = runLines({ parts, faults: [`crash: rows-${shard}, at: 1s`] });
      expect(requestsBetween(result).some(({ outcome }) => outcome !== 'ok')).toBe(true);
    }
  });

  test('a read returns the value of its own key', () => {
    const calls = '[{ rows: { for: writes } }, { rows: { for: reads, times: 3 } }]';
    const parts = [users('keys: 2, reads: 50%'), api(calls), 'rows: { type: kv store }'];
    expect(statusesOf(runLines({ parts, promises: ['reads: never stale'] }))).toEqual(['held']);
  });

  test.each([
    ['at two levels', '{ inner: { times: 2 } }'],
    ['in a fallback', '{ broken: { times: 6, fallback: jobs } }'],
  ])('a queue keeps the message of each repeat: %s', (_, calls) => {
    const parts = [
      users('reads: 0%'),
      api(calls),
      'inner: { type: server, calls: { jobs: { times: 3 } } }',
      'broken: { type: server, error rate: 100% }',
      'jobs: { type: queue }',
    ];
    const result = runLines({ parts });
    expect(counterOf(result, 'jobs', 'queue.enqueued')).toBe(6 * requestsBetween(result).length);
  });
});

test.each([
  ['reads: 75%', 0.25],
  ['reads: 100%', 0],
  ['reads: 0%', 1],
  ['keys: 10', 1],
])('clients with `%s` publish %d of their requests to a queue', (fields, share) => {
  const result = runLines({ parts: [users(fields), api('jobs'), 'jobs: { type: queue }'], seconds: 30 });
  expect(counterOf(result, 'jobs', 'queue.enqueued') / requestsBetween(result).length).toBeCloseTo(share, 1);
});
