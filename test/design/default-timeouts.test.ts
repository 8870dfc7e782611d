/** A timeout that decides a result is a field, and a finding names a default that it depends on. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { parseDesign } from '../../design/index.ts';
import { runDesign, statuses, statusesOf, successRate, noticedIn, runAccepting } from '../support/run-design.ts';

const fixture = (name) => readFileSync(`test/fixtures/designs/${name}.yaml`, 'utf8');

const namedParams = ({ defaults = [] }) => defaults.map((text) => text.split(' ')[0]);

const design = (components, crashed, checks = 'latency: p99 <= 300ms') => `
duration: 5s
components:
  users: { type: clients, rate: 30/s, calls: { api: { timeout: 3s } } }
  ${components.join('\n  ')}
faults: [{ crash: ${crashed}, at: 2s, for: 1s }]
checks: { ${checks} }`;

const cached = (api, checks?) =>
  design([`api: { type: server, ${api} }`, 'hot: { type: cache }', 'db: { type: kv store }'], 'hot', checks);

describe('a default timeout that decides a failure', () => {
  test('silent-cache.yaml fails, and holds with a short timeout of its cache @slow', () => {
    const latencyWith = (params) => statuses(runDesign(fixture('silent-cache'), { params }))['latency'];
    expect([{}, { 'api.hot.timeout': '20ms' }].map(latencyWith)).toEqual(['violated', 'held']);
  });

  test.each([
    ['the cache of a call', cached('calls: { db: { cache: hot } }'), 'api.db.cache-timeout'],
    ['a listed cache', cached('calls: [hot, db]'), 'api.hot.timeout'],
    [
      'a cache that is also called directly',
      cached('calls: [{ db: { cache: hot } }, { hot: { optional: yes, timeout: 10ms } }]'),
      'api.db.cache-timeout',
    ],
    [
      'the store of a rate limiter',
      design(
        [
          'api: { type: rate limiter, rate: 99/s, counters: shared, on failure: fail open, calls: app }',
          'app: { type: server }',
        ],
        'api.store',
      ),
      'api.store-timeout',
    ],
    [
      'an optional call',
      design(
        ['api: { type: server, calls: { ads: { optional: yes } } }', 'ads: { type: server }'],
        'ads',
        'availability: 99%',
      )
        .replace('for: 1s', 'for: 2900ms')
        .replace('timeout: 3s', 'timeout: 1500ms'),
      'api.ads.timeout',
    ],
  ])('of %s is named by a parameter that corrects the design @slow', (_what, text, param) => {
    const result = runDesign(text);
    expect([result.status, namedParams(result)]).toEqual(['violated', [param]]);
    const corrected = runDesign(text, { params: { [param]: '30ms' } });
    expect([corrected.status, namedParams(corrected)]).toEqual(['held', []]);
  });

  test('is not named once the design states it', () => {
    const result = runDesign(cached('calls: [hot, db]'), { params: { 'api.hot.timeout': '2s' } });
    expect([result.status, namedParams(result)]).toEqual(['violated', []]);
  });

  test('of a Kafka client is named if its broker is silent @slow', () => {
    const text = `
duration: 60s
components:
  users: { type: clients, rate: 5/s, reads: 0%, calls: { events: { timeout: 20s } } }
  events: { type: kafka }
  reader: { type: log processor, source: events, calls: { db: { timeout: 1s } } }
  db: { type: kv store }
faults: [{ crash: events.brokers.1, at: 5s }]
checks: { latency: p99 <= 12s, queue delay: 99% within 20s }`;
    const result = runDesign(text);
    expect(result.status).toBe('violated');
    expect(namedParams(result)).toContain('events.request-timeout');
  });
});

describe('the timeout of a cache', () => {
  test('is the same as an option, on a listed cache and as a parameter @slow', () => {
    const digests = [
      runDesign(cached('calls: { db: { cache: hot, cache timeout: 70ms } }')),
      runDesign(cached('calls: [{ hot: { timeout: 70ms } }, db]')),
      runDesign(cached('calls: { db: { cache: hot } }'), { params: { 'api.hot.timeout': '70ms' } }),
    ].map(({ digest }) => digest);
    expect(new Set(digests).size).toBe(1);
  });

  test('is the only parameter of a cache that is not listed', () => {
    expect(() => runDesign(cached('calls: { db: { cache: hot } }'), { params: { 'api.hot.retries': '1' } })).toThrow();
  });

  test.each([
    ['calls: [{ db: { cache timeout: 1s } }, hot]', 1],
    ['calls: [{ hot: { timeout: 2s } }, { db: { cache timeout: 1s } }]', 1],
    ['calls: [hot, { db: { cache timeout: 1s } }]', 0],
  ])('in `%s` has %i warnings', (api, count) => {
    const { warnings } = parseDesign(cached(api), 'design');
    expect(warnings.filter(({ path }) => path.endsWith('cache timeout'))).toHaveLength(count);
  });
});

describe('synchronous replicas of a product', () => {
  const codesOf = (result) => noticedIn(result).map(({ code }) => code);

  test.each(['mysql', 'mariadb'])('`sync` of %s is `semi-sync`, and ambiguous @slow', (product) => {
    const text = fixture('mysql-sync').replace('mysql', product);
    const sync = runAccepting(text);
    const semiSync = runAccepting(text.replace('1, sync', '1, semi-sync'));
    expect(statusesOf(sync)).toEqual(['violated']);
    expect(sync.digest).toBe(semiSync.digest);
    expect([codesOf(sync), codesOf(semiSync)]).toEqual([['ambiguous-value'], []]);
  });

  test('`replica timeout` decides how long a silent replica stalls the writes @slow', () => {
    const text = fixture('mysql-sync').replace('mysql', 'sql database');
    expect(statusesOf(runDesign(text))).toEqual(['violated']);
    expect(statusesOf(runDesign(text, { params: { 'db.replica-timeout': '300ms' } }))).toEqual(['held']);
  });

  test.each(['read committed', 'serializable'])(
    'blocked commits under %s keep their connections until the standby returns @slow',
    (isolation) => {
      const params = { 'db.isolation': isolation, 'faults.0.for': '25s' };
      const result = runDesign(fixture('postgres-blocked'), { params });
      expect(statusesOf(result)).toEqual(['violated']);
      expect(successRate(result, 16, 29)).toBe(0);
      expect(successRate(result, 35)).toBe(1);
    },
  );
});
