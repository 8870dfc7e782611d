/** Faults are stated by the steps that they follow, and by the messages that they need. */
import { describe, expect, test } from '@jest/globals';
import { always, constant, crash, defineActor, defineScenario, holds, loss, ms, partition } from '../../sim/index.ts';
import { duplicate, pause, reject, run, schedule } from '../../sim/index.ts';
import { resolveSteps } from '../../sim/run/resolve-steps.ts';
import { Anchors } from '../../sim/search/shrinking/anchors.ts';
import { reduceToMessages } from '../../sim/search/shrinking/messages.ts';
import { shrink } from '../../sim/search/shrinking/minimise.ts';
import { RegressionTests } from '../../sim/search/shrinking/regression.ts';
import { Reanchoring } from '../../sim/search/shrinking/reanchor.ts';
import { shortenLists } from '../../sim/search/shrinking/shorten-lists.ts';
import { ShrinkState } from '../../sim/search/shrinking/shrink-state.ts';
import { Timing } from '../../sim/search/shrinking/timing.ts';
import { untilViolated } from '../../sim/search/shrinking/until-violated.ts';
import { Oracle } from '../../sim/search/trials/oracle.ts';
import { TrialRuns } from '../../sim/search/trials/trial-runs.ts';

const property = 'check';
const LATENCY = 300;
const trialOf = (...faults) => ({ seed: '1', params: {}, faults: schedule(faults) });

/** Every 100 ms, `c` sends the next number to `a` or `b` in turn, which writes it without an fsync and confirms it. */
const scenarioWith = (isViolated = () => false) =>
  defineScenario({
    name: 'numbers',
    question: 'Which numbers arrive?',
    duration: '2s',
    recovery: false,
    build({ world }) {
      world.links({ latency: constant(LATENCY) });
      const seen = { stored: [], confirmed: [] };
      const put = (_state, { n }, ctx) => {
        seen.stored.push(n);
        ctx.disk.append('log', n);
        ctx.send(ctx.sender, 'done', { n });
      };
      const server = defineActor({ role: 'server', init: () => ({}), on: { put } });
      const servers = ['b', 'a'].map((id) => world.node(id, { actor: server }));
      const next = (state, ctx) => {
        ctx.send(servers[++state.n % 2], 'put', { n: state.n });
        ctx.setTimer('next', ms(100));
      };
      const client = defineActor({
        role: 'client',
        init: () => ({ n: 0 }),
        start: (_state, ctx) => ctx.setTimer('next', ms(100)),
        on: { done: (_state, { n }) => void seen.confirmed.push(n) },
        timers: { next },
      });
      world.node('c', { actor: client });
      return { seen };
    },
    checks: ({ seen }) => [always(property, (view) => !isViolated(seen, view))],
    expect: holds(),
  });

const sending = (n) => n * ms(100);
const storing = (n) => sending(n) + LATENCY;
const crashAt = (node, at, length = ms(10)) => crash({ id: 'F', node, at, for: length });

describe('a fault is stated by its step', () => {
  const scenario = scenarioWith();
  const stated = (trial, form, earliest = 0) => new Anchors(scenario, trial).stated(trial.faults, form, earliest);
  const DONE = { sends: 'done' };

  test.each([
    ['exact', 0, 'a', { node: 'a', ...DONE, peer: 'c', nth: 3 }],
    ['role', 0, '$node', { role: 'server', ...DONE, nth: 5 }],
    ['role', sending(4), '$node', { role: 'server', ...DONE, nth: 2, since: sending(4) }],
    ['cause', 0, '$node', { role: 'server', ...DONE, nth: 5 }],
    ['first', 0, '$node', { role: 'server', ...DONE }],
  ])('in the form %s, counted from %i µs', (form, earliest, node, after) => {
    const [fault] = stated(trialOf(crashAt('a', storing(5) + 1)), form, earliest);
    expect([fault.node, fault.after, fault.for]).toEqual([node, after, ms(10)]);
  });

  test('without its small delay, unless the form is exact or names a cause', () => {
    const trial = trialOf(crashAt('a', storing(5) + 90));
    const delays = ['exact', 'cause', 'role', 'first'].map((form) => stated(trial, form)[0].after.delay);
    expect(delays).toEqual([90, 90, undefined, undefined]);
  });

  test('of a node that is alone in its role, which keeps its name', () => {
    const [fault] = stated(trialOf(crashAt('c', sending(3) + 1)), 'role');
    expect([fault.node, fault.after.node]).toEqual(['c', 'c']);
  });

  test('of a peer, whose only node is named', () => {
    const [fault] = stated(trialOf(crashAt('a', sending(3) + 1)), 'role');
    expect([fault.node, fault.after]).toEqual(['$peer', { node: 'c', sends: 'put', nth: 3 }]);
  });

  test('in a partition, whose other side gets the node’s own name', () => {
    const [fault] = stated(
      trialOf(partition({ groups: [['a'], ['b', 'c']], at: storing(3) + 1, for: ms(10) })),
      'role',
    );
    expect(fault.groups).toEqual([['$node'], ['a', 'b', 'c']]);
  });

  test.each([
    ['starts at a whole millisecond', storing(1) + 700],
    ['starts long after a step', storing(1) + 1_301],
    ['follows only a step of other nodes', storing(2) + 1],
  ])('unless it %s', (_, at) => {
    const trial = trialOf(crashAt('a', at));
    expect(stated(trial, 'exact')).toEqual(trial.faults);
  });

  test('unless shrinking has moved its start or its end', () => {
    const trial = trialOf(crashAt('a', storing(1) + 1, ms(100)));
    const anchors = new Anchors(scenario, trial);
    const statedWith = (fields) => anchors.stated([{ ...trial.faults[0], ...fields }], 'exact', 0)[0];
    const all = [{}, { for: ms(50) }, { at: storing(1) + 11, for: ms(100) - 10 }].map(statedWith);
    expect(all.map((fault) => ['after', 'until'].filter((field) => fault[field]).join())).toEqual([
      'after,until',
      'after',
      'until',
    ]);
  });

  test.each([
    ['with the peer that is cut off', [['c'], ['a']], 1, { node: 'c', sends: 'put', peer: 'a' }],
    ['of a target, if a peer has none', [['c'], ['b']], 1, { node: 'c' }],
    ['of another node that is sent to a target', [['a'], ['b']], 1, { node: 'c', sends: 'put', peer: 'a' }],
    ['up to a millisecond later', [['c'], ['b']], 600 + ms(1), { node: 'c', receives: 'done', delay: ms(1) }],
  ])('%s', (_, groups, delay, after) => {
    const trial = trialOf(partition({ groups, at: sending(1) + delay, for: ms(10) }));
    expect(stated(trial, 'exact')[0].after).toMatchObject(after);
  });

  test('in a partition with a side for all others, which needs no further name', () => {
    const trial = trialOf(partition({ groups: [['a'], ['*']], at: storing(3) + 1, for: ms(10) }));
    expect(stated(trial, 'role')[0].groups).toEqual([['$node'], ['*']]);
  });

  test('in a partition from its peer, whose name joins the other side', () => {
    const trial = trialOf(partition({ groups: [['a'], ['c']], at: sending(3) + 1, for: ms(10) }));
    expect(stated(trial, 'role')[0].groups).toEqual([['$peer'], ['a', 'c']]);
  });

  test('if it never ends, or follows one that never ends', () => {
    const trial = trialOf(...[crashAt('a', storing(3) + 1), crash({ id: 'G', node: 'b', at: storing(6) + 1 })]);
    const endless = trialOf(...trial.faults.map((fault) => ({ ...fault, for: undefined })));
    expect(stated(endless, 'exact').map(({ after, until }) => [after.nth, after.since, until])).toEqual([
      [2, undefined, undefined],
      [2, 'F starts', undefined],
    ]);
  });

  test('and does not end at the step that has started it', () => {
    const [fault] = stated(trialOf(crashAt('b', storing(1), 1)), 'exact');
    expect([fault.until, fault.for]).toEqual([undefined, 1]);
  });

  const later = (at) => crash({ id: 'G', node: 'b', at, for: ms(10) });

  test.each([
    ['a delay', ['exact', 'cause'], [crashAt('a', storing(3) + 90)]],
    ['an end at a step', ['exact', 'role', 'cause'], [crashAt('a', storing(3) + 1, ms(300))]],
    ['an earlier fault that has ended', ['exact', 'role'], [crashAt('a', ms(150)), later(storing(8) + 1)]],
    ['an earlier fault that lasts', ['exact', 'role'], [crashAt('a', ms(150), ms(1_200)), later(storing(8) + 1)]],
    ['a wait for the end of another', ['role'], [crashAt('a', ms(750), ms(50) + 400), later(storing(8) + 200)]],
  ])('and then has the same times: %s', (_, forms, faults) => {
    const trial = trialOf(...faults);
    const windowsOf = (all) => all.map(({ node, at, for: length }) => [node, at, length]);
    for (const form of forms) {
      const steps = stated(trial, form);
      expect(steps.at(-1).after).toBeDefined();
      expect(windowsOf(resolveSteps(scenario, trial, steps).faults)).toEqual(windowsOf(trial.faults));
    }
  });
});

describe('the timing of a fault', () => {
  const isDown = (view, id) => view.node(id).status === 'crashed';
  const ending = (count) => (seen, view) => isDown(view, 'a') && seen.stored.length === count;
  const cutOff = ({ stored, confirmed }, view) => view.now > ms(150) && stored.includes(1) && !confirmed.includes(1);
  const cut = (at) => partition({ id: 'F', groups: [['a'], ['c']], at, for: ms(10) });
  const afterSending3 = (_, view) => isDown(view, 'a') && view.now > sending(3) && view.now < sending(3) + 5;
  const pausedAfter = ({ stored }, view) => view.node('a').status === 'paused' && stored.length === 1;
  const afterSending = (_, view) => isDown(view, 'a') && view.now > sending(1) && view.now < sending(1) + 5;

  test.each([
    [crashAt('a', storing(1) + 1), ending(1), /^right after it sent .done. to c, while it had unsynced writes$/],
    [crashAt('a', sending(1) + 1), afterSending, /^right after c sent .put. to a and before the message arrived$/],
    [cut(storing(1) + 1), cutOff, /^right after a sent .done. to c and before the message arrived$/],
    [crashAt('a', storing(1) + 1), (_, view) => isDown(view, 'a'), /^undefined$/],
    [crashAt('a', sending(3) + 1), afterSending3, /^right after c sent .put. to a, while a had unsynced writes$/],
    [pause({ id: 'F', node: 'a', at: storing(1) + 1, for: ms(10) }), pausedAfter, /^right after it sent .done. to c$/],
  ])('is explained if the failure needs it: %#', (fault, isViolated, expected) => {
    const timing = new Timing(scenarioWith(isViolated), trialOf(fault), { property });
    const [row] = timing.explained([{ id: 'F' }]);
    expect(String(row.timing)).toMatch(expected);
    expect([[...timing.forms(0, ['exact'])].length, timing.steps.length]).toEqual([row.timing ? 1 : 0, 1]);
  });

  test('is tested with the same end, and takes no run without faults', () => {
    const isLate = (_, view) => isDown(view, 'a') && view.now >= sending(2);
    const fault = crashAt('a', storing(1) + 200, sending(2) - storing(1) - 199);
    expect(new Timing(scenarioWith(isLate), trialOf(fault), { property }).explained([{ id: 'F' }])).toEqual([
      { id: 'F' },
    ]);
    const runs = new TrialRuns(scenarioWith());
    expect([new Timing(runs.scenario, trialOf(), { property }, runs).steps, runs.count]).toEqual([[], 0]);
  });

  const shifted = storing(3) + ms(50);
  const trial = trialOf(pause({ id: 'P', node: 'c', at: ms(50), for: ms(100) }), crashAt('a', shifted + 1));
  const unconfirmed = (seen, view) => ending(3)(seen, view) && seen.confirmed.length === 2;

  test('survives shrinking, and is offered as a regression test by its step', () => {
    const runs = new TrialRuns(scenarioWith(unconfirmed));
    const shrunk = shrink(runs, trial, { property }).trial;
    expect(shrunk.faults).toMatchObject([{ id: 'F', at: storing(3) + 1 }]);
    const timing = new Timing(runs.scenario, shrunk, { property }, runs);
    const failure = { drawn: trial, shrunk, timing, isQuick: false, budget: 30 };
    const { faults } = new RegressionTests(runs, { property }).find(failure, () => false);
    expect(faults).toMatchObject([{ node: '$node', after: { role: 'server', sends: 'done' } }]);
  });

  test('is not kept where the failure is gone, nor without a budget, and each move is tried once', () => {
    const next = { ...trial, faults: trial.faults.slice(1) };
    const retried = (isViolated, budget) => {
      const oracle = new Oracle(new TrialRuns(scenarioWith(isViolated)), { property, budget });
      const reanchoring = new Reanchoring(oracle, trial);
      return [1, 2].flatMap(() => [reanchoring.retry(trial, next, ['exact']), oracle.runs]);
    };
    expect(retried(() => false, 20)).toEqual([undefined, 3, undefined, 3]);
    for (const budget of [0, 1]) expect(retried(unconfirmed, budget)).toEqual([undefined, budget, undefined, budget]);
  });

  test('is kept when an earlier fault that has shifted its step goes', () => {
    const oracle = new Oracle(new TrialRuns(scenarioWith(unconfirmed)), { property, budget: 20 });
    const reanchoring = new Reanchoring(oracle, trial);
    const moved = reanchoring.retry(trial, { ...trial, faults: trial.faults.slice(1) }, ['exact']);
    expect(moved.faults).toMatchObject([{ id: 'F', at: storing(3) + 1 }]);
    expect(trial.faults.map((fault) => reanchoring.isTight(trial, fault))).toEqual([false, true]);
    const { runs } = oracle;
    const shorter = trial.faults.with(1, { ...trial.faults[1], for: ms(5) });
    expect([reanchoring.retry(trial, { ...trial, faults: shorter }, ['exact']), oracle.runs]).toEqual([
      undefined,
      runs,
    ]);
  });
});

test.each([
  ['the seed', () => ({ seed: '2' }), true],
  ['the end of the workload, before the step', () => ({ limited: { before: ms(200) } }), true],
  ['the end of the workload, after the step', () => ({ limited: { before: ms(900) } }), false],
  ['the length of an earlier fault', ([a, b, c]) => ({ faults: [{ ...a, for: ms(5) }, b, c] }), true],
  ['the start of an earlier fault', ([a, b, c]) => ({ faults: [{ ...a, at: ms(20) }, b, c] }), true],
  ['the end of an earlier fault to never', ([a, b, c]) => ({ faults: [{ ...a, for: undefined }, b, c] }), true],
  ['a later fault', ([a, b]) => ({ faults: [a, b] }), false],
])('runs are spent on moving a fault only if its step can have shifted: a change of %s', (_, change, spends) => {
  const other = (id, at) => pause({ id, node: 'b', at, for: ms(10) });
  const trial = trialOf(other('A', ms(10)), crashAt('a', storing(3) + 1), other('C', ms(800)));
  const oracle = new Oracle(new TrialRuns(scenarioWith()), { property, budget: 20 });
  new Reanchoring(oracle, trial).retry(trial, { ...trial, ...change(trial.faults) }, ['exact']);
  expect(oracle.runs > 0).toBe(spends);
});

describe('a lossy network', () => {
  const lacking =
    (...numbers) =>
    ({ stored }) =>
      stored.includes(17) && !numbers.some((n) => stored.includes(n));
  const lossy = (fields) => ({
    ...loss({ id: 'L', from: '*', to: '*', probability: 1, at: 0, for: ms(1_650) }),
    ...fields,
  });
  const stateOf = (isViolated, ...faults) =>
    new ShrinkState(new Oracle(new TrialRuns(scenarioWith(isViolated)), { property, budget: 300 }), trialOf(...faults));
  const ALL = ['a', 'b'].flatMap((to) => Array.from({ length: 8 }, (_, i) => ['c', to, i + 1]));

  test.each([
    ['a probability', { probability: 0.999 }, (m) => reduceToMessages(m, Infinity)],
    ['a probability, if the violation is dated too early', { probability: 0.999 }, (m) => reduceToMessages(m, 0)],
    ['a list', { messages: ALL }, (m) => shortenLists(m, 100)],
  ])('with %s is reduced to the messages that matter, and to their time', (_, fields, pass) => {
    const m = stateOf(lacking(5, 9), lossy(fields));
    pass(m);
    const [{ messages, ...fault }] = m.trial.faults;
    expect(fault).toMatchObject({ from: ['c'], to: ['a'], probability: 1, at: sending(5), for: ms(401) });
    expect([messages.length, messages[1][2] - messages[0][2]]).toEqual([2, 2]);
  });

  const doubled = duplicate({ id: 'D', from: ['b'], to: ['c'], probability: 1, at: 0, for: ms(1_900) });

  test.each([
    ['1/storm1', { probability: 0.999 }, 1],
    ['1', { messages: ALL }, 1],
    ['1', { probability: 0.999, from: ['c'], to: ['a'] }, undefined],
  ])('with the seed %s is listed by the shrinker only in a storm: %#', (seed, fields, count) => {
    const runs = new TrialRuns(scenarioWith(lacking(5)));
    const { trial } = shrink(runs, { ...trialOf(lossy(fields)), seed }, { property, budget: 40, fixed: ['seed'] });
    expect(trial.faults[0].messages?.length).toBe(count);
  });

  test.each([
    ['a probability', { probability: 0.999 }, (m) => reduceToMessages(m, Infinity)],
    ['a list', { messages: ALL }, (m) => shortenLists(m, 100)],
  ])('with %s is reduced beside another fault, which stays as it is', (_, fields, pass) => {
    const isViolated = (seen) => lacking(5)(seen) && seen.confirmed.filter((n) => n === 2).length > 1;
    const m = stateOf(isViolated, lossy({ ...fields, to: ['a'], from: ['c'] }), doubled);
    pass(m);
    expect([m.fault('L').messages.length, m.fault('D')]).toEqual([1, doubled]);
  });

  test.each([
    ['a probability', { probability: 0.999 }, (m) => reduceToMessages(m, Infinity)],
    ['a list', { messages: ALL }, (m) => shortenLists(m, 100)],
  ])('with %s stays if its run does not fail, and takes no run after a stop', (_, fields, pass) => {
    const m = stateOf(() => false, lossy(fields));
    const { trial } = m;
    pass(m);
    expect([m.trial, m.oracle.runs <= 3]).toEqual([trial, true]);
    const runs = new TrialRuns(scenarioWith(lacking(5)));
    pass(new ShrinkState(new Oracle(runs, { property, budget: 0 }), trial));
    expect(runs.count).toBe(0);
  });

  test('takes no run if every fault affects all its messages', () => {
    const m = stateOf(lacking(5), lossy());
    reduceToMessages(m, Infinity);
    shortenLists(m, 100);
    expect(m.oracle.runs).toBe(0);
  });

  test.each([
    ['a probability', { probability: 0.999 }, (m) => reduceToMessages(m, sending(4))],
    ['a list', { messages: ALL }, (m) => shortenLists(m, 100)],
  ])('with %s loses the messages after the violation at once', (_, fields, pass) => {
    const m = stateOf(({ stored }, view) => view.now >= sending(4) && !stored.includes(3), lossy(fields));
    pass(m);
    expect(m.trial.faults).toMatchObject([{ messages: [['c', 'a', 1]], at: sending(3), for: ms(1) }]);
    expect(m.oracle.runs).toBeLessThanOrEqual(10);
  });

  test('keeps its list if there is no run left for it', () => {
    const m = stateOf(lacking(5), lossy({ messages: ALL }));
    shortenLists(m, 1);
    expect(m.trial.faults[0].messages.length).toBeGreaterThan(10);
    expect(m.oracle.runs).toBeLessThanOrEqual(3);
  });
});

test('a shortened run ends at the violation of its check, and only of that', () => {
  const scenario = scenarioWith(({ stored }) => stored.includes(3));
  const [whole, sought, other] = [scenario, untilViolated(scenario, property), untilViolated(scenario, 'other')].map(
    (one) => run(one),
  );
  expect(sought.verdicts[0].witness.at).toBe(whole.verdicts[0].witness.at);
  expect([sought.engine.events < whole.engine.events / 4, other.engine.events]).toEqual([true, whole.engine.events]);
});

describe('the steps of a call', () => {
  /** Every 100 ms, `c` calls `a`, which rejects every second call. */
  const calling = (isViolated) =>
    defineScenario({
      name: 'calls',
      question: 'Which calls return?',
      duration: '1s',
      recovery: false,
      build({ world }) {
        world.links({ latency: constant(LATENCY) });
        const get = (_state, { n }) => {
          if (n % 2 === 0) throw reject('even');
          return n;
        };
        const server = world.node('a', { actor: defineActor({ role: 'server', init: () => ({}), on: { get } }) });
        function* call(ctx, n) {
          yield* ctx.attempt(ctx.call(server, 'get', { n }, { timeout: '50ms' }));
        }
        const next = (state, ctx) => {
          ctx.spawn(call(ctx, ++state.n));
          ctx.setTimer('next', ms(100));
        };
        const start = (_state, ctx) => ctx.setTimer('next', ms(100));
        world.node('c', { actor: defineActor({ role: 'client', init: () => ({ n: 0 }), start, timers: { next } }) });
      },
      checks: () => [always(property, (view) => !isViolated(view))],
      expect: holds(),
    });

  test.each([1, 2])('explain a crash of the caller before the response %i', (n) => {
    const isViolated = (view) => view.now === storing(n) + 1 && view.node('c').status === 'crashed';
    const other = pause({ id: 'P', node: 'a', at: ms(900), for: ms(1) });
    const timing = new Timing(calling(isViolated), trialOf(crash({ id: 'F', node: 'c', at: storing(n) + 1 }), other), {
      property,
    });
    expect(timing.explained([{ id: 'F' }, { id: 'P' }])).toStrictEqual([
      { id: 'F', timing: expect.stringMatching(/^right after a .* and before the response arrived$/) },
      { id: 'P' },
    ]);
  });
});

test.each([
  ['a much rarer step of its node', 'a', 1, { fires: 'compact', delay: 251 }],
  ['its last step, if the rare one is on another node', 'b', 1, { fires: 'tick' }],
  ['its last step, if the other is frequent too', 'a', 11, { fires: 'tick' }],
])('the form cause states a fault by %s', (_, compacting, times, after) => {
  const start = (_state, ctx) => {
    ctx.setTimer('tick', 500);
    if (ctx.self.id === compacting) ctx.setTimer('compact', 10_250 - 1_000 * (times - 1));
  };
  const timers = {
    tick: (_state, ctx) => ctx.setTimer('tick', 500),
    compact: (_state, ctx) => ctx.setTimer('compact', 1_000),
  };
  const actor = defineActor({ role: 'server', init: () => ({}), start, timers });
  const scenario = {
    ...scenarioWith(),
    build: ({ world }) => ['a', 'b'].forEach((id) => world.node(id, { actor })),
    checks: () => [],
  };
  const trial = trialOf(crash({ id: 'F', node: 'a', at: 10_501 }));
  expect(new Anchors(scenario, trial).stated(trial.faults, 'cause', 0)[0].after).toMatchObject(after);
});
