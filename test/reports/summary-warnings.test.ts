import { describe, expect, test } from '@jest/globals';
import { runWarnings } from '../../reports/index.ts';
import { runWithTraffic } from '../support/run-design.ts';

/** Returns the warnings of a small service with more components and faults. Its users stop after 3 of 8 s. */
const warnings = (components: string, faults = ''): readonly string[] =>
  runWarnings(
    runWithTraffic(`
duration: 8s
components:
  users: { type: clients, rate: 30/s, until: 3s, calls: api }
  api: { type: server, calls: { db: { cache: redis } } }
  redis: { type: cache }
  db: { type: kv store, replicas: "1, async", service time: 1ms }
  ${components}
faults: [${faults}]`),
  )
    .filter(({ code }) => code !== 'run')
    .map(({ code, subject }) => (code === 'no-traffic' ? `idle ${subject}` : 'no effect'));

describe('a component without traffic', () => {
  test('is no warning in a shrunk run, which lacks operations', () => {
    const result = runWithTraffic(`
duration: 3s
components:
  users: { type: clients, rate: 5/s, calls: api }
  api: { type: server }
  other: { type: server }`);
    const codesOf = (one) => runWarnings(one).map(({ code }) => code);
    expect(codesOf(result)).toContain('no-traffic');
    expect(codesOf({ ...result, limited: { before: 2_000_000 } })).not.toContain('no-traffic');
  });

  test.each([
    ['a standby and its operator', '', []],
    ['a server that is never called', 'other: { type: server, instances: 2 }', ['idle other']],
    [
      'a store whose replicas only talk to each other',
      'other: { type: kv store, replicas: "2, sync" }',
      ['idle other'],
    ],
    [
      'workers that poll an unused queue',
      'jobs: { type: queue }\n  worker: { type: workers, queue: jobs }',
      ['idle jobs', 'idle worker'],
    ],
    ['an unused log with its helper nodes', 'events: { type: partitioned log }', ['idle events']],
    [
      'a log whose transaction coordinator is idle',
      'writers: { type: clients, rate: 10/s, reads: 0%, calls: events }\n  events: { type: partitioned log }',
      [],
    ],
    ['workers that have their own jobs', 'cron: { type: workers, calls: other }\n  other: { type: server }', []],
    [
      'a server that only a monitor calls',
      'watch: { type: monitor, calls: [api, other] }\n  other: { type: server }',
      ['idle other'],
    ],
  ])('%s', (_, components, expected) => {
    expect(warnings(components)).toEqual(expected);
  });
});

describe('a fault without an effect', () => {
  test.each([
    ['a slow node that has no work at that time', '{ slow: api, by: 9x, at: 5s, for: 1s }'],
    ['a slow node that never has work', '{ slow: redis, by: 9x, at: 1s, for: 1s }'],
    ['loss on an unused link', '{ loss: users -> redis, probability: 50%, at: 1s, for: 1s }'],
    ['a crash after the last request', '{ crash: redis, at: 6s, for: 1s }'],
  ])('is reported: %s', (_, fault) => {
    expect(warnings('', fault)).toEqual(['no effect']);
  });

  test('is reported for the crash of an idle component', () => {
    expect(warnings('other: { type: server }', '{ crash: other, at: 2s }')).toEqual(['no effect', 'idle other']);
  });

  test('is not reported beside a warning that a cache hides it', () => {
    const result = runWithTraffic(`
duration: 8s
components:
  users: { type: clients, rate: 30/s, keys: 2, calls: api }
  api: { type: server, calls: [redis, db] }
  redis: { type: cache }
  db: { type: kv store }
faults: [{ destroy: db, at: 5s }]
checks: { availability: 90% }`);
    expect(runWarnings(result).map(({ code }) => code)).toEqual(['run']);
  });

  test.each([
    ['a slow store whose standby is idle', '{ slow: db, by: 9x, at: 1s, for: 1s }'],
    ['a crash under load', '{ crash: redis, at: 2s }'],
    ['a crash of the clients', '{ crash: users, at: 2s }'],
  ])('is not reported for %s', (_, fault) => {
    expect(warnings('', fault)).toEqual([]);
  });
});
