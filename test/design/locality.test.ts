import { describe, expect, test } from '@jest/globals';
import { ms, type RunResult } from '../../sim/index.ts';
import {
  warningPaths,
  counterOf,
  problemPaths,
  requestsBetween,
  runLines,
  successRate,
} from '../support/run-design.ts';

const users = (calls: string, reads = '100%') =>
  `users: { type: clients, rate: 50/s, reads: ${reads}, region: east, zones: [a], calls: ${calls} }`;
/** Instances 1 and 3 are in the east, in the zones a and b. */
const api = (fields = '') => `api: { type: server, instances: 4, regions: [east, west], zones: [a, b], ${fields} }`;
const front = (fields: string) => [users('front'), `front: { region: east, zones: [a], ${fields} }`];
const CALLERS = {
  clients: (prefer: string) => [users(`{ api: { prefer: ${prefer}, timeout: 300ms } }`)],
  server: (prefer: string) =>
    front(`type: server, calls: { api: { prefer: ${prefer}, timeout: 300ms, routing: random } }`),
  'load balancer': (prefer: string) => front(`type: lb, prefer: ${prefer}, timeout: 300ms, calls: api`),
};
const network = '{ between regions: 40ms }';
const used = (result: RunResult) => [1, 2, 3, 4].filter((n) => counterOf(result, `api.${n}`, 'cpu.jobs') > 0);
const remote = (result: RunResult, from: number) =>
  requestsBetween(result, from).filter((op) => op.completedAt - op.invokedAt > ms(80));

describe.each(Object.entries(CALLERS))('`prefer` of %s', (_, caller) => {
  test.each([
    ['none', [], [1, 2, 3, 4]],
    ['same region', [], [1, 3]],
    ['same zone', [], [1]],
    ['same zone', ['crash: api.1, at: 0s'], [3]],
  ])('%s with the faults %j uses the instances %j', (prefer, faults, expected) => {
    expect(used(runLines({ parts: [...caller(prefer), api()], network, faults }))).toEqual(expected);
  });

  test.each(['crash', 'isolate'])('fails over after `%s`, and returns', (fault) => {
    const faults = [`${fault}: [api.1, api.3], at: 2s, for: 4s`];
    const result = runLines({ parts: [...caller('same region'), api()], network, faults, seconds: 12 });
    expect(successRate(result, 3)).toBe(1);
    expect(remote(result, 9)).toEqual([]);
  });

  test('sends nothing to spare instances', () => {
    const result = runLines({ parts: [...caller('same region'), api('autoscale: { max: 9 }')], network });
    expect([used(result), successRate(result)]).toEqual([[1, 3], 1]);
  });
});

test.each([
  ['reads after a reset', '100%', 'retries: 0', 'kill'],
  ['retried writes after a reset', '0%', 'retries: 1', 'kill'],
  ['retried writes after a timeout', '0%', 'retries: 1, timeout: 200ms', 'pause'],
])('a failover loses no %s', (_, reads, options, fault) => {
  const parts = [users(`{ api: { prefer: same zone, ${options} } }`, reads), api()];
  expect(successRate(runLines({ parts, network, faults: [`${fault}: api.1, at: 2s`], seconds: 10 }))).toBe(1);
});

test.each(['type: server, instances: 2', 'type: postgres, replicas: 1, regions: [east, west]'])(
  '`prefer` is rejected for a callee with `%s`',
  (fields) => {
    expect(problemPaths({ parts: [...CALLERS.clients('same region'), `api: { ${fields} }`] })).toEqual([
      'components.users.calls.api.prefer',
    ]);
  },
);

test('`prefer` warns if all instances are equally near', () => {
  const parts = [...CALLERS.clients('same region'), 'api: { type: server, instances: 2, region: west }'];
  expect(warningPaths({ parts })).toEqual(['components.users.calls.api.prefer']);
});
