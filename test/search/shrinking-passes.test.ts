/** Each pass of the shrinker, against a failure whose condition is a plain function of the trial. */
import { describe, expect, test } from '@jest/globals';
import { clockDrift, correlated, crash, destroy, kill, loss, pause } from '../../sim/index.ts';
import { defineActor, ms, parseSchedule, s } from '../../sim/index.ts';
import { extendedBy } from '../../sim/base/run-seed.ts';
import { knownTargets } from '../../sim/faults/core/targets.ts';
import { topologyOf } from '../../sim/run/topology-of.ts';
import { FaultBounds, overlap } from '../../sim/search/shrinking/fault-bounds.ts';
import * as likely from '../../sim/search/shrinking/likely-faults.ts';
import { softenFaults } from '../../sim/search/shrinking/mildest.ts';
import { removeFaults, roundTimes, shortenFaults, weakenFaults } from '../../sim/search/shrinking/minimise-faults.ts';
import {
  dropExtension,
  dropSequences,
  flattenNoise,
  pruned,
  removeNodes,
} from '../../sim/search/shrinking/minimise-world.ts';
import { findFaultless, tryOtherSeeds } from '../../sim/search/shrinking/other-seeds.ts';
import { StepNames } from '../../sim/search/shrinking/step-names.ts';
import { after, always, down, endOf, limitedTo, needs, nodesOf, property, runsWhere, trialOf } from './stub-runs.ts';
import { pair } from './toy-designs.ts';

describe('times', () => {
  const covers = (from, to) => (trial) => trial.faults.some((fault) => fault.at <= from && endOf(fault) >= to);
  const tight = { isTight: always, bounds: { admit: always }, retry() {} };

  test.each([
    ['with an end', down(1, s(1), s(8))],
    ['without an end', crash({ node: 'n1', at: s(1) })],
  ])('a fault %s is narrowed to the window that matters, in a few runs', (_, fault) => {
    const { faults, tried } = after(shortenFaults, trialOf([fault]), covers(s(4), s(5)));
    const [{ at, for: length }] = faults;
    expect([at > s(3.7), length < s(1.8), at % ms(10), tried.length <= 10]).toEqual([true, true, 0, true]);
  });

  test('a fault that must stay until the end only starts later', () => {
    const { faults } = after(shortenFaults, trialOf([crash({ node: 'n1', at: s(1) })]), covers(s(9), Infinity));
    expect([faults[0].at > s(8), faults[0].for]).toEqual([true, undefined]);
  });

  test.each([
    ['an instantaneous fault', destroy({ node: 'n1', at: s(1) })],
    ['a fault of one millisecond', down(1, s(1), ms(1))],
    [
      'a fault that lists its messages',
      { ...loss({ from: 'n1', to: 'n2', probability: 1, at: 1, for: s(1) }), messages: [] },
    ],
  ])('%s is not shortened', (_, fault) => {
    const trial = { ...trialOf([]), faults: [{ ...fault, id: 'f' }] };
    expect(after(shortenFaults, trial, always).tried).toEqual([]);
  });

  test('a fault right after a step keeps its start unless it can move far', () => {
    const startOf = (length) => {
      const trial = trialOf([down(1, 1_000_001, length)]);
      return after(shortenFaults, trial, covers(Infinity, 1_000_001 + length), { reanchoring: tight }).faults[0].at;
    };
    expect([startOf(ms(15)), startOf(ms(100)) > ms(1_090)]).toEqual([1_000_001, true]);
  });

  test.each([
    [[1_634_567, 2_345_678], always, [s(2), s(2)]],
    [[1_634_567, 2_345_678], covers(ms(1_700), 0), [ms(1_600), ms(2_300)]],
    [[1_634_567, 2_345_678], covers(ms(1_700), ms(3_950)), [ms(1_630), ms(2_350)]],
    [[1_634_567, 50_000], always, [ms(1_600), ms(100)]],
    [[1_634_567, 49_000], always, [ms(1_630), ms(50)]],
    [[1_634_567, undefined], always, [s(2), undefined]],
    [[s(2), 2_345_678], always, [s(2), s(2)]],
    [[1_634_567, 2_345_678], always, [s(1), s(2)], tight],
    [[1_634_567, 2_345_678], ({ faults }) => faults[0].at === 1_634_567, [1_634_567, s(2)], tight],
  ])('the window %j is rounded as far as the failure allows: %#', ([at, length], fails, expected, ...rest) => {
    const trial = trialOf([crash({ node: 'n1', at, ...(length && { for: length }) })]);
    const [fault] = after(roundTimes, trial, fails, { reanchoring: rest[0] }).faults;
    expect([fault.at, fault.for]).toEqual(expected);
  });

  test.each([ms(1), ms(37), ms(2_500)])('the mildest pause for an SLO is within a tenth of %i µs', (least) => {
    const trial = trialOf([pause({ node: 'n1', at: ms(1_234), for: s(8) })]);
    const soften = (m) => softenFaults(m, true);
    const { faults, tried } = after(soften, trial, ({ faults: [fault] }) => fault.for >= least);
    expect([faults[0].for <= least / 0.9, faults[0].at % ms(100), tried.length < 16]).toEqual([true, 0, true]);
  });

  test('the mildest fault for an SLO has the fewest nodes, and nearly the lowest probability', () => {
    const trial = trialOf([loss({ from: ['n1', 'n2'], to: '*', probability: 0.9, at: s(1), for: s(1) })]);
    const fails = ({ faults: [{ from, to, probability }] }) =>
      from.includes('n2') && (to === '*' || to.includes('n3')) && probability >= 0.3;
    const [{ from, to, probability }] = after((m) => softenFaults(m, false), trial, fails).faults;
    expect([from, to, probability < 0.3 / 0.8]).toEqual([['n2'], ['n3'], true]);
  });

  test.each([
    [s(2), s(6), true],
    [s(2) - 1, s(1), false],
    [s(7), s(1) + 1, false],
    [s(8), undefined, true],
  ])('a run with a fault at %i for %s µs returns to its usual length: %s', (at, length, isUsual) => {
    const fault = crash({ node: 'n1', at, ...(length && { for: length }) });
    const scenario = limitedTo({ quietBefore: '2s', quietAfter: '4s' });
    const { seed } = after(dropExtension, trialOf([fault], { seed: extendedBy('seed', s(10)) }), always, { scenario });
    expect(seed === 'seed').toBe(isUsual);
  });

  test('for an SLO, an endless fault gets an end or a later start, and an instantaneous one stays', () => {
    const soften = (fault, fails) => after((m) => softenFaults(m, false), trialOf([fault]), fails).faults[0];
    const endless = pause({ node: 'n1', at: s(2) });
    expect(soften(endless, covers(s(2), s(3))).for).toBeLessThan(s(1.12));
    expect(soften(endless, covers(s(11), Infinity)).at).toBeGreaterThan(s(10.88));
    const destroyed = soften(destroy({ node: 'n1', at: s(2) }), ({ faults }) => faults[0].kind === 'destroy');
    expect([destroyed.at, destroyed.for]).toEqual([s(2), undefined]);
  });

  test('for an SLO, a fault is halved if it cannot lose just a tenth, and is rounded only in the first pass', () => {
    const trial = trialOf([pause({ node: 'n1', at: ms(1_234), for: s(8) })]);
    const fails = ({ faults: [fault] }) => fault.at <= ms(1_234) && (fault.for === s(8) || fault.for === s(4));
    expect(after((m) => softenFaults(m, false), trial, fails).faults).toMatchObject([{ at: ms(1_234), for: s(4) }]);
  });
});

test('a kill does not become a signal that only a program handles', () => {
  const trial = trialOf([kill({ node: 'n1', at: s(1), for: s(1) })]);
  expect(after(weakenFaults, trial, always).faults[0].kind).toBe('kill');
});

test('nodes are removed with their faults and operations, unless that aspect is fixed', () => {
  const trial = trialOf([down(1), down(6)], { limited: { only: { n1: [], n6: [] } } });
  const fails = ({ params }) => params.nodes >= 3;
  const fewer = after(removeNodes, trial, fails);
  expect([fewer.params, nodesOf(fewer), fewer.limited]).toEqual([{ nodes: 3 }, '1', { only: { n1: [] } }]);
  expect(after(removeNodes, trial, fails, { fixed: ['nodes'] })).toMatchObject({ params: { nodes: 6 }, tried: [] });
});

test('jitter is removed only if the failure remains, and each kept step is counted', () => {
  const kept = [true, false].map((fails) => after(flattenNoise, trialOf([]), () => fails));
  expect(kept.map(({ noise, steps }) => [noise, steps])).toEqual([
    ['nominal', { noise: 1 }],
    [undefined, {}],
  ]);
});

test('one request sequence always stays', () => {
  const sequences = ['a', 'b', 'c'].map((name) => ({ name, steps: [] }));
  expect(after((m) => dropSequences(m, { sequences }), trialOf([]), always).sequences).toHaveLength(1);
});

describe('guesses', () => {
  const five = trialOf([1, 2, 3, 4, 5].map((n) => down(n)));
  const shownOf = (trial, witness, outcomes = {}) => ({
    verdicts: [{ check: property, id: property, witness }],
    faults: trial.faults.map(({ id, node }) => ({ id, nodes: [node], effects: 1, ...outcomes[node] })),
  });

  test.each([
    ['the latest first', {}, {}, ['', '5', '4', '3']],
    ['none after the violation', { at: s(3) }, {}, ['', '3', '2', '1', '123']],
    ['none without an effect', {}, { n5: { effects: 0 } }, ['', '4', '3', '2', '1234']],
    ['that of a node in the witness first', { nodes: ['n2'] }, {}, ['', '2', '5', '4']],
    ['one that has lost writes first', {}, { n1: { lostWritesOn: ['n1'] } }, ['', '1', '5', '4']],
  ])('faults are tried alone, %s', (_, witness, outcomes, expected) => {
    const { tried } = after((m) => likely.keepSuspects(m, shownOf(five, witness, outcomes)), five, needs('12345'));
    expect(tried.map(nodesOf)).toEqual(expected);
  });

  test('a crash is tried before a later pause, and the first guess that fails is kept', () => {
    const trial = trialOf([
      down(1),
      pause({ node: 'n2', at: s(2), for: s(1) }),
      clockDrift({ node: 'n3', ppm: 9, at: s(3) }),
    ]);
    const kept = after((m) => likely.keepSuspects(m, shownOf(trial, {})), trial, needs('2'));
    expect([kept.tried.map(nodesOf), nodesOf(kept)]).toEqual([['', '1', '2'], '2']);
  });

  test.each([
    ['trimFaults', likely.trimFaults, '24', '24'],
    ['isolateTrigger', likely.isolateTrigger, '24', '24'],
    ['keepLastFaults', (m) => likely.keepLastFaults(m, 2), '12', '12'],
    ['keepLastFaults', (m) => likely.keepLastFaults(m, 2), '5', '345'],
    ['keepLastFaults', (m) => likely.keepLastFaults(m, 2), '25', '12345'],
    ['keepLastFaults of few faults', (m) => likely.keepLastFaults(m, 5), '1', '12345'],
  ])('%s keeps what the failure needs: %#', (_, pass, needed, expected) => {
    expect(nodesOf(after(pass, five, needs(needed)))).toBe(expected);
  });

  test('an instantaneous fault is one of the last faults', () => {
    const trial = trialOf([...[1, 2, 3].map((n) => down(n, s(n), ms(1))), down(4), destroy({ node: 'n5', at: s(5) })]);
    expect(nodesOf(after((m) => likely.keepLastFaults(m, 2), trial, needs('5')))).toBe('45');
  });

  test('a trigger on several nodes becomes the crash of one', () => {
    const trial = trialOf([correlated({ nodes: ['n1', 'n2', 'n3'], at: s(1), for: s(1) })]);
    const fails = ({ faults }) => JSON.stringify(faults).includes('n2');
    expect(after(likely.isolateTrigger, trial, fails).faults).toMatchObject([{ kind: 'crash', node: 'n2' }]);
  });

  test.each([
    [undefined, Infinity],
    [{ at: 5 }, 5],
    [{ at: 5, lost: { by: { at: 9 } } }, 9],
    [{ at: 5, lost: {} }, 7],
    [{ at: 7, lost: {} }, 7],
  ])('the violation with the witness %j is dated at %d', (witness, expected) => {
    const other = (kind, status, at) => ({ check: 'other', kind, status, witness: { at } });
    const others = [
      other('always', 'violated', 4),
      other('eventually', 'violated', 6),
      other('always', 'undecided', 6),
    ];
    const verdicts = [{ check: property, witness }, ...others, other('always', 'violated', 7)];
    expect(likely.violationTime({ verdicts }, property)).toBe(expected);
  });
});

describe('other seeds', () => {
  const four = [1, 2, 3, 4].map((n) => down(n));
  const lucky = (needed) => (trial) => trial.seed.endsWith('~6') && needs(needed)(trial);

  test.each([
    ['one fault', trialOf(four), '3', '3'],
    ['two faults', trialOf(four.slice(0, 3)), '13', '13'],
    ['nothing if few faults are left', trialOf(four.slice(0, 2)), '1', '12'],
    ['a short storm', trialOf(four.slice(0, 3), { seed: '1/storm1' }), '3', '3'],
    ['nothing in a long storm', trialOf(four, { seed: '1/storm1' }), '3', '1234'],
    ['nothing once operations are limited', trialOf(four, { limited: {} }), '3', '1234'],
  ])('are tried with %s', (_, trial, needed, expected) => {
    expect(nodesOf(after(tryOtherSeeds, trial, lucky(needed)))).toBe(expected);
  });

  test.each([
    [true, [0.5]],
    [false, [0.01, undefined, undefined]],
  ])('may make a rare loss likely to remove other faults: %s', (mayRaiseProbabilities, expected) => {
    const rare = loss({ from: 'n1', to: 'n2', probability: 0.01, at: 0, for: s(9) });
    const fails = ({ faults }) => faults.length === 3 || faults.some(({ probability }) => probability >= 0.5);
    const pass = (m) => tryOtherSeeds(m, { mayRaiseProbabilities, few: 1 });
    expect(after(pass, trialOf([rare, down(1), down(2)]), fails).faults.map((one) => one.probability)).toEqual(
      expected,
    );
  });

  const space = { options: { seed: '1' }, safetyOnly: false, decided: (run) => run };
  /** Without faults, every `period`th seed fails. With them, the first seed does, and the others if `isCause`. */
  function faultless(period, isCause, { budget = 50, stop = () => false, faults = [down(1)] } = {}) {
    const number = (seed) => Number(seed.split('~')[1] ?? NaN);
    const runs = runsWhere(({ seed, faults: { length } }) =>
      length > 0 ? isCause || seed === 'seed' : period === 0 || number(seed) % period === 0,
    );
    const found = findFaultless(space, runs, trialOf(faults), { property, budget, stop });
    return [found && (found.seed === 'seed' ? 'same' : number(found.seed)), runs.count];
  }

  test.each([
    ['the same seed fails without them', [0, true], ['same', 3]],
    ['all other seeds fail without them', [1, true], [1, 9]],
    ['a rare seed fails, and the faults fail no other', [10, false], [10, 14]],
    ['a rare seed fails, and the faults fail all others', [10, true], [undefined, 19]],
    ['no seed within the budget fails', [10, false, { budget: 5 }], [undefined, 7]],
    ['the search has stopped', [0, true, { stop: always }], [undefined, 2]],
    ['there are none', [0, true, { faults: [] }], [undefined, 1]],
  ])('decide whether the faults are the cause if %s', (_, args, [seed, most]) => {
    const [found, count] = faultless(...args);
    expect([found, count <= most]).toEqual([seed, true]);
  });
});

test.each([
  ['stay where they are', [0, s(11)], true],
  ['move towards each other', [s(2), s(5)], true],
  ['touch', [s(2), s(3)], false],
  ['end later than any could', [0, s(11) + 1], false],
])('faults that follow their steps may %s: %j, %s', (_, starts, isAdmitted) => {
  const before = trialOf([down(1, 0), down(2, s(11))]);
  const moved = before.faults.map((fault, i) => ({ ...fault, at: starts[i] }));
  expect(new FaultBounds(pair, before).admit(moved, before.faults)).toBe(isAdmitted);
});

test.each([
  ['the rarer action', { sends: 3, writes: 2 }, 'writes'],
  ['the more telling of two that are equally rare', { writes: 2, sends: 2 }, 'sends'],
  ['an action rather than a slightly rarer cause', { receives: 2, syncs: 3 }, 'syncs'],
  ['an action rather than a slightly rarer fault point', { reaches: 2, syncs: 3 }, 'syncs'],
  ['a much rarer cause', { receives: 1, syncs: 3 }, 'receives'],
])('a step is named by %s', (_, counts, expected) => {
  const names = new StepNames();
  const stepOf = (verbs) => ({ node: { role: 'r' }, actions: verbs.map((verb) => ({ verb, name: 'x' })) });
  for (const [verb, count] of Object.entries(counts)) for (let i = 0; i < count; i++) names.add(stepOf([verb, verb]));
  const step = stepOf(Object.keys(counts));
  expect(names.rarest(step, step.actions).action.verb).toBe(expected);
});

describe('the limits of the scenario', () => {
  const permanent = trialOf(parseSchedule([{ kind: 'stall', node: 'n1', at: '1s', stays: true }]));
  const healing = trialOf(parseSchedule([{ kind: 'stall', node: 'n1', at: '1s', for: '1s' }]));

  test.each([
    [permanent, ['pause'], 'stall'],
    [permanent, ['crash'], 'pause'],
    [healing, ['pause'], 'pause'],
  ])('keep a permanent fault from a kind that must heal: %#', (trial, mustHeal, kind) => {
    expect(after(weakenFaults, trial, always, { scenario: limitedTo({ mustHeal }) }).faults[0].kind).toBe(kind);
  });

  test('do not keep a given fault that already exceeds them from being shrunk', () => {
    const trial = trialOf([pause({ node: 'n1', at: s(1), for: s(8) })]);
    const scenario = limitedTo({ maxPause: '1ms', kinds: ['crash'] });
    expect(after(shortenFaults, trial, always, { scenario }).faults[0].for).toBeLessThan(s(1));
  });

  test.each([
    ['n3', s(3), true],
    ['n1', s(3), true],
    ['n2', s(3), false],
    ['n3', s(2), true],
    ['n3', s(2) - 1, false],
    ['n3', s(7), true],
    ['n3', s(7) + 1, false],
  ])('admit a fault that moves to %s at %i µs: %s', (node, at, isAdmitted) => {
    const before = trialOf([down(1, s(4))]);
    const bounds = new FaultBounds(limitedTo({ spare: ['n1', 'n2'], quietBefore: '2s', quietAfter: '4s' }), before);
    expect(bounds.admit([{ ...before.faults[0], node, at }], before.faults)).toBe(isAdmitted);
  });
});

test('a candidate outside the bounds takes no run, and one that passes is kept where its steps have moved', () => {
  const trial = trialOf([down(1), down(2)]);
  const moved = trialOf([down(2, s(5))]);
  const dropFirst = (m) => m.acceptFaults('faults', trial.faults.slice(1));
  const reanchoring = (isAdmitted) => ({ bounds: { admit: () => isAdmitted }, retry: () => moved });
  expect(after(dropFirst, trial, always, { reanchoring: reanchoring(false) })).toMatchObject({ ...trial, tried: [] });
  expect(after(dropFirst, trial, () => false, { reanchoring: reanchoring(true) }).faults).toEqual(moved.faults);
});

test('an earlier trial is restored with its nodes and its steps', () => {
  const trial = trialOf([down(1)]);
  const counts = [];
  const pass = (m) => {
    removeNodes(m);
    counts.push(m.nodeNames.length);
    m.restore(trial, { time: 1 });
    counts.push(m.nodeNames.length);
  };
  const { params, steps } = after(pass, trial, always);
  expect([counts, params, steps]).toEqual([[2, 6], { nodes: 6 }, { time: 1 }]);
});

test.each([
  [{ kind: 'loss', probability: 1, from: ['n1', 'n3'], to: '*' }, [{ from: ['n1'], to: '*' }]],
  [{ kind: 'loss', probability: 1, from: ['n1'], to: ['n3'] }, []],
  [{ kind: 'partition', groups: [['n1', 'n4'], ['n3'], ['*']] }, [{ groups: [['n1'], ['*']] }]],
  [{ kind: 'partition-partial', pairs: ['n2', 'n3'].map((id) => ['n1', id]) }, [{ pairs: [['n1', 'n2']] }]],
])('with two nodes left, %j becomes %j', (fault, expected) => {
  const known = knownTargets(topologyOf(pair, { nodes: 2 }).nodes);
  expect(pruned(parseSchedule([{ ...fault, at: '1s', for: '1s' }]), known)).toMatchObject(expected);
});

test.each([
  ['removeFaults', removeFaults],
  ['trimFaults', likely.trimFaults],
  ['isolateTrigger', likely.isolateTrigger],
])('%s finds one fault among 64 in a logarithmic number of runs', (_, pass) => {
  const trial = trialOf(Array.from({ length: 64 }, (_, i) => down(i === 2 ? 2 : 1, i * ms(100), ms(50))));
  const kept = after(pass, trial, needs('2'));
  expect([nodesOf(kept), kept.tried.length < 16]).toEqual(['2', true]);
});

test('the last faults are kept with those that are still active', () => {
  const stays = { ...crash({ node: 'n1', at: 0 }), stays: true };
  const trial = trialOf([stays, destroy({ node: 'n2', at: s(1) }), down(3, s(2), s(3)), down(4, s(5)), down(5, s(7))]);
  expect(nodesOf(after((m) => likely.keepLastFaults(m, 2), trial, needs('5')))).toBe('1345');
});

test.each([
  ['trimFaults', likely.trimFaults],
  ['isolateTrigger', likely.isolateTrigger],
])('%s removes a fault that is unnecessary only if the others follow their steps', (_, pass) => {
  const trial = trialOf([down(1), down(2), down(3)]);
  const moves = [];
  const retry = (_from, next) => (moves.push(nodesOf(next)), needs('3')(next) ? next : undefined);
  const kept = after(pass, trial, needs('23'), { reanchoring: { bounds: { admit: always }, retry } });
  // Moving takes further runs, so the faults that can simply go have gone before.
  expect([nodesOf(kept), moves.join().includes('1')]).toEqual(['3', false]);
});

test('the last suspect alone is kept if it fails where it follows its step', () => {
  const trial = trialOf([down(1), down(2), down(3)]);
  const reanchoring = { bounds: { admit: always }, retry: (_, next) => next };
  const pass = (m) => likely.keepSuspects(m, { verdicts: [], faults: [] });
  expect(nodesOf(after(pass, trial, needs('123'), { reanchoring }))).toBe('3');
});

test('a trigger on the links of many components is narrowed to two', () => {
  const scenario = {
    ...pair,
    build({ world }) {
      for (const role of 'abc') world.node(role, { actor: defineActor({ role, init: () => ({}) }) });
    },
  };
  const trial = trialOf([loss({ from: ['a'], to: ['a', 'b', 'c'], probability: 1, at: s(1), for: s(1) })]);
  const keptFor = (id) =>
    after(likely.isolateTrigger, trial, ({ faults }) => faults[0]?.to.includes(id) === true, { scenario }).faults[0].to;
  expect([...'ac'].map(keptFor)).toEqual([['a', 'c'], ['c']]);
});

test('a rare loss is narrowed to its link before it becomes likely, and other faults stay as they are', () => {
  const rare = loss({ from: ['n1', 'n3'], to: ['n2'], probability: 0.01, at: 0, for: s(9) });
  const usual = loss({ id: 'U', from: ['n4', 'n5'], to: ['n2'], probability: 0.9, at: 1, for: s(9) });
  const fails = ({ faults: [first, second, third] }) =>
    first.from?.includes('n1') === true && second?.kind === 'loss' && (third !== undefined || first.probability > 0.1);
  const kept = (options) => after((m) => tryOtherSeeds(m, options), trialOf([rare, usual, down(1)]), fails).faults;
  expect(kept({ mayRaiseProbabilities: true })).toMatchObject([{ from: ['n1'], probability: 0.5 }, usual]);
  expect(kept()).toHaveLength(3);
});

test.each([
  [{ kind: 'crash', node: 'n1', at: '1s' }, true],
  [{ kind: 'connection-reset', at: '1s' }, false],
  [{ kind: 'crash', node: 'n1', at: '1s', for: '1s' }, true],
  [{ kind: 'crash', node: 'n1', at: '1s', for: '999ms' }, false],
])('%j overlaps a fault at 2 s: %s', (fields, expected) => {
  const [fault] = parseSchedule([fields]);
  expect([overlap(fault, down(2)), overlap(down(2), fault)]).toEqual([expected, expected]);
});

test.each([
  [s(1), ms(10)],
  [ms(20), ms(1)],
])('a fault of %i µs is shortened to a multiple of %i µs', (length, grain) => {
  const fails = ({ faults }) => faults[0].at === 0 && faults[0].for > 0.3 * length;
  const [fault] = after(shortenFaults, trialOf([down(1, 0, length)]), fails).faults;
  expect([fault.for % grain, fault.for < 0.41 * length]).toEqual([0, true]);
});

test('the last faults are tried in ever larger numbers', () => {
  const trial = trialOf([1, 1, 1, 1, 2, 3, 4, 5].map((n, i) => down(n, s(i), ms(1))));
  expect(nodesOf(after((m) => likely.keepLastFaults(m, 2), trial, needs('25')))).toBe('2345');
});

test('a round time takes no run, and a length is never more than doubled', () => {
  for (const fault of [down(1), down(1, s(1), 499)])
    expect(after(roundTimes, trialOf([fault]), always).tried).toEqual([]);
});
