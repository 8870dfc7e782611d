/** A run or a search that has tested nothing is undecided, and a meaningful one passes. */
import { afterEach, describe, expect, test } from '@jest/globals';
import { parseSearchFile } from '../../harness/search/search-file.ts';
import { searchText } from '../../reports/index.ts';
import { searchOutline } from '../../reports/search/search-outline.ts';
import {
  always,
  crash,
  defineScenario,
  eventually,
  eventuallyAlways,
  explore,
  finalState,
  holds,
  mergeCoverage,
  NO_COVERAGE,
  profileNamed,
  run,
  searchSchedules,
  sometimes,
} from '../../sim/index.ts';
import { vacuityOf } from '../../sim/run/vacuity.ts';
import { faultSchedules, orreryMatchers } from '../../testing/index.ts';

const IDS = ['a', 'b'];
const states = (view) => IDS.flatMap((id) => view.state(id) ?? []);
const each = (holdsIn) => (view) => states(view).every(holdsIn);
const atMostOne = (field) => (view) => states(view).filter((state) => state[field]).length <= 1;
const toggle = (state) => void (state.has = !state.has);
const idle = () => {};

/** Both clients call a server twice. Client `a` applies `update` after each response. */
function scenarioOf({
  init = () => ({ has: false }),
  update = toggle,
  timeout = '100ms',
  checks = [always('c', atMostOne('has'))],
  ...rest
} = {}) {
  function* work(ctx, server) {
    for (let i = 0; i < 2; i++) {
      yield* ctx.sleep('50ms');
      const reply = yield* ctx.attempt(ctx.call(server, 'take', {}, { timeout }));
      if (reply.value && ctx.self.id === 'a') ctx.update((state) => update(state, ctx));
    }
  }
  return defineScenario({
    name: 'lock',
    question: 'Is the pass vacuous?',
    duration: '1s',
    recovery: false,
    expect: holds(),
    build({ world }) {
      const server = world.node('server', { actor: { role: 'server', init: () => ({}), on: { take: () => true } } });
      const actor = { role: 'client', init, start: (_, ctx) => void ctx.spawn(work(ctx, server)) };
      for (const id of IDS) world.node(id, { actor });
      return {};
    },
    checks: () => checks,
    ...rest,
  });
}

const SEARCH = { seed: '1', profile: profileNamed('crashes'), count: 10 };
function entryOf(options) {
  const search = explore(scenarioOf(options), SEARCH);
  let step = search.next();
  while (!step.done) step = search.next();
  return { summary: step.value, findings: [] };
}
const codesOf = (entry) => (searchOutline(entry).gaps ?? []).map(({ code }) => code);
const never = sometimes('s', () => false);

class Counter {
  #count = 0;
  add() {
    this.#count++;
  }
  get count() {
    return this.#count;
  }
}

describe('a check', () => {
  const isConstant = (options) => {
    const result = run(scenarioOf(options));
    expect(result.status).toBe('held');
    return (vacuityOf(result)?.constantChecks.length ?? 0) > 0;
  };
  const agree = (view) => view.state('a').n === view.state('b').n;

  test.each([
    ['a field that is never set', true, { free: false }, atMostOne('free')],
    ['a value that is kept', false, { n: 1 }, each(({ n }) => n !== 0)],
    ['a limit on errors', false, { errors: 0 }, (view) => view.state('b').errors < 3],
    ['replicas that never change', true, { n: 0 }, agree],
    ['a log that stays empty', true, { log: [] }, each(({ log }) => new Set(log).size === log.length)],
    ['a field that changes back', false, { has: false }, atMostOne('has')],
    ['a field that is added', false, {}, atMostOne('has')],
    ['an error flag', false, { corrupt: false }, each((state) => !state.corrupt)],
    ['an optional error', false, { error: undefined }, (view) => view.state('b').error ?? true],
    ['a nested error count', false, { stats: { lost: 0 } }, each(({ stats }) => stats.lost === 0)],
    ['a set of errors', false, { errors: new Set() }, each(({ errors }) => errors.size === 0)],
    ['an error status', false, { mode: 'ok' }, (view) => view.state('b').mode !== 'broken'],
    ['a setting', false, { limit: 3 }, each(({ limit }) => IDS.length < limit)],
    ['the time too', false, { n: 0 }, (view) => agree(view) && view.now >= 0],
    ['only its closure', false, {}, () => IDS.length > 0],
  ])('that reads %s is constant: %s', (_, expected, state, predicate) => {
    const init = () =>
      Object.fromEntries(
        Object.entries(state).map(([key, one]) => [
          key,
          typeof one === 'object' ? Object.assign(new one.constructor(), one) : one,
        ]),
      );
    expect(isConstant({ init, checks: [always('c', predicate)] })).toBe(expected);
  });

  test.each([finalState, eventually, eventuallyAlways])('from %p is observed too', (check) => {
    const checks = [check('c', atMostOne('has'), { within: '100ms' })];
    expect([idle, toggle].map((update) => isConstant({ checks, update }))).toEqual([true, false]);
  });

  test('that reads private fields is not constant', () => {
    const init = () => ({ counter: new Counter() });
    const checks = [
      always(
        'c',
        each(({ counter }) => counter.count < 5),
      ),
    ];
    expect(isConstant({ init, update: ({ counter }) => counter.add(), checks })).toBe(false);
  });

  test('keeps the real values after the run', () => {
    const seen = [];
    const keep = (view) => seen.push([view.state('a'), view.state('a').has]) > 0;
    const result = run(scenarioOf({ update: idle, checks: [finalState('c', keep)] }));
    vacuityOf(result);
    expect(seen.at(-1)).toEqual([{ has: false }, false]);
  });
});

describe('a search', () => {
  const clientCrash = sometimes('s', (view) => view.node('a').status === 'crashed');
  const lateCrash = () => [crash({ node: 'a', at: '500ms', for: '10ms' })];
  test.each([
    ['a working system', {}, []],
    ['an update without effect', { update: idle }, ['constant-check']],
    ['a duration in microseconds', { duration: 3000 }, ['constant-check']],
    [
      'calls that time out before its own fault',
      { timeout: 100, faults: lateCrash },
      ['no-successful-call', 'constant-check'],
    ],
    ['no check', { checks: [] }, ['no-checks']],
    ['an unreachable situation', { checks: [clientCrash] }, ['never-reached']],
    ['a situation that its own faults reach', { checks: [clientCrash], faults: lateCrash }, []],
  ])('of a scenario with %s', (_, options, codes) => {
    const file = JSON.stringify({ ...entryOf(options).summary, parts: [{ number: 1, of: 1 }], unexamined: 0 });
    const entry = { summary: parseSearchFile(JSON.parse(file), 'file'), findings: [] };
    const { gaps = [], status } = searchOutline(entry);
    expect([status, codesOf(entry)]).toEqual([codes.length > 0 ? 'undecided' : 'passed', codes]);
    expect(searchOutline({ ...entry, policy: { strict: true, accepted: gaps } }).status).toBe('passed');
    const intended = Object.fromEntries(codes.map((code) => [code, 'a reason']));
    expect(searchOutline(entryOf({ ...options, intended }))).toMatchObject({ status: 'passed', warnings: [] });
  });

  test('reports only what all schedules and all shards have in common', () => {
    const [empty, full] = [100, '100ms'].map(
      (timeout) => searchSchedules(scenarioOf({ timeout }), SEARCH).next().value.coverage,
    );
    expect([NO_COVERAGE, empty, NO_COVERAGE].reduce(mergeCoverage).vacuity.constantChecks).toHaveLength(1);
    expect([empty, full, empty].reduce(mergeCoverage).vacuity).toBeUndefined();
    expect(codesOf({ ...entryOf({ update: idle }), extent: { shards: 1, of: 2 } })).toEqual([]);
  });

  test('says that clients were not crashed, unless the scenario lists their faults', () => {
    expect(searchText(entryOf({}), { width: 200 })).toContain('crashes of clients');
    const nemesis = { limits: { roles: { client: ['crash', 'pause', 'slow'] } } };
    expect(searchText(entryOf({ nemesis }), { width: 200 })).not.toContain('crashes of clients');
  });
});

test('a run whose calls all time out is undecided, unless a fault explains that', () => {
  expect(run(scenarioOf({ timeout: 100 })).verdicts).toMatchObject([
    { status: 'held' },
    { reason: 'no-successful-call' },
  ]);
  const result = run(scenarioOf(), { faults: [crash({ node: 'server', at: '1ms', for: '500ms' })] });
  expect([result.status, vacuityOf(result).callError]).toEqual(['held', undefined]);
});

describe('a matcher that passes', () => {
  const { warn } = console;
  afterEach(() => void (console.warn = warn));
  function printed(result, times) {
    const codes = [];
    console.warn = (line) => codes.push(/\[([\w-]+)\]$/.exec(line)[1]);
    for (let i = 0; i < times; i++) expect(orreryMatchers.toHold(result).pass).toBe(true);
    return codes;
  }

  test.each([
    ['constant-check', { update: idle }],
    ['never-reached', { checks: [never] }],
  ])('prints %s once', (name, options) => {
    expect(printed(run(scenarioOf({ ...options, name })), 3)).toEqual(['untested-so-far']);
  });

  test.each([
    ['empty', idle, ['untested-so-far']],
    ['mixed', toggle, []],
  ])('considers all runs of a property that is %s', (name, update, codes) => {
    const scenario = scenarioOf({ name, update: idle });
    faultSchedules(scenario);
    expect(printed(run(scenario), 5)).toEqual([]);
    expect(printed(run(scenarioOf({ name, update })), 1)).toEqual([]);
    expect(printed(run(scenario), 30)).toEqual(codes);
  });
});
