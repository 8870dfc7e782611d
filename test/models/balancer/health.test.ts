import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { activeRules, freshBackend, isUsable, passiveRules } from '../../../models/balancer/health.ts';
import { slowStart } from '../../../models/balancer/slow-start.ts';
import { rejectedField, repeat } from '../rig.ts';

const backends = (count) => repeat(count, (index) => freshBackend({ index, id: `b${index}`, weight: 1 }));
const PASSIVE = { failures: 2, ejectFor: 10, maxEjectFor: 30, interval: 100 };

describe('passive checks', () => {
  test('a success ends a run of failures', () => {
    const rules = passiveRules(PASSIVE);
    const [one] = backends(1);
    const results = [...'fsff'].map((result) => (result === 's' ? rules.succeeded(one) : rules.failed(one, 0)));
    expect(results).toEqual([false, undefined, false, true]);
  });

  test('ejections in a row grow up to the maximum, and each quiet interval takes one back', () => {
    const rules = passiveRules(PASSIVE);
    const all = backends(2);
    const [one] = all;
    const lengthAfter = (quiet) => {
      const now = one.ejectedUntil + quiet;
      expect([rules.eject(one, all, now), rules.eject(one, all, now + 1)]).toEqual([true, false]);
      expect([isUsable(one, one.ejectedUntil - 1), isUsable(one, one.ejectedUntil)]).toEqual([false, true]);
      return one.ejectedUntil - now;
    };
    expect([0, 0, 0, 0, 0, 0, 0, 300, 200].map(lengthAfter)).toEqual([10, 20, 30, 30, 30, 30, 30, 20, 10]);
  });

  test.each([
    [{ maxEjected: 1 }, [true, true, true, true]],
    [{ maxEjected: 0.5 }, [true, true, false, false]],
    [{ maxEjected: 0.1 }, [false, false, false, false]],
    [{ maxEjected: 0.1, alwaysEjectOne: true }, [true, false, false, false]],
  ])('%j ejects %j of four backends, and the same again when they return', (options, expected) => {
    const rules = passiveRules({ ...PASSIVE, ...options });
    const all = backends(4);
    for (const now of [0, 10]) expect(all.map((one) => rules.eject(one, all, now))).toEqual(expected);
    expect(rules.eject(all[0], all, 11)).toBe(false);
  });

  test.each([
    [false, { ends: 15, counts: [false, true], ejects: [true, true] }],
    [true, { ends: 100, counts: [false, false], ejects: [false, false] }],
  ])('with likeEnvoy: %s, an ejection has %j', (likeEnvoy, expected) => {
    const rules = passiveRules({ ...PASSIVE, likeEnvoy, maxEjected: 0.6 });
    const all = backends(5);
    all[1].isWithdrawn = all[2].isWithdrawn = true;
    const ofWithdrawn = rules.eject(all[1], structuredClone(all).with(1, all[1]), 0);
    rules.eject(all[0], all, 5);
    const ends = all[0].ejectedUntil;
    const counts = repeat(2, () => rules.failed(all[0], 6));
    expect({ ends, counts, ejects: [ofWithdrawn, rules.eject(all[3], all, 6)] }).toEqual(expected);
    expect(repeat(2, () => rules.failed(all[0], ends)).at(-1)).toBe(true);
  });

  test('the outliers are the evaluated backends whose success rate is far below their mean', async () => {
    const backend = fc.record({
      ok: fc.integer({ min: 2, max: 6 }),
      failed: fc.constantFrom(0, 0, 1, 5),
      ejectedUntil: fc.constantFrom(0, 0, 50, 50, 51),
      isWithdrawn: fc.constantFrom(undefined, false, false, true),
    });
    const rules = passiveRules({ successRate: { deviations: 0.77, requests: 4, backends: 3 } });
    const agree = (given) => {
      const all = backends(given.length).map((one, i) => ({ ...one, ...given[i], failed: 0, bad: given[i].failed }));
      for (const one of all) {
        repeat(one.ok, () => rules.succeeded(one));
        repeat(one.bad, () => rules.failed(one, 0));
      }
      const evaluated = all.filter((one) => one.ok + one.bad >= 4 && one.ejectedUntil < 51 && !one.isWithdrawn);
      const rate = ({ ok, bad }) => ok / (ok + bad);
      const mean = (of) => evaluated.reduce((sum, one) => sum + of(one), 0) / evaluated.length;
      const least = mean(rate) - 0.77 * Math.sqrt(mean((one) => (rate(one) - mean(rate)) ** 2));
      const expected = evaluated.length < 3 ? [] : evaluated.filter((one) => rate(one) < least - 1e-9);
      expect(rules.outliers(all, 50)).toEqual(expected);
      expect(rules.outliers(all, 50)).toEqual([]);
    };
    await fc.assert(fc.property(fc.array(backend, { minLength: 3, maxLength: 8 }), agree));
    expect([passiveRules({}).comparesRates, passiveRules({}).outliers(backends(9), 0)]).toEqual([false, []]);
  });
});

describe('active checks', () => {
  /** Probes at 1, 2, 3 and so on. Returns the times of the backend's return and of the end of its ejection. */
  function after(results, ejectedUntil, options) {
    const rules = activeRules(options);
    const one = { ...backends(1)[0], ejectedUntil };
    [...results].forEach((result, i) => rules.probed(one, result === '+', i + 1));
    return [one.backAt, one.ejectedUntil];
  }

  test.each([
    ['++', 0, {}, [undefined, 0]],
    ['+', 1, {}, [undefined, 1]],
    ['--', 0, {}, [undefined, 0]],
    ['--+++', 0, {}, [4, 0]],
    ['-', 9, {}, [undefined, 9]],
    ['-+', 9, {}, [2, 2]],
    ['--+', 9, {}, [undefined, 9]],
    ['--++', 9, { endsEjection: false }, [9, 9]],
  ])('the probes %s of a backend that is ejected until %i, with %j, give %j', (results, until, options, expected) => {
    expect(after(results, until, options)).toEqual(expected);
  });
});

test.each([
  [1, [0.1, 0.25, 1, 1]],
  [2, [0.1, 0.5, 1, 1]],
])('slow start with aggression %i gives the shares %j', (aggression, shares) => {
  const { share } = slowStart({ window: 100, aggression });
  [0, 25, 100, 300].forEach((since, i) => expect(share(since)).toBeCloseTo(shares[i]));
});

test.each([
  ['balancer.slowStart.aggression', () => slowStart({ aggression: 0 })],
  ['balancer.active.endsEjection', () => activeRules({ endsEjection: 'no' })],
  ['balancer.passive.successRate.deviations', () => passiveRules({ successRate: { deviations: 0 } })],
])('an invalid %s is rejected', (field, create) => expect(rejectedField(create)).toBe(field));
