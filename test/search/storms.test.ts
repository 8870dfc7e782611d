import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { highWatermark } from '../../bench/deep-bugs/high-watermark.ts';
import { tornTail } from '../../bench/deep-bugs/torn-tail.ts';
import {
  always,
  ConfigError,
  finalState,
  loss,
  ms,
  parseSchedule,
  profileNamed,
  replay,
  run,
  s,
  SearchSpace,
  targetsOf,
} from '../../sim/index.ts';
import { faultSchedules, scenarioRuns, seeds } from '../../testing/index.ts';
import { missedSlo, notice, peers, searched } from './storm-scenarios.ts';
import { runDetails } from '../support/run-details.ts';

const spaceOf = (scenario, options = {}) =>
  new SearchSpace(scenario, { seed: '1', profile: profileNamed('mixed'), strategy: 'storm', ...options });

/** Returns the first 60 storms that are no slow worlds, which have their own tests. */
function storms(limits, options) {
  const space = spaceOf(peers({ nemesis: { limits } }), options);
  const turns = Array.from({ length: 120 }, (_, k) => k).filter((k) => space.stormAt(k).mix.slow === undefined);
  return turns.slice(0, 60).map((k) => space.trial(k).faults);
}

const inOrder = () => [always('in order', (view) => (view.state('n1')?.overtaken ?? 0) < 2)];

describe('a storm', () => {
  test('has many faults, or a bad network for the whole run', () => {
    const all = storms({});
    expect(all.filter((faults) => faults.length > 12).length).toBeGreaterThan(15);
    expect(all.flat()).toContainEqual(
      expect.objectContaining({ kind: 'duplicate', from: '*', to: '*', at: 0, for: s(3) }),
    );
    for (const { at, for: length = 0, window = 0 } of all.flat())
      expect(at + length + window).toBeLessThanOrEqual(s(3));
  });

  test('depends only on its index, and a plain run repeats it @slow', () => {
    const space = spaceOf(highWatermark);
    for (let k = 19; k >= 0; k--) {
      const { schedule, digest } = space.outcome(k);
      const trial = spaceOf(highWatermark).trial(k);
      expect(parseSchedule(schedule)).toEqual(trial.faults);
      expect(run(highWatermark, trial).digest).toBe(digest);
    }
  });

  test('keeps the declared limits', () => {
    const kinds = ['crash', 'pause', 'isolate', 'loss', 'reorder'];
    for (const faults of storms({ kinds, spare: ['n1'], maxFaults: 9, minDuration: '80ms', maxDuration: '300ms' })) {
      expect(faults.length).toBeLessThanOrEqual(9);
      const down = faults.filter(({ kind }) => kind === 'crash' || kind === 'pause');
      for (const fault of faults) {
        expect(kinds).toContain(fault.kind);
        expect([...targetsOf(fault), fault.from, fault.to].filter((one) => one === 'n1' || one === '*')).toEqual([]);
        expect(fault.stays === true || (fault.for >= ms(80) && fault.for <= ms(300))).toBe(true);
        const overlapping = down.filter(({ at, for: length = Infinity }) => at <= fault.at && fault.at <= at + length);
        expect(new Set(overlapping.map(({ node }) => node)).size).toBeLessThan(2);
      }
    }
  });

  test('loses a node permanently and continues, unless the limits forbid that', () => {
    const hasLoss = (faults) => faults.slice(0, -1).some(({ stays }) => stays);
    expect(storms({}).some(hasLoss)).toBe(true);
    for (const all of [storms({ mustHeal: [() => true] }), storms({}, { freeze: false })])
      expect(all.flat().filter(({ stays }) => stays)).toEqual([]);
  });

  test('later leaves a node in a crash loop, unless the limits forbid that @slow @long', () => {
    const hasLoop = (limits) => {
      const space = spaceOf(peers({ nemesis: { limits } }), { profile: profileNamed('crashes') });
      const late = Array.from({ length: 200 }, (_, k) => space.trial(100 + k).faults);
      return late.flat().some(({ kind, stays }) => kind === 'crash-loop' && stays);
    };
    expect([{}, { mustHeal: ['crash-loop'] }, { mustHeal: ['crash'] }, { kinds: ['crash'] }].map(hasLoop)).toEqual([
      true,
      false,
      false,
      false,
    ]);
  });

  test('evaluates no SLO, also when it is replayed', () => {
    const scenario = peers({ checks: () => [missedSlo, always('all is well', () => true)] });
    expect(searched(scenario, 'mixed', { count: 6, minimiseRuns: 0 })).toMatchObject({ held: 2, violated: 4 });
    expect(run(scenario, spaceOf(scenario).trial(1))).toMatchObject({
      status: 'held',
      notApplicable: [{ check: 'missed' }],
    });
  });

  test('gets no turn if it would evaluate nothing', () => {
    const scenario = peers({ checks: () => [missedSlo] });
    expect(searched(scenario, 'mixed', { count: 6, minimiseRuns: 0 })).toMatchObject({ held: 0, violated: 6 });
    expect(() => spaceOf(scenario)).toThrow(ConfigError);
  });
});

describe('the finding of a storm', () => {
  const firstOf = (scenario, profile, options) =>
    searched(scenario, profile, { strategy: 'storm', bail: true, ...options }).findings[0];

  test('ends as a few faults that replay @slow', () => {
    const { drawn, schedule, repro } = firstOf(highWatermark, 'mixed', { count: 300 });
    expect(drawn.length).toBeGreaterThan(12);
    expect(schedule.length).toBeLessThanOrEqual(6);
    expect(replay(highWatermark, repro).result).toMatchObject({ status: 'violated', digest: repro.digest });
  });

  test.each(['1', '2', '3', '4', '5'])('offers entries that accept its own storm, with seed %s', (seed) => {
    const checks = () => [finalState('all arrived', (view) => view.state('n1')?.received >= 3 * 33)];
    const scenario = peers({ checks, duration: '3.35s', nemesis: { limits: { quietAfter: '200ms' } } });
    const { identities, index } = firstOf(scenario, 'mixed', { seed });
    const known = identities.map((one) => ({ ...one, scenario: scenario.name, reason: 'accepted' }));
    const again = searched(scenario, 'mixed', { seed, strategy: 'storm', count: index + 1, known });
    expect(again).toMatchObject({ findings: [], known: { schedules: 1 } });
  });

  test('lists the messages that matter', () => {
    const scenario = peers({ checks: inOrder, nemesis: { limits: { families: ['reorder'] } } });
    const { schedule, repro } = firstOf(scenario, 'network');
    expect(schedule).toMatchObject([{ kind: 'reorder', to: ['n1'], probability: 1, messages: { length: 2 } }]);
    expect(replay(scenario, repro).result.faults).toMatchObject([{ effects: 2 }]);
  });

  test.each(['storm', 'random'])('keeps only the fault point that it needs, as with %s', (strategy) => {
    const checks = () => [always('no b', (view) => view.state('n2')?.fired.includes('b') !== true)];
    const scenario = (limits) => peers({ faultPoints: ['a', 'b'], checks, nemesis: { limits } });
    const { schedule } = firstOf(scenario({ families: ['crash'] }), 'crashes', { strategy });
    expect(schedule).toMatchObject([{ kind: 'fault-point', node: 'n2', point: 'b' }]);
    expect(firstOf(scenario({ spare: ['n2'] }), 'crashes', { strategy })).toBeUndefined();
  });
});

describe('a list of messages', () => {
  const lossOf = (messages) => run(peers(), { faults: [loss({ at: 0, for: '3s', probability: 1, messages })] });

  test('limits a fault to those', () => {
    expect(
      lossOf([
        ['n1', 'n2', 3],
        ['n3', 'n1', 0],
      ]).network.dropped,
    ).toBe(2);
  });

  test.each([[[]], [[['n1', 'n2']]], [[['n1', 'n2', 0.5]]], [[['n1', 'n9', 1]]], ['n1']])('rejects %j', (messages) => {
    expect(() => lossOf(messages)).toThrow(ConfigError);
  });
});

describe('the storms of fast-check', () => {
  const check = (scenario, arbitrary) =>
    runDetails(
      fc.property(arbitrary, (options) => run(scenario, options).status === 'held'),
      { seed: 1 },
    );
  const withAnySeed = (scenario) => fc.record({ faults: faultSchedules(scenario), seed: seeds() });

  test.each([
    ['scenarioRuns', scenarioRuns, s(9.8)],
    ['faultSchedules', withAnySeed, s(6)],
  ])('reach late moments with %s, and let a correct system pass @slow', async (_, arbitraryOf, at) => {
    const broken = notice(() => at);
    const fixed = notice(() => at, { repeats: true });
    expect((await check(broken, arbitraryOf(broken))).counterexample[0].faults).toHaveLength(1);
    expect((await check(fixed, arbitraryOf(fixed))).failed).toBe(false);
  });

  test('shrink to a few faults @slow', async () => {
    const { counterexample } = await check(
      tornTail,
      scenarioRuns(tornTail, { strategy: 'storm', params: { fixed: false } }),
    );
    expect(counterexample[0].faults.length).toBeLessThanOrEqual(6);
  });

  test('never meet an SLO', async () => {
    const scenario = peers({ checks: () => [missedSlo, always('all is well', () => true)] });
    expect(() => faultSchedules(scenario, { strategy: 'storm' })).toThrow(ConfigError);
    const [options] = await fc.sample(scenarioRuns(scenario, { strategy: 'storm', profile: 'mixed' }), {
      seed: 1,
      numRuns: 1,
    });
    expect(run(scenario, options).status).toBe('held');
  });
});
