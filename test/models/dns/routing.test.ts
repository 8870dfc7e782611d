/** [A2a] Tests which record each routing policy returns. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { RandomStream, type NodeRef } from '../../../sim/index.ts';
import {
  failoverRouting,
  geolocationRouting,
  latencyRouting,
  multivalueRouting,
  proximityRouting,
  weightedRouting,
  type AddressRecord,
  type RoutingPolicy,
} from '../../../models/index.ts';

const at = (id: string, rest: Partial<AddressRecord> = {}): AddressRecord => ({
  target: { id, index: 0 } as NodeRef,
  region: id,
  ...rest,
});
const chosen = (policy: RoutingPolicy, records: readonly AddressRecord[], from = 'here', seed = '1'): string[] =>
  policy.choose(records, from, new RandomStream(seed, 'routing')).map(({ target }) => target.id);

test('weights 1 and 255 return the first record once in 256', () => {
  const random = new RandomStream('1', 'weights');
  const records = [at('a', { weight: 1 }), at('b', { weight: 255 })];
  const policy = weightedRouting();
  let first = 0;
  for (let i = 0; i < 256_000; i++) if (policy.choose(records, '', random)[0] === records[0]) first++;
  // Four standard errors.
  expect(Math.abs(first - 1_000)).toBeLessThan(4 * Math.sqrt(1_000));
});

test('a record with weight 0 is returned if there is no other', async () => {
  const none = at('a', { weight: 0 });
  expect(chosen(weightedRouting(), [none])).toEqual(['a']);
  await fc.assert(
    fc.property(fc.string(), (seed) => expect(chosen(weightedRouting(), [none, at('b')], '', seed)).toEqual(['b'])),
  );
});

describe('proximity', () => {
  const policy = proximityRouting({ here: { near: 100, far: 150 } });

  test.each([
    [0, 'near'],
    [33, 'near'],
    [50, 'far'],
  ])('a server at 150 km with bias %d against one at 100 km', (bias, best) => {
    expect(chosen(policy, [at('near'), at('far', { bias })])).toEqual([best]);
  });

  test('a negative bias diverts traffic', () => {
    expect(chosen(policy, [at('near', { bias: -50 }), at('far')])).toEqual(['far']);
  });
});

test('latency routing uses the table, failover the order, and geolocation the region', () => {
  const records = [at('a'), at('b')];
  const latencies = { x: { a: 9, b: 1 }, y: { a: 1, b: 9 } };
  expect(['x', 'y'].flatMap((from) => chosen(latencyRouting(latencies), records, from))).toEqual(['b', 'a']);
  expect(chosen(failoverRouting(), records)).toEqual(['a']);
  expect(chosen(geolocationRouting(), records, 'b')).toEqual(['b']);
  // Requests never go to another region.
  expect(chosen(geolocationRouting(), records, 'c')).toEqual([]);
});

test('a multivalue answer has at most eight distinct addresses', () => {
  const records = Array.from({ length: 10 }, (_, i) => at(`s${i}`));
  const answer = chosen(multivalueRouting(), records);
  expect([answer.length, new Set(answer).size]).toEqual([8, 8]);
});
