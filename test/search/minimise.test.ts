import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import {
  always,
  checkDeterminism,
  clockDrift,
  correlated,
  crash,
  defineActor,
  defineScenario,
  destroy,
  ENDS_WITHOUT_ERROR,
  eventually,
  evenlySpacedInstants,
  explore,
  finalState,
  holds,
  inevitability,
  isolate,
  loss,
  minimise,
  ms,
  necessity,
  parseRepro,
  partition,
  pause,
  profileNamed,
  replay,
  reproOf,
  run,
  s,
  schedule,
  uniform,
  violates,
  type Fault,
  type Minimised,
  type NodeRef,
  type RunResult,
  type RunView,
  type Scenario,
  type Trial,
} from '../../sim/index.ts';
import { TrialRuns } from '../../sim/search/trials/trial-runs.ts';
import { removeUnnecessaryFaults } from '../../sim/search/shrinking/unnecessary-faults.ts';
import { ALONE, BOTH_DOWN, pair, unlucky } from './toy-designs.ts';

const trialOf = (faults: readonly Fault[], params: Trial['params'] = { nodes: 6 }): Trial => ({
  seed: 'seed',
  params,
  faults: schedule(faults),
});

const BALLAST = [
  pause({ node: 'n3', at: '1s', for: '2s' }),
  loss({ from: 'n4', to: '*', probability: 0.4, at: '2s', for: '3s' }),
  clockDrift({ node: 'n5', ppm: 90_000, at: '1s', for: '5s' }),
  isolate({ node: 'n6', at: '4s', for: '2s' }),
];
const TWO_CRASHES = [crash({ node: 'n1', at: '3.3s', for: '3.1s' }), crash({ node: 'n2', at: '5.2s', for: '4s' })];

describe('the shrinker', () => {
  test('it tries another seed if extra faults only compensate for a lucky one', () => {
    const drawn = ['n1', 'n2', 'n3', 'n4'].map((node) => crash({ node, at: '3s', for: '3s' }));
    const found = minimise(unlucky, trialOf(drawn, {}), { property: BOTH_DOWN });
    expect(found?.trial.seed).toMatch(/^seed~\d$/);
    expect(found?.trial.faults.map((fault) => (fault as { node: string }).node)).toEqual(['n1', 'n2']);
    expect(found?.steps.seed).toBeGreaterThan(0);
  });

  test('it removes faults that only steer a message into a rare loss', () => {
    const senderTo = (b) =>
      defineActor({
        role: 'sender',
        init: () => ({}),
        start: (_state, ctx) => ctx.setTimer('send', s(1)),
        timers: {
          send(_state, ctx) {
            // A late sender has a backlog, so the loss has many chances.
            for (let i = ctx.clock.monotonic < s(3) ? 1 : 500; i > 0; i--) ctx.send(b, 'item', {});
          },
        },
      });
    const receiver = defineActor({ role: 'receiver', init: () => ({ n: 0 }), on: { item: (state) => void state.n++ } });
    const lossy = defineScenario({
      name: 'lossy',
      question: 'Does all arrive?',
      duration: s(5),
      recovery: false,
      expect: holds(),
      build({ world }) {
        const b = world.node('b', { actor: receiver });
        world.node('a', { actor: senderTo(b) });
        return { b };
      },
      checks: ({ b }) => [finalState('all arrive', (view) => [1, 500].includes(view.state(b).n))],
    });
    const drawn = [
      pause({ node: 'a', at: '500ms', for: '1.5s' }),
      pause({ node: 'a', at: '1.9s', for: '1.5s' }),
      loss({ from: '*', to: '*', probability: 0.01, at: '100ms', for: '4s' }),
    ];
    const { trial } = minimise(lossy, trialOf(drawn, {}), { property: 'all arrive' });
    expect(trial.faults).toMatchObject([{ kind: 'loss' }]);
  });

  test('it keeps the two necessary faults, with the fewest nodes and the shortest duration', () => {
    const found = minimise(pair, trialOf([...BALLAST, ...TWO_CRASHES]), { property: BOTH_DOWN });
    expect(found?.ended).toBe('done');
    expect(found?.trial.params).toEqual({ nodes: 2 });
    expect(found?.trial.faults.map(({ kind }) => kind)).toEqual(['crash', 'crash']);
    const [first, second] = (found?.trial.faults ?? []) as [Fault, Fault];
    expect([first, second].map((fault) => (fault as { node: string }).node).sort()).toEqual(['n1', 'n2']);
    for (const fault of [first, second]) expect(fault.for).toBeLessThanOrEqual(ms(100));
    expect(found?.runs).toBeLessThan(120);
  });

  test('it reduces a fault to its necessary targets, and a permanent fault to a temporary one', () => {
    const many = correlated({ nodes: ['n1', 'n2', 'n3', 'n4', 'n5'], at: '1s' });
    const found = minimise(pair, trialOf([many]), { property: BOTH_DOWN });
    expect(found?.trial.faults).toEqual([expect.objectContaining({ kind: 'correlated', nodes: ['n1', 'n2'] })]);
    expect(found?.trial.faults[0]?.for).toBeLessThanOrEqual(ms(200));
    const gone = minimise(pair, trialOf([destroy({ node: 'n1', at: '9s' })]), { property: ALONE });
    expect(gone?.trial.faults).toEqual([expect.objectContaining({ kind: 'crash', node: 'n1' })]);
  });

  test('its result violates the same check, has at most two faults, and replays to the same digest @slow', async () => {
    const when = { at: fc.integer({ min: 0, max: s(7) }), for: fc.integer({ min: ms(1), max: s(4) }) };
    const node = fc.constantFrom('n1', 'n2', 'n3', 'n4');
    const fault = fc.oneof(
      { weight: 3, arbitrary: fc.record({ node, ...when }).map(crash) },
      fc.record({ node, ...when }).map(pause),
      fc.record({ nodes: fc.shuffledSubarray(['n1', 'n2', 'n3'], { minLength: 1 }), ...when }).map(correlated),
      fc.record({ groups: fc.constant([['n1'], ['n2', 'n3']]), ...when }).map(partition),
    );
    let failing = 0;
    await fc.assert(
      fc.property(
        fc.array(fault, { minLength: 1, maxLength: 7 }),
        fc.integer({ min: 0, max: 200 }),
        (faults, budget) => {
          const trial = trialOf(faults);
          const fails = run(pair, trial).verdicts.some(
            ({ check, status }) => check === BOTH_DOWN && status === 'violated',
          );
          const found = minimise(pair, trial, { property: BOTH_DOWN, budget });
          expect(found !== undefined).toBe(fails);
          if (found?.result === undefined) return;
          failing++;
          expect(found.runs).toBeLessThanOrEqual(budget + 5);
          expect(found.trial.faults.length).toBeLessThanOrEqual(trial.faults.length);
          if (found.ended === 'done') expect(found.trial.faults.length).toBeLessThanOrEqual(2);
          expect(found.result.verdicts.find(({ check }) => check === BOTH_DOWN)?.status).toBe('violated');
          expect(replay(pair, reproOf(found.result)).outcome).toBe('identical');
        },
      ),
      { numRuns: 60 },
    );
    expect(failing).toBeGreaterThan(5);
  });

  test('it reports when a small budget or a stop request ends it early', () => {
    const trial = trialOf([...BALLAST, ...TWO_CRASHES]);
    expect(minimise(pair, trial, { property: BOTH_DOWN, budget: 3 })?.ended).toBe('budget');
    let asked = 0;
    const found = minimise(pair, trial, { property: BOTH_DOWN, stop: () => ++asked > 10 });
    expect(found?.ended).toBe('stopped');
    expect(found?.runs).toBeLessThanOrEqual(13);
  });

  test('it does not accept a different failure', () => {
    // Without n2's crash, n1 is down alone late in the run, which violates a different check.
    const faults = [crash({ node: 'n1', at: '8.5s', for: '1s' }), crash({ node: 'n2', at: '8s', for: '2s' })];
    expect(minimise(pair, trialOf(faults), { property: BOTH_DOWN })?.trial.faults).toHaveLength(2);
  });
});

describe('a check that is violated in two ways', () => {
  const TIDY = 'all is well';
  const isDown = (view: RunView, id: string): boolean => !['up', 'paused'].includes(view.node(id).status);
  const twoWays: Scenario = {
    ...pair,
    checks: () => [
      always(TIDY, (view) => {
        if (isDown(view, 'n1') && isDown(view, 'n2')) return `n1 and n2 are down at ${view.now}`;
        return view.now < s(6) || !isDown(view, 'n3') || `n3 is gone at ${view.now}`;
      }),
    ],
  };
  const both = [crash({ node: 'n1', at: '1s', for: '3s' }), crash({ node: 'n2', at: '2s', for: '3s' })];
  const third = crash({ node: 'n3', at: '7s', for: '1s' });
  const kinds = (faults: Trial['faults'] | undefined) => faults?.map((fault) => (fault as { node: string }).node);

  test('keeps its kind of violation while it is shrunk', () => {
    const found = minimise(twoWays, trialOf([third, pause({ node: 'n4', at: '1.5s', for: '1s' }), ...both]), {
      property: TIDY,
    });
    expect(kinds(found?.trial.faults)).toEqual(['n1', 'n2']);
    expect(found?.result?.verdicts[0]?.message).toMatch(/^n1 and n2 are down/);
    expect(kinds(minimise(twoWays, trialOf([third]), { property: TIDY })?.trial.faults)).toEqual(['n3']);
  });
});

describe('a finding', () => {
  test('has no fault that its necessity table calls unnecessary, however small the budget', () => {
    const options = {
      seed: 'seed',
      profile: profileNamed('crashes'),
      params: { nodes: 3 },
      strategy: 'random' as const,
      count: 40,
      minimiseRuns: 2,
    };
    const search = explore(pair, options);
    for (let step = search.next(); ; step = search.next()) {
      if (step.done !== true) continue;
      const { findings } = step.value;
      expect(findings.length).toBeGreaterThan(0);
      for (const { necessity: rows, schedule: left, repro } of findings) {
        expect(rows.map(({ without }) => without)).not.toContain('still fails');
        expect(rows).toHaveLength(left.length);
        expect(replay(pair, repro as NonNullable<typeof repro>).outcome).toBe('identical');
      }
      return;
    }
  });
});

describe('the necessity table', () => {
  test('it gives the outcome of the run without each fault', () => {
    const faults = schedule([
      crash({ id: 'n2-down', node: 'n2', at: '7s', for: '4s' }),
      crash({ id: 'n1-down', node: 'n1', at: '8.5s', for: '1s' }),
      pause({ id: 'idle', node: 'n3', at: '1s', for: '1s' }),
    ]);
    const table = (trial: Trial) =>
      Object.fromEntries(necessity(pair, trial, { property: BOTH_DOWN }).map(({ id, without }) => [id, without]));
    expect(table(trialOf(faults))).toEqual({ idle: 'still fails', 'n2-down': 'other failure', 'n1-down': 'passes' });
    const lasting = faults.map((fault) => (fault.id === 'n2-down' ? ({ ...fault, for: s(9) } as Fault) : fault));
    expect(table(trialOf(lasting))['n1-down']).toBe('undecided');
  });
});

/** Checks that n1 is young (up for less than two seconds) at some time after the last fault has healed. */
const youth: Scenario = defineScenario({
  ...pair,
  name: 'youth',
  checks: () => [eventually('n1 is young', (view) => view.node('n1').phase === 'young', { within: '1s' })],
});

test('the necessity table does not blame a harmless fault that only delayed the start of liveness', () => {
  const idle = pause({ id: 'idle', node: 'n3', at: '5s', for: '10ms' });
  const crashed = crash({ id: 'early', node: 'n2', at: '1s', for: '100ms' });
  const rows = necessity(youth, trialOf(schedule([crashed, idle])), { property: 'n1 is young' });
  expect(rows.map(({ id, without }) => [id, without])).toEqual([
    ['early', 'still fails'],
    ['idle', 'still fails'],
  ]);
});

test('a finding drops a fault that only delayed the start of liveness', () => {
  const faults = schedule([
    crash({ id: 'early', node: 'n2', at: '1s', for: '100ms' }),
    pause({ id: 'idle', node: 'n3', at: '5s', for: '10ms' }),
  ]);
  const judgedBy = { property: 'n1 is young' };
  const small = minimise(youth, trialOf(faults), judgedBy) as Minimised;
  const { minimised, table } = removeUnnecessaryFaults(new TrialRuns(youth), small, judgedBy, () => false);
  expect(table).toEqual([]);
  expect(minimised.trial.faults).toEqual([]);
  expect(minimised.trial.owedFrom).toBeGreaterThan(s(2));
  const repro = parseRepro(JSON.parse(JSON.stringify(reproOf(minimised.result as RunResult))));
  expect(replay(youth, repro).outcome).toBe('identical');
});

/** Sends a request every 100 ms. */
const asking = defineActor<{ asked: number }, Record<never, never>>({
  role: 'client',
  init: () => ({ asked: 0 }),
  start: (_state, ctx) => ctx.setTimer('ask', ms(100)),
  timers: {
    ask(state, ctx) {
      state.asked++;
      ctx.completed(ctx.invoked({ f: 'ask', key: 'k', input: state.asked }), 'ok', 'yes');
      ctx.setTimer('ask', ms(100));
    },
  },
});

/**
 * Violated if n1 goes down after any request. It can be shown to hold only after the client `judge` has sent a request.
 */
const judged: Scenario = defineScenario({
  name: 'judged',
  question: 'Does n1 go down after a question?',
  duration: s(4),
  recovery: false,
  build({ world }) {
    for (const name of ['n1', 'c1', 'judge']) world.node(name, { actor: asking });
    return {};
  },
  checks: () => [
    {
      name: 'n1 stays',
      kind: 'history',
      promise: 'n1 stays',
      begin: (view) => ({
        finish() {
          const asked = (client: string) => view.operations.some((operation) => operation.client === client);
          const isBroken = asked('c1') && view.node('n1').status !== 'up';
          const status = isBroken ? 'violated' : asked('judge') ? 'held' : 'undecided';
          return { check: 'n1 stays', kind: 'history', status, message: 'n1 stays' };
        },
      }),
    },
  ],
  expect: holds(),
});

describe('operations that a failure does not need', () => {
  const faults = [crash({ node: 'n1', at: '3s' })];
  const found = minimise(judged, trialOf(faults, {}), { property: 'n1 stays' });

  test('are removed, including those before the last fault', () => {
    expect(found?.result?.operations.map(({ client }) => client)).toEqual(['c1']);
  });

  test('are restored to determine the outcome without a fault', () => {
    const trial = found?.trial as Trial;
    expect(trial.limited?.only).toHaveProperty('judge', []);
    expect(necessity(judged, trial, { property: 'n1 stays' })).toMatchObject([{ without: 'passes' }]);
  });
});

/** Holds if the only message arrives early, which is random until it has been sent. */
function racing(): Scenario {
  const late = { late: false };
  const receiver = defineActor<typeof late, { news(p: object): void }>({
    role: 'receiver',
    init: () => ({ late: false }),
    start: (_state, ctx) => ctx.setTimer('deadline', s(5) + ms(50)),
    on: {
      news(_state, _payload, ctx) {
        ctx.cancelTimer('deadline');
      },
    },
    timers: {
      deadline(state) {
        state.late = true;
      },
    },
  });
  const sender = (to: NodeRef<{ news(p: object): void }>) =>
    defineActor<object, object>({
      role: 'sender',
      init: () => ({}),
      start: (_state, ctx) => ctx.setTimer('send', s(5)),
      timers: { send: (_state, ctx) => ctx.send(to, 'news', {}) },
    });
  return defineScenario({
    name: 'racing',
    question: 'Does the news come in time?',
    duration: s(10),
    build({ world }) {
      world.links({ latency: uniform(0, ms(100)) });
      const to = world.ref<{ news(p: object): void }>('receiver');
      world.node(to, { actor: receiver });
      world.node('sender', { actor: sender(to) });
      return { to };
    },
    checks: ({ to }) => [
      {
        name: 'in time',
        kind: 'always',
        promise: 'in time',
        begin: (view) => ({
          finish: () => ({
            check: 'in time',
            kind: 'always',
            status: view.state<typeof late>(to)?.late === true ? 'violated' : 'held',
            message: '',
          }),
        }),
      },
    ],
    expect: violates('in time'),
  });
}

describe('inevitability', () => {
  test('is one half before the message is sent and certain afterwards, which is the point of no return', () => {
    const scenario = racing();
    const seed = Array.from({ length: 20 }, (_, i) => `s${i}`).find(
      (name) => run(scenario, { seed: name }).status === 'violated',
    ) as string;
    const trial: Trial = { seed, params: {}, faults: [] };
    const found = inevitability(scenario, trial, {
      property: 'in time',
      instants: evenlySpacedInstants(s(8), 9),
      samples: 40,
    });
    expect(found).toMatchObject({ complete: true, runs: 360, pointOfNoReturn: s(6) });
    for (const { at, low, high, estimate } of found.points) {
      if (at > s(5)) expect(estimate).toBe(1);
      else expect(low < 0.5 && 0.5 < high).toBe(true);
    }
  });
});

describe('errors and non-determinism', () => {
  /** A design that can throw when it restarts, and whose timer can depend on state outside the run. */
  const broken = (beat: () => number, restarts: boolean): Scenario =>
    defineScenario({
      name: 'broken',
      question: 'Does it run?',
      duration: s(2),
      build({ world }) {
        const actor = defineActor<object, object>({
          role: 'server',
          init: () => ({}),
          recover() {
            if (restarts) throw new TypeError('it cannot come back');
            return {};
          },
          start: (_state, ctx) => ctx.setTimer('beat', beat()),
          timers: { beat: () => undefined },
        });
        world.node('a', { actor });
        return {};
      },
      checks: () => [],
      expect: holds(),
    });

  test('a run that ends with an error is a failure, and is shrunk', () => {
    const scenario = broken(() => 1_000, true);
    const faults = [pause({ node: 'a', at: '0.1s', for: '0.1s' }), crash({ node: 'a', at: '0.5s', for: '0.5s' })];
    const found = minimise(scenario, trialOf(faults, {}), { property: ENDS_WITHOUT_ERROR });
    expect(found?.trial.faults.map(({ kind }) => kind)).toEqual(['crash']);
    expect(found?.result).toBeUndefined();
  });

  test('errors of different kinds are different failures, ignoring the numbers in them', () => {
    let says = 'key 17 is gone at 1.5';
    const failing = broken(() => {
      throw new RangeError(says);
    }, false);
    const trial = trialOf([], {});
    const property = `${ENDS_WITHOUT_ERROR}: RangeError: key # is gone at #`;
    expect(minimise(failing, trial, { property })?.error).toContain('threw RangeError: key 17 is gone at 1.5');
    says = 'key 4 is gone at 20';
    expect(minimise(failing, trial, { property })).toBeDefined();
    says = 'the table is gone';
    expect(minimise(failing, trial, { property })).toBeUndefined();
  });

  test('module state that leaks between runs is found at the first differing event', () => {
    let runs = 0;
    const leaking = broken(() => 1_000 + 10 * runs++, false);
    expect(checkDeterminism(leaking, trialOf([], {}))).toEqual({
      kind: 'event',
      row: 3,
      first: { at: 1_000, text: expect.stringContaining('timer') },
      second: { at: 1_010, text: expect.stringContaining('timer') },
    });
    expect(
      checkDeterminism(
        broken(() => 1_000, false),
        trialOf([], {}),
      ),
    ).toBeUndefined();
    expect(checkDeterminism(pair, trialOf(TWO_CRASHES))).toBeUndefined();
  });

  test('a failure that does not reproduce is never reported', () => {
    let runs = 0;
    const once = broken(() => {
      if (runs++ === 0) throw new Error('the first time only');
      return 1_000;
    }, false);
    // The nemesis builds the world without running it, so it does not use up the first run.
    expect(minimise(once, trialOf([], {}), { property: ENDS_WITHOUT_ERROR })).toBeUndefined();
    expect(runs).toBeGreaterThan(1);
  });
});
