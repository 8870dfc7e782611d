/** The loops around the shrinker's passes, against a failure whose condition is a plain function of the trial. */
import { describe, expect, test } from '@jest/globals';
import { extendedBy } from '../../sim/base/run-seed.ts';
import { SKIPPED_CHECK } from '../../sim/check/core/applicability.ts';
import { resolveLimits } from '../../sim/faults/nemesis/limits.ts';
import { loss, ms, nemesisOf, s } from '../../sim/index.ts';
import { shrink } from '../../sim/search/shrinking/minimise.ts';
import { RegressionTests } from '../../sim/search/shrinking/regression.ts';
import { reshapeFaults } from '../../sim/search/shrinking/reshape-faults.ts';
import { always, down, endOf, needs, nodesOf, property, runsWhere, trialOf } from './stub-runs.ts';
import { pair } from './toy-designs.ts';

const never = () => false;
const five = trialOf([1, 2, 3, 4, 5].map((n) => down(n)));

describe('shrinking', () => {
  // The violation of an invariant would be shrunk with shortened runs of the real design.
  const shrunk = (options, runs = runsWhere(needs('24'), 'eventually')) => shrink(runs, five, { property, ...options });

  test.each([
    [{}, { nodes: 4, noise: 'nominal', kind: 'pause', isShort: true }],
    [{ fixed: ['nodes', 'noise'] }, { nodes: 6, noise: undefined, kind: 'pause', isShort: true }],
    [{ onlyRemoves: true }, { nodes: 6, noise: undefined, kind: 'crash', isShort: false }],
    [{ isTriggerOnly: true }, { nodes: 6, noise: undefined, kind: 'crash', isShort: false }],
  ])('with %j keeps the necessary faults, and otherwise leaves %j', (options, expected) => {
    const { trial, ended } = shrunk(options);
    const [{ kind, for: length }] = trial.faults;
    expect([nodesOf(trial), ended]).toEqual(['24', 'done']);
    expect({ nodes: trial.params.nodes, noise: trial.noise, kind, isShort: length < ms(100) }).toEqual(expected);
  });

  test('of an SLO failure shortens the faults, and keeps the nodes and the jitter', () => {
    const { trial } = shrunk({}, runsWhere(needs('24'), 'slo'));
    expect([trial.params, trial.noise]).toEqual([{ nodes: 6 }, undefined]);
    expect(trial.faults).toMatchObject(['n2', 'n4'].map((node) => ({ node, for: ms(1) })));
  });

  test('reports the given trial first, and its result last', () => {
    const seen = [];
    const { trial } = shrunk({ progress: (best) => seen.push(best.trial) });
    expect([seen[0], seen.at(-1), seen.length > 2]).toEqual([five, trial, true]);
  });

  test.each([
    ['the given trial if only that repeats', (trial) => trial === five, {}, '12345'],
    ['nothing if no trial repeats', never, {}, undefined],
    ['a trigger without a further run', never, { isTriggerOnly: true }, '24'],
    ['at once to a caller that is waiting to exit', never, { progress() {}, stop: always }, '12345'],
    ['nothing unverified to any other caller', never, { stop: always }, undefined],
  ])('returns %s', (_, repeats, options, expected) => {
    const found = shrunk(options, Object.assign(runsWhere(needs('24')), { repeats }));
    expect(found && nodesOf(found.trial)).toBe(expected);
  });

  test('returns nothing for a trial that passes', () => {
    expect(shrunk({}, runsWhere(never))).toBeUndefined();
  });
});

describe('the walk over the schedules of a storm', () => {
  const { limits: given, topology } = nemesisOf(pair, { nodes: 6 });
  const bounds = { begin: s(1), heal: s(9), minDuration: ms(150), maxDuration: s(3) };
  const plan = {
    setting: { limits: { ...resolveLimits(given, topology, false), ...bounds } },
    mix: { length: ms(200) },
  };
  const lossy = loss({ id: 'L', from: '*', to: '*', probability: 0.5, at: s(2), for: ms(200) });
  const crashes = Array.from({ length: 16 }, (_, i) => down(1 + (i % 4 === 3), s(1) + i * ms(500), ms(200)));
  const storm = trialOf([...crashes, lossy]);
  const downtimeOf = ({ faults }) => faults.reduce((sum, fault) => sum + (fault.node === 'n1' ? fault.for : 0), 0);
  const isLong = (trial) => downtimeOf(trial) >= ms(2_400);

  function walk(fails, options, failing = storm) {
    const runs = runsWhere(fails);
    const sizes = [];
    const progress = ({ faults }) => sizes.push(faults.length);
    const best = reshapeFaults(runs, plan, failing, { property, budget: 300, keepsSeed: false, progress, ...options });
    return { best, sizes, tried: runs.tried.slice(1) };
  }

  test.each(['1', '2', '3'])('merges many short faults into a few, with the seed %s', (seed) => {
    const { best, sizes, tried } = walk(isLong, {}, { ...storm, seed });
    expect([best.faults.length <= 3, isLong(best), tried.at(-1)]).toEqual([true, true, best]);
    expect(sizes).toEqual([...new Set(sizes)].sort((a, b) => b - a));
    expect([sizes.at(-1), sizes.at(-2) > 3, tried.length < 150]).toEqual([best.faults.length, true, true]);
  });

  test('tries every kind of change, and only within the limits', () => {
    const { best, tried } = walk(never);
    const changes = new Set();
    for (const { faults, seed } of tried) {
      const removed = storm.faults.length - faults.length;
      const changed = faults.filter((fault) => !storm.faults.includes(fault));
      const isApart = (fault, i, all) => i === 0 || endOf(all[i - 1]) < fault.at;
      const fits = (fault) => fault.at >= s(1) && endOf(fault) <= s(9) && fault.for >= ms(150) && fault.for <= s(3);
      expect([faults.filter(({ node }) => node).every(isApart), faults.every(fits)]).toEqual([true, true]);
      if (changed.length === 0 && removed > 0)
        changes.add(`${seed === 'seed' ? 'same' : 'other'} seed without ${removed > 2}`);
      for (const fault of changed) {
        const old = storm.faults.find(({ id }) => id === fault.id);
        const moves = `${Math.sign(fault.at - old.at)} ${Math.sign(endOf(fault) - endOf(old))}`;
        if (moves !== '0 0') changes.add(`${fault.kind} ${moves}${removed > 0 ? ' absorbs' : ''}`);
      }
    }
    expect([best, tried.length]).toEqual([storm, 300]);
    expect([...changes]).toEqual(
      expect.arrayContaining([
        ...['-1 0', '1 0', '0 -1', '0 1', '-1 0 absorbs', '0 1 absorbs', '-1 1 absorbs'].map((end) => `crash ${end}`),
        'same seed without false',
        'other seed without false',
        'other seed without true',
      ]),
    );
    expect([...changes].filter((change) => change.startsWith('loss'))).toEqual([]);
  });

  test('keeps the seed on request, stops on request, and leaves a small schedule alone', () => {
    expect(new Set(walk(isLong, { keepsSeed: true }).tried.map(({ seed }) => seed))).toEqual(new Set(['seed']));
    expect(walk(always, { stop: always }).tried).toEqual([]);
    expect(walk(always, {}, trialOf(crashes.slice(0, 6))).tried).toEqual([]);
  });
});

describe('a regression test', () => {
  const shrunk = trialOf([down(2)], { params: { nodes: 2 } });
  const isShrunk = ({ seed }) => seed === 'seed';
  const extended = extendedBy('seed', s(5));

  function find(fails, fields, { stop = never, confirm } = {}) {
    const runs = runsWhere(fails);
    if (confirm !== undefined) runs.confirmed = (trial) => ({ result: { ...runs.of(trial).result, ...confirm } });
    const failure = { drawn: five, shrunk, isQuick: false, budget: 90, ...fields };
    const found = new RegressionTests(runs, { property }).find(failure, stop);
    return typeof found === 'string' ? found : { ...found, faults: nodesOf(found) };
  }

  test.each([
    ['the scenario’s seed if that fails', always, {}, {}],
    ['the finding’s seed otherwise', isShrunk, {}, { seed: 'seed' }],
    ['only the finding’s seed if runs are expensive', always, { isQuick: true }, { seed: 'seed' }],
    ['the shrunk parameters last', ({ params }) => params.nodes === 2, {}, { seed: 'seed', params: { nodes: 2 } }],
    [
      'the extension of its run',
      always,
      { shrunk: { ...shrunk, seed: extended } },
      { seed: extendedBy(pair.seed, s(5)) },
    ],
  ])('has %s', (_, fails, fields, expected) => {
    expect(find(fails, fields)).toEqual({ faults: '2', ...expected });
  });

  test.each([
    [({ limited }) => limited, /repro's reduced load, which/],
    [({ noise }) => noise, /repro's fixed network latencies, which/],
    [({ limited, noise }) => limited && noise, /reduced load and fixed network latencies/],
  ])('is missing, or has other faults, if the shrunk ones need a simpler world: %#', (isSimple, reason) => {
    const fields = { shrunk: { ...shrunk, limited: {}, noise: 'nominal' } };
    expect(find((trial) => Boolean(isSimple(trial)), fields)).toMatch(reason);
    const other = find((trial) => Boolean(isSimple(trial)) || needs('24')(trial), fields);
    expect(other).toEqual({ faults: '24', differsBecause: expect.stringMatching(reason) });
  });

  const verdicts = [
    { check: property, kind: 'always', status: 'violated' },
    { check: 'other', kind: 'always', status: 'undecided' },
  ];

  test.each([
    ['the search has stopped', { stop: always }, /search ended/],
    ['its seed switches off a check', { confirm: { diagnostics: [{ code: SKIPPED_CHECK }] } }, /switch off/],
    ['it leaves a check undecided', { confirm: { verdicts } }, /undecided/],
  ])('is missing if %s', (_, setting, reason) => {
    expect(find(always, {}, setting)).toMatch(reason);
  });
});
