import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { KeyedRandom } from '../../sim/random/keyed-random.ts';
import { PairKeys } from '../../sim/random/pair-keys.ts';
import type { RandomSource } from '../../sim/random/random-source.ts';
import { RandomStream } from '../../sim/random/stream.ts';

const draws = (source: RandomSource, n: number): number[] => Array.from({ length: n }, () => source.next());

/** Returns Pearson's chi-squared statistic of values in [0, 1) over equal cells, as a z-score. */
function unevenness(values: readonly number[], cells: number): number {
  const counts = new Array<number>(cells).fill(0);
  for (const value of values) counts[Math.floor(value * cells)]! += 1;
  const expected = values.length / cells;
  const chiSquare = counts.reduce((sum, count) => sum + (count - expected) ** 2 / expected, 0);
  return (chiSquare - (cells - 1)) / Math.sqrt(2 * (cells - 1));
}

/** Returns the correlation of two lists of uniform values, as a z-score. */
function correlation(xs: readonly number[], ys: readonly number[]): number {
  const sum = xs.reduce((total, x, i) => total + (x - 0.5) * (ys[i]! - 0.5), 0);
  return (sum * 12) / Math.sqrt(xs.length);
}

describe('a random stream', () => {
  test('repeats for the same seed and name', () => {
    expect(draws(new RandomStream('7', 'net'), 50)).toEqual(draws(new RandomStream('7', 'net'), 50));
  });

  test('keeps its golden values', () => {
    const stream = new RandomStream('golden', 'stream');
    expect(Array.from({ length: 5 }, () => stream.uint32())).toEqual([
      1452077607, 2807014255, 2305510787, 1671795006, 1541683439,
    ]);
    expect(Array.from({ length: 8 }, () => stream.int(10))).toEqual([4, 2, 5, 2, 8, 6, 8, 5]);
    expect(stream.shuffle([1, 2, 3, 4, 5, 6, 7])).toEqual([7, 4, 6, 3, 1, 5, 2]);
  });

  test('distinguishes different splits of the same characters into seed and name', () => {
    const pairs = [
      ['ab', 'c'],
      ['a', 'bc'],
      ['', 'abc'],
      ['abc', ''],
      ['a/b', 'c'],
      ['a', 'b/c'],
      ['1:a', 'b'],
      ['abab', 'c'],
    ];
    const firsts = pairs.map(([seed, name]) => new RandomStream(seed!, name!).next());
    expect(new Set(firsts).size).toBe(pairs.length);
  });

  test('the first values of numbered streams are uniform and uncorrelated', () => {
    const firsts = Array.from({ length: 20_000 }, (_, i) => new RandomStream('seed', `node/${i}`).next());
    expect(Math.abs(unevenness(firsts, 256))).toBeLessThan(4);
    expect(Math.abs(correlation(firsts.slice(1), firsts.slice(0, -1)))).toBeLessThan(4);
    const bySeed = Array.from({ length: 20_000 }, (_, i) => new RandomStream(`${i}`, 'node').next());
    expect(Math.abs(unevenness(bySeed, 256))).toBeLessThan(4);
    expect(Math.abs(correlation(bySeed.slice(1), bySeed.slice(0, -1)))).toBeLessThan(4);
  });

  test.each([2, 3, 6, 7, 100])('int(%i) gives every value equally often', (n) => {
    const stream = new RandomStream('even', `int/${n}`);
    const values = Array.from({ length: 20_000 }, () => (stream.int(n) + 0.5) / n);
    expect(Math.abs(unevenness(values, n))).toBeLessThan(4);
  });

  test('int stays uniform beyond 32 bits, where modulo bias would be a third for 3/4 of 2^32', () => {
    const stream = new RandomStream('even', 'wide');
    for (const n of [3 * 2 ** 30, 3 * 2 ** 40, 2 ** 52]) {
      const values = Array.from({ length: 20_000 }, () => stream.int(n) / n);
      expect(Math.abs(unevenness(values, 12))).toBeLessThan(4);
    }
  });

  test('every value is in its range', async () => {
    await fc.assert(
      fc.property(fc.string(), fc.integer({ min: 1, max: 2 ** 32 }), fc.integer(), fc.nat(), (seed, n, lo, width) => {
        const stream = new RandomStream(seed, 'range');
        const drawn = stream.int(n);
        const within = stream.between(lo, lo + width);
        return Number.isInteger(drawn) && drawn >= 0 && drawn < n && within >= lo && within <= lo + width;
      }),
    );
  });

  test('consumes no randomness if there is no choice', () => {
    const stream = new RandomStream('s', 'n');
    expect([stream.int(1), stream.between(4, 4), stream.chance(0), stream.chance(1)]).toEqual([0, 4, false, true]);
    expect([stream.pick(['x']), stream.shuffle(['y']), stream.shuffle([])]).toEqual(['x', ['y'], []]);
    expect(stream.next()).toBe(new RandomStream('s', 'n').next());
  });

  test('chance(p) is true with probability p', () => {
    const stream = new RandomStream('s', 'chance');
    let hits = 0;
    for (let i = 0; i < 40_000; i++) if (stream.chance(0.2)) hits += 1;
    expect(Math.abs(hits - 8_000)).toBeLessThan(4 * Math.sqrt(40_000 * 0.2 * 0.8));
  });

  test('all permutations of a shuffle are equally likely, and the input is unchanged', () => {
    const stream = new RandomStream('s', 'shuffle');
    const input = Object.freeze([0, 1, 2, 3]);
    const orders = new Map<string, number>();
    for (let i = 0; i < 24_000; i++) {
      const order = stream.shuffle(input).join('');
      orders.set(order, (orders.get(order) ?? 0) + 1);
    }
    expect(orders.size).toBe(24);
    const chiSquare = [...orders.values()].reduce((sum, n) => sum + (n - 1_000) ** 2 / 1_000, 0);
    expect(Math.abs(chiSquare - 23)).toBeLessThan(4 * Math.sqrt(46));
  });

  test('rejects invalid arguments by name', () => {
    const stream = new RandomStream('s', 'n');
    expect(() => stream.int(0)).toThrow('n: got 0, expected an integer from 1 to 2^52');
    expect(() => stream.int(2.5)).toThrow('n: got 2.5');
    expect(() => stream.between(3, 2)).toThrow('hi: got 2, expected an integer of at least 3');
    expect(() => stream.chance(1.01)).toThrow('p: got 1.01, expected a probability from 0 to 1');
    expect(() => stream.chance(NaN)).toThrow('p: got');
    expect(() => stream.pick([])).toThrow('items: got []');
  });
});

describe('keyed random values', () => {
  const keys = [
    ['seed', 'net/a→b'],
    ['seed', 'net/b→a'],
    ['0', ''],
    ['1', ''],
  ] as const;

  test('keep their golden values', () => {
    const keyed = new KeyedRandom('golden', 'net/a→b');
    const values = [0, 1, 2 ** 32, 2 ** 40 + 5].flatMap((index) => draws(keyed.at(index), 2).map((u) => u * 2 ** 32));
    expect(values).toEqual([
      2686405016, 219220187, 2196807238, 538110561, 759776384, 1601946640, 1444727780, 2570230011,
    ]);
  });

  test('a value depends on key, index and lane, and not on earlier values', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(fc.nat(1_000), fc.nat(5))), fc.nat(2 ** 31), fc.nat(8), (before, index, lane) => {
        const fresh = draws(new KeyedRandom('s', 'l').at(index), lane + 1);
        const used = new KeyedRandom('s', 'l');
        for (const [i, n] of before) draws(used.at(i), n);
        expect(draws(used.at(index), lane + 1)).toEqual(fresh);
      }),
    );
  });

  test.each(keys)(
    'the lanes of (%s, %s) are uniform and uncorrelated with each other and with adjacent indices',
    (seed, name) => {
      const keyed = new KeyedRandom(seed, name);
      const rows = Array.from({ length: 30_000 }, (_, i) => draws(keyed.at(i), 4));
      const lanes = [0, 1, 2, 3].map((lane) => rows.map((row) => row[lane]!));
      let worst = 0;
      for (const [i, lane] of lanes.entries()) {
        worst = Math.max(worst, Math.abs(unevenness(lane, 256)));
        for (const gap of [1, 2, 16, 256]) worst = Math.max(worst, Math.abs(correlation(lane.slice(gap), lane)) * 1);
        for (const other of lanes.slice(i + 1)) worst = Math.max(worst, Math.abs(correlation(lane, other)));
        const lowBits = lane.map((u) => (u * 2 ** 24) % 1);
        worst = Math.max(worst, Math.abs(unevenness(lowBits, 256)));
      }
      expect(worst).toBeLessThan(4.5);
    },
  );

  test('pairs of consecutive values are uniform on the unit square', () => {
    const keyed = new KeyedRandom('seed', 'square');
    const cells = Array.from({ length: 50_000 }, (_, i) => {
      const [x, y] = draws(keyed.at(i), 2) as [number, number];
      const next = keyed.at(i + 1).next();
      return (Math.floor(x * 8) * 64 + Math.floor(y * 8) * 8 + Math.floor(next * 8) + 0.5) / 512;
    });
    expect(Math.abs(unevenness(cells, 512))).toBeLessThan(4);
  });

  test('two links have independent values', () => {
    const a = new KeyedRandom('seed', 'net/a→b');
    const b = new KeyedRandom('seed', 'net/a→c');
    const xs = Array.from({ length: 30_000 }, (_, i) => a.at(i).next());
    const ys = Array.from({ length: 30_000 }, (_, i) => b.at(i).next());
    expect(Math.abs(correlation(xs, ys))).toBeLessThan(4);
  });

  test('flipping one bit of the index flips each output bit half of the time', () => {
    const keyed = new KeyedRandom('seed', 'avalanche');
    const bitsOf = (index: number): number => (keyed.at(index).next() * 2 ** 32) | 0;
    for (let flipped = 0; flipped < 40; flipped++) {
      let changed = 0;
      for (let i = 0; i < 1_000; i++) {
        const index = i * 64_019;
        const bit = Math.floor(index / 2 ** flipped) % 2;
        let difference = bitsOf(index) ^ bitsOf(index + (bit === 1 ? -1 : 1) * 2 ** flipped);
        for (; difference !== 0; difference &= difference - 1) changed += 1;
      }
      expect(Math.abs(changed - 16_000)).toBeLessThan(4.5 * Math.sqrt(32_000 / 4));
    }
  });
});

describe('keys of pairs', () => {
  const first = (keys: PairKeys, from: number, to: number, index = 0): number =>
    new KeyedRandom('', '').under(keys.first(from, to), keys.second(from, to), index).next();
  const named = (seed: string, names: readonly string[]): PairKeys => {
    const keys = new PairKeys(seed, 'net');
    names.forEach((name, place) => keys.set(place, name));
    return keys;
  };

  test('keep their golden values', () => {
    const keys = named('golden', ['a', 'b']);
    expect([keys.first(0, 1), keys.second(0, 1), keys.first(1, 0), keys.second(1, 0)]).toEqual([
      -1358743704, 843732060, 789954919, 1125092442,
    ]);
  });

  test('depend on the seed and the two names, and not on indices or other names', () => {
    const few = named('s', ['a', 'b']);
    const many = named('s', ['c', 'b', 'd', 'a']);
    expect([few.first(0, 1), few.second(0, 1)]).toEqual([many.first(3, 1), many.second(3, 1)]);
    expect(first(few, 0, 1)).not.toBe(first(few, 1, 0));
    expect(first(few, 0, 1)).not.toBe(first(named('t', ['a', 'b']), 0, 1));
  });

  test('the links of 300 numbered nodes have uniform, independent values @slow', () => {
    const names = Array.from({ length: 300 }, (_, i) => `n${i + 1}`);
    const keys = named('seed', names);
    const column = (index: number): number[] =>
      names.flatMap((_, from) => names.map((__, to) => first(keys, from, to, index)));
    const xs = column(0);
    const ys = column(1);
    let worst = Math.max(Math.abs(unevenness(xs, 256)), Math.abs(unevenness(ys, 256)), Math.abs(correlation(xs, ys)));
    // Compare adjacent links in both directions, the reverse link, and a few more.
    const back = names.flatMap((_, from) => names.map((__, to) => xs[to * 300 + from]!));
    const oneWay = xs.filter((_, i) => Math.floor(i / 300) < i % 300);
    worst = Math.max(
      worst,
      Math.abs(
        correlation(
          oneWay,
          back.filter((_, i) => Math.floor(i / 300) < i % 300),
        ),
      ),
    );
    for (const gap of [1, 2, 299, 300, 301]) {
      worst = Math.max(worst, Math.abs(correlation(xs.slice(gap), xs.slice(0, xs.length - gap))));
    }
    expect(worst).toBeLessThan(4.5);
    // All 90,000 64-bit key pairs are distinct.
    const seen = new Set(
      names.flatMap((_, from) => names.map((__, to) => `${keys.first(from, to)} ${keys.second(from, to)}`)),
    );
    expect(seen.size).toBe(90_000);
  });
});
