/** A timeout that decides a result is a field, and a default one that decides a pass is named. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { parseDesign } from '../../design/index.ts';
import { run } from '../../sim/index.ts';
import { countingRuns } from '../../sim/run/counting-runs.ts';
import {
  runDesign,
  scenarioFrom,
  statuses,
  statusesOf,
  successRate,
  noticedIn,
  runAccepting,
} from '../support/run-design.ts';

const fixture = (name) => readFileSync(`test/fixtures/designs/${name}.yaml`, 'utf8');

/** Returns the parameters that the warnings about optimistic defaults print. */
const namedParams = (result) =>
  Object.fromEntries(
    noticedIn(result)
      .filter(({ code }) => code === 'optimistic-default')
      .flatMap(({ message }) => [...message.matchAll(/-p ([^=]+)=(\w+)/g)].map(([, name, value]) => [name, value])),
  );

function runsOf(text) {
  let runs = 0;
  run(
    countingRuns(scenarioFrom(text), () => runs++),
    { seed: '1' },
  );
  return runs;
}

const design = (components, crashed, checks = 'latency: p99 <= 300ms') => `
duration: 5s
components:
  users: { type: clients, rate: 30/s, calls: { api: { timeout: 3s } } }
  ${components.join('\n  ')}
faults: [{ crash: ${crashed}, at: 2s, for: 1s }]
checks: { ${checks} }`;

const cached = (api, checks?) =>
  design([`api: { type: server, ${api} }`, 'hot: { type: cache }', 'db: { type: kv store }'], 'hot', checks);

describe('a default timeout that decides a pass', () => {
  test('silent-cache.yaml names the timeout of its cache @slow', () => {
    const text = fixture('silent-cache');
    const params = namedParams(runDesign(text));
    expect(params).toEqual({ 'api.hot.timeout': '1s' });
    expect(statuses(runDesign(text, { params }))['latency']).toBe('violated');
  });

  test.each([
    ['the cache of a call', cached('calls: { db: { cache: hot } }'), 'api.hot.timeout'],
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
  ])('of %s is named by a parameter that fails the run, and not once it is set @slow', (_what, text, param) => {
    const result = runDesign(text);
    expect(statusesOf(result)).toEqual(['held', 'undecided']);
    const params = namedParams(result);
    expect(Object.keys(params)).toEqual([param]);
    expect(statusesOf(runDesign(text, { params }))).toEqual(['violated']);
    expect(namedParams(runDesign(text, { params: { [param]: '30ms' } }))).toEqual({});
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
    const params = namedParams(runDesign(text));
    expect(params).toEqual({ 'events.request-timeout': '30s', 'reader.fetch-timeout': '30s' });
    expect(statusesOf(runDesign(text, { params }))).toContain('violated');
  });

  test('is not named if the checks also hold with a realistic one', () => {
    expect(namedParams(runDesign(cached('calls: [hot, db]', 'availability: 99%')))).toEqual({});
  });

  test('is named without the others that have expired @slow', () => {
    const text = design(
      [
        'api: { type: server, calls: [{ db: { cache: hot } }, { log: { async: yes } }] }',
        'hot: { type: cache }',
        'db: { type: kv store }',
        'log: { type: server }',
      ],
      '[hot, log]',
    );
    expect(Object.keys(namedParams(runDesign(text)))).toEqual(['api.hot.timeout']);
  });

  test('costs a second run only if it has expired @slow', () => {
    const unset = cached('calls: { db: { cache: hot } }');
    const stated = cached('calls: { db: { cache: hot, timeout: 1s, cache timeout: 20ms } }');
    const slowed = (text) => text.replace('crash: hot', 'slow: api, by: 2x');
    expect(runsOf(unset)).toBe(runsOf(stated) + 1);
    expect(runsOf(slowed(unset))).toBe(runsOf(slowed(stated)));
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
    expect(statusesOf(runDesign(text))).toEqual(['held']);
    expect(statusesOf(runDesign(text, { params: { 'db.replica-timeout': '5s' } }))).toEqual(['violated']);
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
