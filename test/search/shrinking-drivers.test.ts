/** The loops around the shrinker's passes, against a failure whose condition is a plain function of the trial. */
import { describe, expect, test } from '@jest/globals';
import { extendedBy } from '../../sim/base/run-seed.ts';
import { resolveLimits } from '../../sim/faults/nemesis/limits.ts';
import { ConfigError, correlated, defineActor, loss, minimise, ms, necessity, nemesisOf, s } from '../../sim/index.ts';
import { shrink } from '../../sim/search/shrinking/minimise.ts';
import { RegressionTests } from '../../sim/search/shrinking/regression.ts';
import { reshapeFaults } from '../../sim/search/shrinking/reshape-faults.ts';
import {
  always,
  down,
  endOf,
  limitedTo,
  needs,
  nodesOf,
  property,
  runsWhere,
  trialOf,
  violating,
} from './stub-runs.ts';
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

  test.each([minimise, necessity])('rejects an unknown option: %p', (analyse) => {
    expect(() => analyse(pair, five, { property, budgets: 1 })).toThrow(ConfigError);
    expect(analyse(pair, trialOf([]), { property, safetyOnly: true, way: '' }) ?? []).toEqual([]);
  });

  const showing = (fails, details, kind = 'eventually', scenario = pair) =>
    runsWhere(fails, kind, { scenario, details: typeof details === 'function' ? details : () => details });
  const withProgram = {
    ...pair,
    build(context) {
      context.world.node('p', { actor: defineActor({ role: 'program', init: () => ({}), process: {} }) });
      return pair.build(context);
    },
  };

  test.each([
    ['a trigger', { isTriggerOnly: true }, 1, pair, true],
    ['a long run', {}, 500_000, pair, true],
    ['programs', {}, 1, withProgram, true],
    ['a short run of models', {}, 499_999, pair, false],
  ])('of %s starts with the likeliest fault alone only to save runs', (_, options, events, scenario, guesses) => {
    const runs = showing(needs('5'), { engine: { events } }, 'eventually', scenario);
    shrunk(options, runs);
    expect(nodesOf(runs.tried[2]) === '5').toBe(guesses);
  });

  test('verifies the trigger of programs, and reports that a budget has ended it', () => {
    const runs = Object.assign(showing(needs('24'), {}, 'eventually', withProgram), { repeats: never });
    expect(shrunk({ isTriggerOnly: true }, runs)).toBeUndefined();
    expect(shrunk({ isTriggerOnly: true, budget: 2 }).ended).toBe('budget');
  });

  test.each([
    ['a check keeps its kind of violation', 'eventually', undefined, '24'],
    ['a check keeps its plain kind too', 'eventually', 'plain', '24'],
    ['an SLO keeps a distinct kind', 'slo', undefined, '24'],
    ['a plainly missed SLO may become any kind', 'slo', 'plain', '2'],
  ])('of %s', (_, kind, plain, expected) => {
    const witnessOf = (trial) => (needs('4')(trial) ? { subject: plain ? undefined : 'a' } : { subject: 'b' });
    const runs = showing(needs('2'), (trial) => ({ witness: witnessOf(trial) }), kind);
    expect(nodesOf(shrunk({}, runs).trial)).toBe(expected);
  });

  test.each([
    [{}, 'eventually', '2'],
    [{ onlyRemoves: true }, 'eventually', '2'],
    [{}, 'slo', '2'],
    [{ fixed: ['seed'] }, 'eventually', '1234'],
    [{ isTriggerOnly: true }, 'eventually', '1234'],
  ])('with %j of a check of the kind %s keeps the faults %s, if others only adjust one seed', (options, kind, kept) => {
    const runs = runsWhere((trial) => needs(trial.seed === 'seed' ? '1234' : '2')(trial), kind);
    expect(nodesOf(shrunk(options, runs).trial)).toBe(kept);
  });

  test('tries other seeds for two faults only if they affect programs', () => {
    const fails = (trial) => needs(trial.seed === 'seed' ? '12' : '2')(trial);
    const keptIn = (scenario) => nodesOf(shrunk({}, showing(fails, {}, 'eventually', scenario)).trial);
    expect([pair, withProgram].map(keptIn)).toEqual(['12', '2']);
  });

  test('that only removes narrows a fault on several nodes, and no other', () => {
    const faults = [
      correlated({ nodes: ['n1', 'n2', 'n3'], at: s(1), for: s(1) }),
      loss({ from: ['n1', 'n2'], to: ['n3'], probability: 0.5, at: s(3), for: s(1) }),
    ];
    const runs = runsWhere((trial) => trial.faults.length === 2 && trial.faults[0].nodes.includes('n2'));
    const { trial } = shrink(runs, trialOf(faults), { property, onlyRemoves: true });
    expect(trial.faults).toMatchObject([{ nodes: ['n2'] }, { from: ['n1', 'n2'] }]);
  });

  test.each([
    ['the jitter has gone', 'eventually', ({ noise }) => noise !== undefined],
    ['another is milder', 'eventually', ({ faults }) => faults[0].kind === 'pause'],
    ['another is shorter, for an SLO', 'slo', ({ faults }) => faults[0].for < ms(500)],
  ])('removes a fault that is unnecessary once %s', (_, kind, isEnough) => {
    const runs = runsWhere((trial) => needs('2')(trial) && (needs('4')(trial) || isEnough(trial)), kind);
    expect(nodesOf(shrunk({}, runs).trial)).toBe('2');
  });

  test('has a further round if the faults have changed, in which more can be weakened', () => {
    const fails = (trial) =>
      needs('24')(trial) && (trial.faults[0].kind === 'crash' || trial.faults.at(-1).kind === 'pause');
    const { trial } = shrunk({}, runsWhere(fails, 'eventually'));
    expect(trial.faults.map(({ kind }) => kind)).toEqual(['pause', 'pause']);
  });

  test('has a single round for a single fault', () => {
    const { trial } = shrunk({}, runsWhere(needs('2'), 'eventually'));
    // One round shortens it twice to a 64th, which is far above the minimum of one millisecond.
    const long = shrink(runsWhere(needs('2'), 'eventually'), trialOf([down(2, s(1), s(8.192))]), { property });
    expect([trial.faults[0].for, long.trial.faults[0].for]).toEqual([ms(1), ms(2)]);
  });

  test('ends with round times, and with a run of the usual length', () => {
    const given = trialOf([down(2, ms(3_456), ms(1_234))], { seed: extendedBy('seed', s(5)) });
    const runs = runsWhere(({ faults }) => faults[0]?.for >= ms(950), 'eventually');
    expect(shrink(runs, given, { property }).trial).toMatchObject({ seed: 'seed', faults: [{ at: s(3), for: s(1) }] });
  });

  test.each([
    [undefined, 1],
    [{ isFinalState: true }, 3],
  ])('of a failure with the witness %j keeps %i request sequences', (witness, count) => {
    const sequences = ['a', 'b', 'c'].map((name) => ({ name, steps: [] }));
    const { trial } = shrunk({}, showing(needs('2'), { witness, sequences }));
    expect(trial.sequences ?? sequences).toHaveLength(count);
  });

  test.each([
    [{ isConfirmedLater: true }, s(20), {}, true],
    [{ isConfirmedLater: true }, s(20), { fixed: ['seed'] }, false],
    [{ isConfirmedLater: true }, undefined, {}, false],
    [{}, s(20), {}, false],
  ])('outlasts a dead connection only if that confirms the failure: %#', (witness, connectionsDueAt, options, does) => {
    const runs = showing(needs('2'), { witness, connectionsDueAt, engine: { events: 1, reached: s(12) } });
    // The run ends 70 s after the connection is due.
    expect(shrunk(options, runs).trial.seed).toBe(does ? extendedBy('seed', s(20 + 70 - 12)) : 'seed');
  });

  test('keeps the jitter of a run that ends with an error, which a command line must repeat', () => {
    const runs = runsWhere(never);
    const passing = runs.of;
    runs.of = (trial) => (needs('2')(trial) ? { error: 'boom', broken: property } : passing(trial));
    const { trial, error } = shrunk({}, runs);
    expect([nodesOf(trial), trial.noise, error]).toEqual(['2', undefined, 'boom']);
  });

  test('of an invariant starts again with complete runs if its shortened ones have misled it', () => {
    const fails = ({ faults }) => faults.some((fault) => fault.node === 'n2' && fault.for >= ms(500));
    const { trial } = shrunk({}, showing(fails, {}, 'always', violating({ ...pair, duration: () => s(4) })));
    expect([nodesOf(trial), trial.params.nodes, fails(trial)]).toEqual(['2', 2, true]);
  });

  test.each([
    ['agree with complete ones', always, []],
    ['have misled it', ({ limited }) => JSON.stringify(limited ?? 'b').includes('"b"'), [{ action: 'b' }]],
  ])('of an exercise keeps only the necessary calls if its shortened runs %s', (_, fails, expected) => {
    const exercise = {
      choices: { 'call 1': { action: 'a' }, 'call 2': { action: 'b' } },
      calmChoices: {},
      aliases: {},
    };
    const runs = showing(fails, { exercise }, 'eventually', violating({ ...pair, duration: () => ms(1) }));
    const { trial } = shrink(runs, trialOf([]), { property });
    expect(Object.values(trial.limited.choices)).toEqual(expected);
    // A complete run confirms the given trial and the result, and is otherwise too expensive.
    expect(runs.count === 2).toBe(expected.length === 0);
  });

  test('that only removes does so where no other seed helps', () => {
    const runs = runsWhere((trial) => trial.seed === 'seed' && needs('24')(trial));
    expect(nodesOf(shrunk({ onlyRemoves: true }, runs).trial)).toBe('24');
  });

  test('of an SLO failure rounds the start of a fault, but not its shortest length', () => {
    const runs = runsWhere(({ faults }) => faults[0]?.for >= ms(150), 'slo');
    const [fault] = shrink(runs, trialOf([down(2, ms(3_456), ms(2_345))]), { property }).trial.faults;
    expect([fault.at, fault.for < ms(170)]).toEqual([s(3), true]);
  });

  test.each([
    ['an invariant', 'always', { at: s(3), sentence: 'no' }, false],
    ['a final state', 'always', { isFinalState: true }, true],
    ['liveness', 'eventually', undefined, true],
  ])('of %s needs complete runs after the removal of faults: %#', (_, kind, witness, isComplete) => {
    const runs = showing(always, { witness, nodes: [] }, kind, violating({ ...pair, duration: () => s(3) }));
    shrink(runs, trialOf([down(2)]), { property });
    // Otherwise there are only the given trial, the one without faults, and the result.
    expect(runs.count > 3).toBe(isComplete);
  });

  test.each(['eventually', 'slo'])(
    'of a check of the kind %s removes faults that can later go only together',
    (kind) => {
      const isMild = ({ faults }) => faults.find(({ node }) => node === 'n2').kind === 'pause';
      const fails = (trial) => needs('2')(trial) && (needs('345')(trial) || (isMild(trial) && nodesOf(trial) === '2'));
      expect(nodesOf(shrunk({ fixed: ['seed'] }, runsWhere(fails, kind)).trial)).toBe('2');
    },
  );

  test('turns no crash into a pause that the scenario excludes', () => {
    const keptWith = (limits) => shrunk({}, showing(needs('2'), {}, 'eventually', limitedTo(limits))).trial.faults[0];
    const all = [{ maxPause: '10ms' }, { kinds: ['crash'] }, { maxPause: '1s' }];
    expect(all.map((limits) => keptWith(limits).kind)).toEqual(['crash', 'crash', 'pause']);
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

  test('can extend a fault over one with another effect, which stays', () => {
    const pauses = crashes.map((fault, i) => (i % 2 ? { ...fault, kind: 'slow', factor: 2 } : fault));
    const given = trialOf(pauses);
    const { tried } = walk(never, { budget: 100 }, given);
    const covered = tried.filter(({ faults }) =>
      faults.some((fault, i) => i > 0 && fault.kind !== faults[i - 1].kind && endOf(faults[i - 1]) > endOf(fault)),
    );
    expect(covered.length).toBeGreaterThan(0);
  });

  test('gets a further budget with each fault that it removes', () => {
    const { tried } = walk(({ faults }) => faults.length >= storm.faults.length - 1, { budget: 20 });
    const removal = tried.findIndex(({ faults }) => faults.length === storm.faults.length - 1);
    expect(tried.length).toBe(removal + 1 + 20);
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

  const simple = { shrunk: { ...shrunk, noise: 'nominal' } };

  test.each([
    [false, ['first', 'cause', 'role', 'exact']],
    [true, ['first', 'role', 'exact']],
  ])('tries the most general steps first, and fewer if runs are expensive: %s', (isQuick, expected) => {
    const asked = [];
    find(always, { isQuick, timing: { forms: (_, forms) => (asked.push(...forms), []) } });
    expect(asked).toEqual(expected);
  });

  test('is found for liveness too, and names the flaw of other faults that would have been one', () => {
    const failure = { drawn: five, shrunk, budget: 9 };
    expect(new RegressionTests(runsWhere(always, 'eventually'), { property }).find(failure, never).faults).toHaveLength(
      1,
    );
    const fails = (trial) => trial.noise !== undefined || needs('24')(trial);
    expect(find(fails, simple, { confirm: { verdicts } })).toMatch(/undecided/);
  });

  test('keeps the scenario’s own seed implicit, and runs no candidate twice', () => {
    const own = { ...shrunk, seed: pair.seed };
    expect(find(always, { shrunk: own, isQuick: true })).toEqual({ faults: '2' });
    const tried = [];
    find((trial) => (tried.push(trial), false), { shrunk: own, budget: 0 });
    expect(tried.filter(({ seed, params }) => seed === pair.seed && params.nodes === 6)).toHaveLength(1);
  });

  test('has only the numeric parameters that shrinking has changed', () => {
    const fails = ({ params }) => params.nodes === 2;
    const scenario = { ...pair, params: { ...pair.params, same: pair.params.nodes } };
    const failure = { drawn: { ...five, params: { nodes: 6, same: 3 } }, budget: 0 };
    const fewer = { ...shrunk, params: { nodes: 2, same: 3 } };
    const tests = new RegressionTests(runsWhere(fails, 'always', { scenario }), { property });
    expect(tests.find({ ...failure, shrunk: fewer }, never).params).toEqual({ nodes: 2 });
  });

  test.each([
    ['at once from the faults that have remained', '2', 3, '2'],
    ['from all generated faults if it has no runs to shrink them', '24', 0, '12345'],
  ])('with other faults starts %s', (_, needed, budget, expected) => {
    const isLong = ({ faults }) => faults[0].for === s(1);
    const short = { shrunk: trialOf([down(1), down(2, s(2), ms(1))], { noise: 'nominal' }), budget };
    short.shrunk.faults = short.shrunk.faults.slice(1);
    const fails = (trial) => trial.noise !== undefined || (needs(needed)(trial) && isLong(trial));
    expect(find(fails, short).faults).toBe(expected);
  });

  test('is missing if the search stops while it shrinks again', () => {
    let hasBegun = false;
    const fails = (trial) => ((hasBegun ||= trial === five), trial.noise !== undefined || needs('24')(trial));
    expect(find(fails, simple, { stop: () => hasBegun })).toMatch(/search ended/);
  });

  const verdicts = [
    { check: property, kind: 'always', status: 'violated' },
    { check: 'other', kind: 'always', status: 'undecided' },
  ];

  test.each([
    ['the search has stopped', { stop: always }, /search ended/],
    ['it leaves a check undecided', { confirm: { verdicts } }, /undecided/],
  ])('is missing if %s', (_, setting, reason) => {
    expect(find(always, {}, setting)).toMatch(reason);
  });

  test('is missing if it needs the seed of a storm, which switches off an SLO', () => {
    const scenario = { ...pair, checks: () => [{ name: 'latency', kind: 'slo', promise: '', begin() {} }] };
    const runs = runsWhere(({ seed }) => seed === 'seed/storm1', 'always', { scenario });
    const failure = { drawn: five, shrunk: { ...shrunk, seed: 'seed/storm1' }, isQuick: false, budget: 90 };
    expect(new RegressionTests(runs, { property }).find(failure, never)).toMatch(/switch off/);
  });
});
