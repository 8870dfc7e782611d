import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { run } from '../../../sim/index.ts';
import { parseDesign, scenarioOf } from '../../../design/index.ts';
import { estimatedDesign } from '../../../models/index.ts';

const designOf = (writes, server) => parseDesign(estimatedDesign({ items: [{ writes }], peak: 1, server }), 'peak');

test('the design of an estimate keeps its promise at half the load that servers bear, and not near all of it', () => {
  const statusAt = (writes) => run(scenarioOf(designOf(writes, '1k/s').design), { seed: '1' }).status;
  expect([statusAt('1001/s'), statusAt('1990/s')]).toEqual(['held', 'violated']);
});

test('any load and any server make a document that can be read', () => {
  fc.assert(
    fc.property(fc.integer({ min: 1, max: 1e9 }), fc.integer({ min: 1, max: 1e5 }), (writes, server) => {
      expect(designOf(`${writes}/day`, `${server}/s`).problems).toEqual([]);
    }),
  );
});

test('there is no design without what a server bears', () => {
  expect(() => designOf('1/s')).toThrow('estimate.server');
});
