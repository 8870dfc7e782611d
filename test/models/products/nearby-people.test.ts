import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { PAIRS } from '../../../models/index.ts';
import { nearbyPeople } from '../../../models/products/nearby-people.ts';

test('the grid index finds the same users as a comparison of all pairs', async () => {
  const coordinate = fc.integer({ min: -20, max: 20 });
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(coordinate, coordinate), { maxLength: 15 }),
      fc.integer({ min: 1, max: 15 }),
      (points, radius) => {
        const people = points.map((_, i) => `u${i}`);
        const nearby = nearbyPeople(
          people,
          { positions: Object.fromEntries(people.map((name, i) => [name, points[i]])), radius },
          'x',
        );
        for (const [i, [x, y]] of points.entries()) {
          const expected = people.filter(
            (_, j) => j !== i && (points[j][0] - x) ** 2 + (points[j][1] - y) ** 2 <= radius ** 2,
          );
          expect(nearby.get(people[i])).toEqual(new Set(expected));
        }
      },
    ),
  );
});

test.each([
  [{ positions: { ann: [0, 0] }, radius: 1 }, 'x.positions.bob'],
  [{ positions: { ann: [0, 0], bob: [0, NaN] }, radius: 1 }, 'x.positions.bob'],
  [{ positions: { ann: [0, 0], bob: [1, 1], cy: [2, 2] }, radius: 1 }, 'x.positions'],
  [{ positions: {}, radius: 0 }, 'x.radius'],
])('rejects %j', (geography, field) => {
  expect(() => nearbyPeople(['ann', 'bob'], geography, 'x')).toThrow(field);
});

test('a block prevents a match, even with an earlier like', () => {
  const pair = PAIRS.initial();
  const types = [
    { does: 'like', by: 'ann', of: 'bob' },
    { does: 'block', by: 'ann', of: 'bob' },
    { does: 'like', by: 'bob', of: 'ann' },
  ].flatMap((command) => PAIRS.decide(pair, command).map((event) => (PAIRS.apply(pair, event), event.type)));
  expect(types).toEqual(['liked', 'blocked', 'passed']);
});
