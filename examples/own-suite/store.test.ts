import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { partition, run, s } from 'orrery';
import { assertHolds } from 'orrery/test';
import { faultSchedules, orreryMatchers, seeds } from 'orrery/testing';
import { hastyStore, store } from './store.ts';

expect.extend(orreryMatchers);

test('a search finds no failure of the store', () => {
  // A real suite needs thousands of schedules to find a rare bug.
  assertHolds('store.ts', { scenario: 'majority-store', schedules: 20 });
});

test('the store is linearizable and recovers under any faults', async () => {
  await fc.assert(
    fc.property(faultSchedules(store), seeds(), (faults, seed) => {
      expect(() => run(store, { faults, seed })).toHold({ scenario: 'store.ts' });
    }),
    { numRuns: 15 },
  );
});

test('a quorum of one is not linearizable under a network partition', () => {
  const faults = [
    partition({
      at: s(0.5),
      for: s(1),
      groups: [
        ['n1', 'c1'],
        ['n2', 'n3', 'c2', 'c3'],
      ],
    }),
  ];
  expect(run(hastyStore, { seed: 'split', faults })).toViolate('linearizable register', {
    scenario: 'store.ts',
  });
});

test('the same seed and faults give the same run', () => {
  const again = () => run(store, { seed: 'twice', faults: [] });
  expect(again()).toBeIdenticalTo(again(), { scenario: 'store.ts' });
});
