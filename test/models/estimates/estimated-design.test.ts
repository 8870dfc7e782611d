import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { run } from '../../../sim/index.ts';
import { parseDesign, scenarioOf } from '../../../design/index.ts';
import { estimatedDesign } from '../../../models/index.ts';

const designOf = (writes, server) => parseDesign(estimatedDesign({ items: [{ writes }], peak: 1, server }), 'peak');

test('the design of an estimate meets its latency check at half the server capacity, but not near full capacity', () => {
  const statusAt = (writes) => run(scenarioOf(designOf(writes, '1k/s').design), { seed: '1' }).status;
  expect([statusAt('1001/s'), statusAt('1990/s')]).toEqual(['held', 'violated']);
});

test('any load and server capacity produce a valid YAML design', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 1e9 }), fc.integer({ min: 1, max: 1e5 }), (writes, server) => {
      expect(designOf(`${writes}/day`, `${server}/s`).problems).toEqual([]);
    }),
  );
});

test('a design requires the server capacity', () => {
  expect(() => designOf('1/s')).toThrow('estimate.server');
});
