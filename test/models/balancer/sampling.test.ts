import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { isLessLoaded } from '../../../models/balancer/policy.ts';
import { priorityLevels } from '../../../models/balancer/priority-levels.ts';
import { sampleByWeight, sampleDistinct } from '../../../models/balancer/sample-distinct.ts';
import {
  consistentHash,
  contentRouting,
  leastConnections,
  peakEwma,
  powerOfChoices,
  smoothWeightedRoundRobin,
  sourceHash,
} from '../../../models/index.ts';
import { newWorld } from '../../support/bare-world.ts';
import { repeat } from '../rig.ts';

const stream = () => newWorld().random('test');
const viewsOf = (weights, inFlight = []) =>
  weights.map((weight, index) => ({ index, id: `b${index}`, weight, inFlight: inFlight[index] ?? 0 }));

/** Expects that `sample` returns each index with its share, within 3 points. */
function expectShares(sample, shares, count = 2_000) {
  const counts = shares.map(() => 0);
  for (let i = 0; i < count; i++) counts[sample()]++;
  counts.forEach((one, i) => expect(Math.abs(one / count - shares[i])).toBeLessThan(0.03));
}

function picker(policy, views) {
  const state = policy.init(views);
  const random = stream();
  return Object.assign((key = '') => policy.pick(state, views, { key, now: 0, random }), { state });
}

describe.each([
  ['uniform', sampleDistinct],
  ['weighted', sampleByWeight],
])('a %s sample', (_, sample) => {
  test('has as many distinct backends as are wanted and exist', async () => {
    const random = stream();
    const weights = fc.array(fc.integer({ min: 1, max: 3 }), { minLength: 1, maxLength: 14, size: 'max' });
    const isDistinct = (given, wanted) => {
      const views = viewsOf(given);
      const chosen = sample(views, wanted, random, {});
      expect(views.filter((one) => chosen.includes(one))).toHaveLength(Math.min(wanted, views.length));
      expect(chosen).toHaveLength(Math.min(wanted, views.length));
    };
    await fc.assert(fc.property(weights, fc.integer({ min: 1, max: 12 }), isDistinct));
  });

  test.each([2, 3])('of %i among equal weights has every backend in its last place equally often', (wanted) => {
    const random = stream();
    expectShares(() => sample(viewsOf([1, 1, 1, 1]), wanted, random, {}).at(-1).index, [0.25, 0.25, 0.25, 0.25]);
  });
});

test('even fifty first choices by weight have their shares, and second choices follow the remaining weights', () => {
  const random = stream();
  const cursor = {};
  const sample = () => sampleByWeight(viewsOf([2, 1, 1]), 2, random, cursor);
  expectShares(() => sample()[0].index, [0.5, 0.25, 0.25], 50);
  expectShares(() => sample()[1].index, [1 / 3, 1 / 3, 1 / 3]);
});

test.each([
  ['least connections', leastConnections(), [0.5, 0.5, 0]],
  ['weighted least connections', leastConnections('weighted'), [0.75, 0.25, 0]],
  ['one choice', powerOfChoices({ choices: 1 }), [1 / 3, 1 / 3, 1 / 3]],
  ['one weighted choice', powerOfChoices({ choices: 1, weighted: true }), [0.6, 0.2, 0.2]],
  ['all choices', powerOfChoices({ choices: Infinity }), [0.5, 0.5, 0]],
])('with the weights 3, 1 and 1 and a busy third backend, %s has the expected shares', (_, policy, shares) => {
  expectShares(picker(policy, viewsOf([3, 1, 1], [0, 0, 1])), shares);
});

test('load is compared per unit of weight', () => {
  const [light, heavy, same] = viewsOf([4, 2, 6], [3, 2, 6]);
  expect([isLessLoaded(light, heavy), isLessLoaded(heavy, light), isLessLoaded(heavy, same)]).toEqual([
    true,
    false,
    false,
  ]);
});

test('among backends that have never responded, peak EWMA prefers the one with fewer requests', () => {
  expectShares(picker(peakEwma(), viewsOf([1, 1], [2, 1])), [0, 1], 20);
});

test.each([
  [0, [0, 1, 0, 1]],
  [1, [1, 1, 1, 0]],
  [3, [1, 0, 1, 0]],
])('with maxFails %i, a failure of the heavier backend leads to the turns %j', (maxFails, turns) => {
  const policy = smoothWeightedRoundRobin({ maxFails });
  const pick = picker(policy, viewsOf([6, 5]));
  policy.ended(pick.state, 0, { ok: false, refused: false });
  expect(repeat(4, () => pick())).toEqual(turns);
});

test('one hashing policy serves balancers with different weights', () => {
  const policy = consistentHash();
  const share = (weights) =>
    repeat(200, (i) => picker(policy, viewsOf(weights))(`key ${i}`)).filter(Boolean).length / 200;
  expect([share([9, 1]) < 0.3, share([1, 9]) > 0.7]).toEqual([true, true]);
});

test('a route with a header wins in either order', () => {
  const routes = [{ pool: 'plain' }, { pool: 'beta', header: { name: 'beta', value: '1' } }];
  for (const order of [routes, routes.toReversed()])
    expect(contentRouting(order)('get', { headers: { beta: '1' } })).toBe('beta');
});

test.each([
  [[1, 2, 0], -1, [1 / 3, 2 / 3, 0]],
  [[3, 4, 4], -1, [0.6, 0.4, 0]],
  [[2, 2, 5], 0, [0, 2 / 3, 1 / 3]],
])(
  'levels with %j of five backends healthy, of which level %i is tried, get the shares %j',
  (healthy, tried, shares) => {
    const all = viewsOf(repeat(15, () => 1));
    const levelOf = ({ index }) => Math.floor(index / 5);
    const levels = priorityLevels({ levels: all.map(levelOf), overProvisioning: 1 }, 15);
    const random = stream();
    const isUsable = (one) => one.index % 5 < healthy[levelOf(one)];
    expectShares(
      () => levelOf(levels.choose(all, isUsable, (one) => levelOf(one) === tried, random).members[0]),
      shares,
    );
  },
);

test('source hashing takes the hash modulo the total weight', () => {
  const pick = picker(sourceHash({ hash: Number }), viewsOf([2, 1]));
  expect(repeat(6, (hash) => pick(`${hash}`))).toEqual([0, 0, 1, 0, 0, 1]);
});
