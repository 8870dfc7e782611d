/** The candidates that the shrinker tries, and the searches among them. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { parseFault } from '../../sim/faults/core/fault.ts';
import { smallestAccepted } from '../../sim/search/shrinking/bisect.ts';
import { ddmin } from '../../sim/search/shrinking/ddmin.ts';
import { removeChunks } from '../../sim/search/shrinking/messages.ts';
import { weakerDistribution, weakerNumber } from '../../sim/search/shrinking/weaken-number.ts';
import { fewerTargets, otherKinds, weakerThan } from '../../sim/search/shrinking/weaken.ts';

const constant = (value) => ({ kind: 'constant', value });
const upTo = (length) => Array.from({ length }, (_, i) => i);

describe('removeChunks', () => {
  function reduce(items, fails) {
    let kept = items;
    let tries = 0;
    removeChunks(
      () => kept.length,
      (start, end) => {
        const rest = kept.toSpliced(start, end - start);
        tries++;
        if (fails(rest)) kept = rest;
      },
    );
    return { kept, tries };
  }

  test('keeps exactly the necessary items', () =>
    fc.assert(
      fc.property(fc.subarray(upTo(20)), (needed) => {
        expect(reduce(upTo(20), (rest) => needed.every((item) => rest.includes(item))).kept).toEqual(needed);
      }),
    ));

  test('removes an item that only an earlier, unnecessary one needs', () => {
    const fails = (rest) => rest.includes(0) && rest.includes(2) && (!rest.includes(1) || rest.includes(3));
    expect(reduce(upTo(4), fails).kept).toEqual([0, 2]);
  });

  test('finds one item among many in a logarithmic number of tries', () => {
    const { kept, tries } = reduce(upTo(1_024), (rest) => rest.includes(700));
    expect([kept, tries <= 22]).toEqual([[700], true]);
  });
});

test.each([
  [[], 1],
  [[700], 21],
  [[3, 900], 130],
])('ddmin finds %j among 1,024 items in at most %i runs', (needed, most) => {
  let runs = 0;
  const kept = ddmin(upTo(1_024), (rest) => (runs++, needed.every((item) => rest.includes(item))));
  expect(kept).toEqual(needed);
  expect(runs).toBeLessThanOrEqual(most);
});

test('ddmin offers only smaller subsets, and no single item of its result can go, whatever the predicate', () =>
  fc.assert(
    fc.property(fc.integer({ min: 1, max: 24 }), fc.func(fc.boolean()), (length, isFailing) => {
      let smallest = length;
      const fails = (rest) => rest.length > 0 && isFailing(rest);
      const kept = ddmin(upTo(length), (rest) => {
        if (rest.length >= smallest) throw new Error(`${rest} is no smaller`);
        if (fails(rest)) smallest = rest.length;
        return fails(rest);
      });
      expect(kept.filter((_, i) => fails(kept.toSpliced(i, 1)))).toEqual([]);
    }),
  ));

test.each([
  [5, 5, { tries: 9 }, []],
  [0, 64, { tries: 3 }, [0, 32, 48]],
  [0, 64, { tries: 9, grain: 10 }, [0, 30, 40, 50]],
  [36, 38, { tries: 9 }, [36, 37]],
  [41, 49, { tries: 9, grain: 7 }, [41, 42]],
  [40, 48, { tries: 9, grain: 5 }, [40]],
  [38, 44, { tries: 9, grain: 5 }, [38, 40]],
])('a bisection from %i to %i with %j tries only %j', (low, high, halving, expected) => {
  const tried = [];
  smallestAccepted(low, high, (n) => (tried.push(n), n >= 45), halving);
  expect(tried).toEqual(expected);
});

test.each([
  [0.8, 'share', 0.4],
  [0.04, 'share', 0.02],
  [0.03, 'share', undefined],
  [5, 'factor', 3],
  [0.2, 'factor', 0.6],
  [1.1, 'factor', undefined],
  [-12_345, 'shift', -6_200],
  [1_999, 'duration', undefined],
  [25, 'ppm', 13],
  [25, 'law', undefined],
  [1_234, 'rate', 2_500],
  [9e8, 'rate', 1e9],
  [1e9, 'rate', undefined],
])('half as far from harmless, the value %d of a %s is %s', (value, measure, expected) => {
  expect(weakerNumber(value, measure, 0.5)).toBe(expected);
});

test.each([
  ['constant', (n) => ({ kind: 'constant', value: n })],
  ['Erlang', (n) => ({ kind: 'erlang', mean: n, k: 1_000 })],
  ['uniform', (n) => ({ kind: 'uniform', min: n / 2, max: n })],
  ['empirical', (n) => ({ kind: 'empirical', points: [0, 1].map((quantile) => [quantile, quantile * n]) })],
  ['shifted', (n) => ({ kind: 'shifted', by: n / 2, of: { kind: 'constant', value: n } })],
  ['mixed', (n) => ({ kind: 'mixture', parts: [0, n].map((value) => ({ weight: 2_000, of: constant(value) })) })],
])('the %s distribution is scaled until its longest time is below a millisecond', (_, of) => {
  expect([2_000, 1_996].map((n) => weakerDistribution(of(n), 0.5))).toEqual([of(1_000), undefined]);
});

const NODES = ['a', 'b', 'c'];
const WINDOW = { at: '1s', for: '2s' };
const ENDS = { from: ['a'], to: ['b'] };
const DELAY = { kind: 'link-delay', extra: { kind: 'constant', value: 100_000 } };
const faultOf = (fields) => parseFault({ id: 'f', ...WINDOW, ...fields }, 'f');
const on = (kind, fields) => ({ kind, node: 'a', ...fields });
const oneWays = (from, to) => [
  { kind: 'partition-one-way', from, to },
  { kind: 'partition-one-way', from: to, to: from },
];

test.each([
  [on('crash'), [on('pause')]],
  [on('stall'), [on('pause')]],
  [on('wipe'), [on('crash')]],
  [on('kill'), [on('terminate')]],
  [on('pause'), []],
  [{ kind: 'flapping', groups: [['a'], ['b']], up: '1s', down: '1s' }, [{ kind: 'partition', groups: [['a'], ['b']] }]],
  [on('brown-out', { probability: 1 }), []],
  [on('brown-out', { probability: 1, afterEffect: true }), [on('brown-out')]],
  [on('isolate'), oneWays(['a'], ['b', 'c'])],
  [{ kind: 'zone-outage', zone: 'z', mode: 'crash' }, [{ kind: 'zone-outage', mode: 'isolate' }]],
  [{ kind: 'zone-outage', zone: 'z', mode: 'isolate' }, []],
  [{ kind: 'correlated', nodes: ['a'], mode: 'crash' }, [on('crash')]],
  [{ kind: 'correlated', nodes: ['a', 'b'], mode: 'crash' }, [{ kind: 'correlated', mode: 'pause' }]],
  [{ kind: 'correlated', nodes: ['a', 'b'], mode: 'pause' }, []],
  [{ kind: 'partition', groups: [['b'], ['*']] }, oneWays(['b'], ['a', 'c'])],
  [{ kind: 'partition', groups: [NODES, ['*']] }, []],
  [{ kind: 'partition', groups: [['a'], ['b'], ['c']] }, []],
  [{ kind: 'partition-partial', pairs: [['a', 'c']] }, oneWays(['a'], ['c'])],
  [{ kind: 'partition-partial', pairs: ['b', 'c'].map((id) => ['a', id]) }, []],
  [{ kind: 'clog', ...ENDS }, [{ ...DELAY, ...ENDS }]],
  [{ kind: 'clog', nodes: ['a'] }, []],
  [{ kind: 'clog', to: ['b'] }, [{ ...DELAY, from: '*', to: ['b'] }]],
  [{ kind: 'clog', from: ['a'] }, [{ ...DELAY, from: ['a'], to: '*' }]],
  [{ kind: 'split-writes', ...ENDS }, []],
  [{ kind: 'split-writes', ...ENDS, reset: true }, [{ kind: 'split-writes', ...ENDS }]],
  [on('clock-freeze', { clock: 'both' }), [{ clock: 'wall' }, { clock: 'monotonic' }]],
  [on('clock-freeze', { clock: 'wall' }), []],
])('%j has the milder kinds %j, in the same window', (fields, expected) => {
  const window = { id: 'f', at: 1e6, for: 2e6 };
  expect(otherKinds(faultOf(fields), NODES)).toMatchObject(expected.map((one) => ({ ...one, ...window })));
});

test('a crash without an end does not become a pause, and a permanent fault stays permanent', () => {
  const milder = (fields) => otherKinds(parseFault({ id: 'f', at: '1s', ...fields }, 'f'), NODES);
  expect(milder(on('crash'))).toEqual([]);
  expect(milder(on('stall', { stays: true }))).toStrictEqual([{ id: 'f', at: 1e6, stays: true, ...on('pause') }]);
});

const targetText = ({ nodes, groups, pairs, from, to }) =>
  (groups ?? pairs ?? (nodes ? [nodes] : [from, to])).map((names) => [names].flat().join('')).join('|');

test.each([
  [{ kind: 'clog', nodes: ['a'] }, ''],
  [{ kind: 'clog', nodes: NODES }, 'bc ac ab'],
  [{ kind: 'clog', from: ['a'], to: ['b', 'c'] }, 'a|c a|b'],
  [{ kind: 'correlated', mode: 'crash', nodes: [...NODES, 'd'] }, 'ab cd bcd acd abd abc'],
  [{ kind: 'loss', probability: 0.5, from: ['a', 'b'], to: '*' }, 'ab|bc ab|ac ab|ab b|* a|*'],
  [{ kind: 'traffic-spike', factor: 2, nodes: '*' }, 'bc ac ab'],
  [{ kind: 'traffic-spike', factor: 2, nodes: ['a', 'b'] }, 'b a'],
  [{ kind: 'partition', groups: [['a', 'b'], ['c']] }, 'b|c a|c'],
  [{ kind: 'partition', groups: [['a'], ['b'], ['c']] }, 'b|c a|c a|b'],
  [{ kind: 'partition-partial', pairs: ['b', 'c'].map((id) => ['a', id]) }, 'ac ab'],
])('%j is tried on the targets “%s”', (fields, expected) => {
  expect(fewerTargets(faultOf(fields), NODES).map(targetText).join(' ')).toBe(expected);
});

test('each parameter of a fault is lowered by a large step and then by a small one', () => {
  const lowered = (fields) => weakerThan(faultOf({ ...ENDS, ...fields }), NODES);
  expect(lowered({ kind: 'duplicate', probability: 0.8 }).map(({ probability }) => probability)).toEqual([0.1, 0.4]);
  expect(lowered(DELAY).map(({ extra }) => extra.value)).toEqual([12_500, 50_000]);
});
