/** Staleness without an objective is a metric. */
import { describe, expect, test } from '@jest/globals';
import { runDesign } from '../../support/run-design.ts';
import { design, warningsOf } from './warned-design.ts';

describe('reads behind a cache that writes bypass', () => {
  const text = (target, checks = 'availability: 90%') =>
    design(
      [
        `editors: { type: clients, rate: 1/s, keys: 3, reads: 0%, calls: ${target} }`,
        'api: { type: server, calls: [pages, db] }',
        'pages: { type: cache, ttl: 8s }',
        'db: { type: kv store }',
      ],
      { users: 'keys: 3', checks, seconds: 20 },
    );

  test('are counted without a warning, whether or not the history is kept', () => {
    const { staleness } = runDesign(text('db'));
    expect(staleness).toMatchObject([{ subject: 'users', unit: 'reads' }]);
    expect(runDesign(text('db'), { history: 'auto' }).staleness).toEqual(staleness);
    expect(warningsOf(text('db'))).toEqual([]);
    expect(runDesign(text('api')).staleness).toBeUndefined();
  });

  test('are as stale as the check finds them', () => {
    const [{ longestUs }] = runDesign(text('db')).staleness;
    const isViolated = (limit) => runDesign(text('db', `reads: at most ${limit}us stale`)).status === 'violated';
    expect([longestUs - 10_000, longestUs + 10_000].map(isViolated)).toEqual([true, false]);
  });
});

test('the writes that a replica lacks at the end are counted @slow', () => {
  const text = (end) =>
    design(['api: { type: kv store, replicas: 2 }'], {
      faults: `{ partition partial: [[api.1, api.3]], at: 2s${end} }`,
    });
  expect(runDesign(text(''))).toMatchObject({ staleness: [{ subject: 'api.3', unit: 'writes' }], diagnostics: [] });
  expect(runDesign(text(', for: 2s')).staleness).toBeUndefined();
});
