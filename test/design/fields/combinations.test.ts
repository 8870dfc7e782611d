/** Fields that must keep their effect beside other fields. */
import { expect, test } from '@jest/globals';
import { successRate } from '../../support/run-design.ts';
import { draft, merged, parsed, runOf } from './drafts.ts';
import { hostOf } from './hosts.ts';
import { PAUSED_HOLDER } from './witnesses.ts';

const designOf = (type: string, ...given: string[]) => merged(hostOf(type, 'it'), ...given.map(draft));
const resultOf = (type: string, ...given: string[]) => runOf(designOf(type, ...given)).result;

test.each(['async', 'sync'])('a store with %s replicas fences a former lock holder', (mode) => {
  const statusWith = (fencing: string) =>
    resultOf(
      'kv store',
      PAUSED_HOLDER,
      `it: { replicas: "1, ${mode}", fencing: ${fencing} }, checks: { locks: mutual exclusion }`,
    ).verdicts[0]?.status;
  expect([statusWith('no'), statusWith('yes')]).toEqual(['violated', 'held']);
});

test('a rate limiter applies the timeout of its call', () => {
  const rateWith = (timeout: string) =>
    successRate(resultOf('rate limiter', `it: { calls: { it-next: { timeout: ${timeout} } } }`));
  expect([rateWith('5ms'), rateWith('1s')]).toEqual([0, 1]);
});

test('the startup time of a release applies only to the new version', () => {
  const result = resultOf(
    'release',
    'duration: 7s, it: { at: 4s }, it-next: { instances: 1, startup time: 1s }, faults: [{ restart: it-next, at: 1s }]',
  );
  expect([successRate(result, 1.3, 1.9), successRate(result, 4.3, 4.9)]).toEqual([0, 1]);
});

test('a job invalidates the cache of its call', () => {
  const { operations } = resultOf(
    'workers',
    'users: { keys: 1 }, it: { calls: { db: { cache: hot } } }, db: { type: kv store }, hot: { type: cache }',
    'readers: { type: clients, rate: 40/s, keys: 1, calls: api }, api: { type: server, calls: [hot, db] }',
  );
  const reads = operations.filter(({ client }) => client.startsWith('readers'));
  expect(new Set(reads.map(({ output }) => output)).size).toBeGreaterThan(5);
});

test('the pool of an event handler limits its calls', () => {
  const servedWith = (pool: number) =>
    resultOf(
      'event handler',
      `it: { calls: { api: { pool: ${pool} } } }, api: { type: server, latency: 300ms }`,
    ).metrics.counters.find(({ scope, name }) => scope === 'api' && name === 'served')!.value;
  expect(servedWith(1)).toBeLessThanOrEqual(7);
  expect(servedWith(20)).toBeGreaterThan(7);
});

test('a check does not follow an option that the caller ignores', () => {
  const { verdicts } = resultOf(
    'kv store',
    'users: { calls: { it: { optional: yes, for: writes } } }, checks: { reads: never stale }',
  );
  expect(verdicts[0].status).toBe('held');
});

test('an inherited option gets a warning only if no endpoint uses it', () => {
  const warningsWith = (options: string) =>
    parsed(
      designOf(
        'server',
        'users: { endpoints: { a: 50%, b: 50% } }, db: { type: kv store }',
        `it: { calls: { db: { backoff: 1s } }, endpoints: { a: { calls: db }, b: { calls: { db: { ${options} } } } } }`,
      ),
    ).warnings.map(({ path }) => path);
  expect(warningsWith('retries: 1')).toEqual([]);
  expect(warningsWith('timeout: 2s')).toEqual(['components.it.calls.db.backoff']);
});

const pooled = (options: string) => `users: { calls: { it: { pool: 4, pool timeout: 5ms, ${options} } } }`;
const DEADLINE = 'users: { calls: { it: { deadline propagation: yes } } }';

test.each([
  ['server', [pooled('bulkhead: 4')], ['pool timeout']],
  ['server', [pooled('bulkhead: 2, hedge: 5ms')], ['pool timeout']],
  ['server', [pooled('bulkhead: 5')], []],
  ['server', [pooled('bulkhead: 3, hedge: 5ms')], []],
  ['sql database', ['it: { isolation: serializable }'], ['isolation']],
  ['outbox service', ['it-db: { isolation: serializable }'], []],
  ['paginator', ['it-source: { isolation: serializable }'], []],
  ['cdn', [DEADLINE], ['deadline propagation']],
  ['cdn', [DEADLINE, 'users: { reads: 0% }'], []],
  ['load balancer', [DEADLINE], []],
])('a %s with %j has warnings about %j', (type, given, fields) => {
  const { problems, warnings } = parsed(designOf(type, ...given));
  expect([...problems, ...warnings].map(({ path }) => path.split('.').at(-1))).toEqual(fields);
});
