import { describe, expect, test } from '@jest/globals';
import { explainFailure } from '../../bench/steps/runs.ts';
import { simulate } from '../programs/simulate.ts';
import {
  always,
  inOwnTurn,
  exploreOrders,
  exhaustive,
  defineActor,
  defineScenario,
  finalState,
  holds,
  pause,
  run,
  stall,
} from '../../sim/index.ts';
import { scenarioOf, sleep } from '../async/play.ts';

const SEEDS = Array.from({ length: 20 }, (_, i) => String(i));
const PAUSE = pause({ id: 'gc', node: 'a', at: '50ms', for: '1s' });
const ARRIVAL = 'm1 t1 m2 t2';
const TIMERS_FIRST = 't1 t2 m1 m2';

let lastState;

/** Messages reach `a` after about 100 and 300 ms, and its timers expire after 200 and 400 ms. */
const definition = {
  name: 'order',
  question: 'In which order does a node resume?',
  duration: '2s',
  recovery: false,
  expect: holds(),
  build({ world }) {
    const note = (name) => (state) => void state.seen.push(name);
    const a = world.node('a', {
      actor: defineActor({
        role: 'receiver',
        init: () => ({ seen: [], sample: 0 }),
        start(_state, ctx) {
          ctx.setTimer('greet', '10ms');
          ctx.setTimer('t1', '200ms');
          ctx.setTimer('t2', '400ms');
          ctx.setTimer('sample', '1500ms');
        },
        on: { m1: note('m1'), m2: note('m2') },
        timers: {
          greet: (_state, ctx) => ctx.send(b, 'hello', {}),
          t1: note('t1'),
          t2: note('t2'),
          sample: (state, ctx) => void (state.sample = ctx.random.next()),
        },
      }),
    });
    const b = world.node('b', {
      actor: defineActor({
        role: 'sender',
        init: () => ({}),
        start(_state, ctx) {
          ctx.setTimer('m1', '100ms');
          ctx.setTimer('m2', '300ms');
        },
        on: { hello() {} },
        timers: { m1: (_state, ctx) => ctx.send(a, 'm1', {}), m2: (_state, ctx) => ctx.send(a, 'm2', {}) },
      }),
    });
    return {};
  },
  checks: () => [finalState('the state is kept', (view) => Boolean((lastState = view.state('a'))))],
};
const scenario = defineScenario(definition);

const statesOf = (options) =>
  SEEDS.map((seed) => {
    run(scenario, { seed, ...options });
    return lastState;
  });
const ordersOf = (options) => statesOf(options).map(({ seen }) => seen.join(' '));

describe('an actor', () => {
  test.each([PAUSE, stall({ node: 'a', at: '5ms', for: '1s' })])('resumes from a $kind in either order', (fault) => {
    expect(new Set(ordersOf({ faults: [fault] }))).toEqual(new Set([ARRIVAL, TIMERS_FIRST]));
  });

  test('resumes in both orders in an exhaustive search of one seed', () => {
    const orders = new Set();
    const collect = finalState('the order is kept', (view) => Boolean(orders.add(view.state('a').seen.join(' '))));
    const paused = defineScenario({ ...definition, faults: () => [PAUSE], checks: () => [collect] });
    const summary = exploreOrders(paused, exhaustive(), { seed: '1' });
    expect([...orders]).toEqual(expect.arrayContaining([ARRIVAL, TIMERS_FIRST]));
    expect(JSON.stringify(summary.fixedBySeed ?? [])).not.toContain('resume');
  });

  test('keeps its order if the pause moves, or another fault is removed', () => {
    const earlier = pause({ node: 'a', at: '1ms', for: '2ms' });
    const moved = pause({ id: 'gc', node: 'a', at: '80ms', for: '500ms' });
    expect(ordersOf({ faults: [moved] })).toEqual(ordersOf({ faults: [earlier, PAUSE] }));
  });

  test('gets the same random values in both orders', () => {
    const samplesOf = (options) => statesOf(options).map(({ sample }) => sample);
    expect(samplesOf({ faults: [PAUSE] })).toEqual(samplesOf({}));
  });
});

describe.each([
  ['its timeout', (node) => node.call('b', 'work', {}, '500ms').catch(() => 'late')],
  ['a timer', (node) => Promise.race([node.call('b', 'work', {}, '10s'), sleep(500).then(() => 'late')])],
])('a call of an async node that races with %s', (_, ask) => {
  async function main(node) {
    if (node.id === 'b') return node.listen(() => sleep(100).then(() => 'done'));
    const state = { outcome: 'none' };
    node.show(() => state);
    state.outcome = await ask(node);
  }
  const checks = () => [always('in time', (view) => view.state('a')?.outcome !== 'late')];
  const racing = scenarioOf(main, { ids: ['a', 'b'], checks });
  const failuresOf = () =>
    inOwnTurn(() =>
      SEEDS.map((seed) => run(racing, { seed, faults: [PAUSE] })).filter(({ status }) => status === 'violated'),
    );

  test('loses for some seeds although its response has arrived, and the steps say why', async () => {
    const failures = await failuresOf();
    expect(failures.length).toBeGreaterThan(0);
    expect(failures.length).toBeLessThan(SEEDS.length);
    const { steps } = await inOwnTurn(() => explainFailure(racing, { result: failures[0] }));
    expect(steps.filter(({ text }) => text.includes('arrived during its pause'))).toHaveLength(1);
  });
});

test('a program resumes in both orders', async () => {
  const programs = { a: { main: 'client.cjs' }, b: { main: 'server.cjs' } };
  const faults = [pause({ id: 'gc', node: 'a', at: '1050ms', for: '1s' })];
  const orders = new Set();
  for (const seed of SEEDS.slice(0, 8)) {
    const { lines } = await simulate('test/world/resume-order', programs, { seed, faults });
    orders.add(lines('a').join(' '));
  }
  expect(orders).toEqual(new Set(['response timer', 'timer response']));
}, 60_000);
