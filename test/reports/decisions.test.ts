/** The steps show the wrong decision: the replies behind it, the point of no return, and the handler's line. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { HELD_OUT_BUGS } from '../../bench/deep-bugs/index.ts';
import { necessityTitle } from '../../explain/facts/fault-role.ts';
import { explain } from '../../explain/index.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import {
  always,
  crash,
  defineActor,
  defineScenario,
  holds,
  isolate,
  necessity,
  pause,
  run,
  schedule,
} from '../../sim/index.ts';
import { attempt } from '../support/attempt-command.ts';
import { makeFolder } from '../support/folders.ts';

const scenarioOf = (spec) =>
  defineScenario({ name: 'sample', question: 'Why?', duration: '1s', expect: holds(), ...spec });
const stepsOf = (scenario, options = {}) => explain(run(scenario, options), scenario).result.steps;
const linesOf = (steps) => steps.flatMap(({ text, changes = [] }) => [text, ...changes]);
const lineWith = (code) =>
  readFileSync(new URL(import.meta.url), 'utf8')
    .split('\n')
    .findIndex((line) => line.includes(code)) + 1;

/** One node with a timer every 10 ms, whose check fails once `broken` is set. */
const ticking = (init, tick) =>
  scenarioOf({
    build: ({ world }) => ({
      node: world.node('a', {
        actor: defineActor({
          role: 'node',
          init: () => ({ broken: false, ...init() }),
          start: (_state, ctx) => ctx.setTimer('tick', '10ms'),
          timers: {
            tick(state, ctx) {
              if (tick(state, ctx) !== false) ctx.setTimer('tick', '10ms');
            },
            idle() {},
          },
        }),
      }),
    }),
    checks: ({ node }) => [always('intact', (view) => !view.state(node).broken)],
  });

describe('the point of no return', () => {
  /** The die is cast at one tick, and takes effect at the 80th. */
  const gamble = (tick, sides, extra) =>
    ticking(
      () => ({ ticks: 0, isArmed: false }),
      (state, ctx) => {
        if (++state.ticks === tick) state.isArmed = ctx.random.int(sides) === 0;
        if (state.ticks === 80) state.broken = state.isArmed;
        if (state.ticks === tick - 1) extra?.(ctx);
      },
    );
  function decisiveTimes(scenario) {
    const seed = Array.from({ length: 500 }, (_, i) => `s${i}`).find(
      (one) => run(scenario, { seed: one }).status === 'violated',
    );
    return stepsOf(scenario, { seed }).flatMap(({ isDecisive, at }) => (isDecisive ? at : []));
  }

  test.each([3, 37, 79])('is the draw at tick %i', (tick) => {
    expect(decisiveTimes(gamble(tick, 20))).toEqual([tick * 10_000]);
  });

  test('is absent if another event shares its instant', () => {
    const withTimerAfter = (delay) => gamble(37, 20, (ctx) => ctx.setTimer('idle', delay));
    expect(decisiveTimes(withTimerAfter('10ms'))).toEqual([]);
    expect(decisiveTimes(withTimerAfter('15ms'))).toEqual([370_000]);
  });

  test('is absent before a fault that the failure needs', () => {
    const afterPause = (at) => ({
      ...ticking(
        () => ({ ticks: 0, isArmed: false }),
        (state, ctx) => {
          if (++state.ticks === 37) state.isArmed = ctx.random.int(20) === 0;
          if (state.ticks === 80) state.broken = state.isArmed && ctx.clock.monotonic > 850_000;
        },
      ),
      faults: () => [pause({ node: 'a', at, for: '100ms' })],
    });
    expect(decisiveTimes(afterPause('505ms'))).toEqual([]);
    expect(decisiveTimes(afterPause('105ms'))).toEqual([465_000]);
  });

  test('is absent if the failure is certain, or avoidable until it happens', () => {
    expect(decisiveTimes(gamble(37, 1))).toEqual([]);
    expect(decisiveTimes(gamble(80, 20))).toEqual([]);
  });
});

describe('a reader that prefers the copy which was touched last', () => {
  const copy = (text) =>
    defineActor({
      role: 'copy',
      init: () => ({ text, touches: 0, pings: 0 }),
      on: {
        touch(state, { by }) {
          state.touches += by;
        },
        ping(state) {
          state.pings++;
        },
        fetch: (state) => ({ text: state.text, weight: state.touches }),
      },
    });
  function* read(ctx, copies, act) {
    ctx.update((state) => act?.(state));
    for (let round = 0; round < 30; round++) {
      yield* ctx.sleep('10ms');
      for (const to of copies) ctx.send(to, 'ping', {});
      if (round % 10 === 0) ctx.send(copies[round === 10 ? 1 : 0], 'touch', { by: round === 10 ? 70 : 4 });
    }
    const replies = yield* ctx.quorum(
      2,
      copies.map((to) => ctx.call(to, 'fetch', {}, { timeout: '50ms' })),
    );
    const [{ text }] = replies.toSorted((a, b) => b.weight - a.weight);
    ctx.update((state) => Object.assign(state, { shown: text, floor: state.known, isDone: true }));
  }
  const stepsAfter = (act = undefined) =>
    stepsOf(
      scenarioOf({
        build({ world }) {
          const copies = ['rev-2', 'rev-1', 'rev-2'].map((text, i) => world.node(`c${i + 1}`, { actor: copy(text) }));
          const actor = defineActor({
            role: 'reader',
            init: () => ({ shown: '' }),
            start: (_state, ctx) => ctx.spawn(read(ctx, copies, act)),
          });
          return { reader: world.node('reader', { actor }) };
        },
        faults: () => [isolate({ node: 'c3', at: '5ms', for: '900ms' })],
        checks: ({ reader }) => [
          always(
            'fresh',
            (view) => !view.state(reader).isDone || view.state(reader).shown !== 'rev-1' || 'it shows rev-1',
          ),
        ],
      }),
    );

  const steps = stepsAfter();

  test('has no winner if its changes can come from its own state', () => {
    const lines = linesOf(stepsAfter((state) => Object.assign(state, { shown: 'rev-1', known: 'rev-2' })));
    expect(lines).toEqual(expect.arrayContaining(['floor = rev-2', 'from c1: {text: rev-2, weight: 8}']));
  });

  test('has both replies in one step, and only the winner is marked', () => {
    const { changes } = steps.findLast(({ kind }) => kind === 'event');
    expect(changes).toEqual(
      expect.arrayContaining(['from c1: {text: rev-2, weight: 8}', 'from c2: {text: rev-1, weight: 70} (chosen)']),
    );
  });

  test('has the write that made the winner win, with its line', () => {
    expect(steps.find(({ changes }) => changes?.includes('touches: 0 → 70'))).toMatchObject({
      node: 'c2',
      source: `decisions.test.ts:${lineWith('touches += by')}`,
    });
  });

  test('has at most one step for the losses of its fault', () => {
    expect(steps.filter(({ kind, node }) => kind === 'event' && node === 'c3').length).toBeLessThanOrEqual(1);
  });
});

test('an actor that compares items by identity keeps its steps, and its short list is shown whole', () => {
  const scenario = ticking(
    () => ({ items: [{ n: 1 }, { n: 2 }] }),
    (state) => {
      state.broken = state.items.at(-1) === state.items.shift();
      return !state.broken;
    },
  );
  expect(linesOf(stepsOf(scenario))).toEqual(expect.arrayContaining(['broken: false → true', 'items: [{n: 2}] → []']));
});

test.each([
  [1, 'passes', 'Faults: either one is enough for this failure, and the run passes without both'],
  [0, 'still fails', 'Faults: 0 of 2 are needed for this failure'],
])('two faults of which none is needed alone are also removed together: %i', (value, withoutAll, title) => {
  const actor = defineActor({ role: 'store', init: () => ({ value }), recover: () => ({ value: 0 }) });
  const scenario = scenarioOf({
    build: ({ world }) => ({ node: world.node('a', { actor }) }),
    checks: ({ node }) => [always('kept', (view) => view.state(node)?.value !== 0)],
  });
  const faults = schedule(['100ms', '500ms'].map((at) => crash({ node: 'a', at, for: '10ms' })));
  const rows = necessity(scenario, { seed: 's', params: {}, faults }, { property: 'kept' });
  expect(rows).toMatchObject([{ withoutAll }, { withoutAll }]);
  expect(
    necessityTitle(
      rows.map(({ without }) => without),
      withoutAll,
    ),
  ).toBe(title);
});

test.each([
  ['stale-failback', /east-db reads k11.* 3\.41 s behind/, /routing|guard\./],
  ['paxos-lost-promise', /n2 restarts/, /F2/],
  ['oversold', /`look` reply/, /crash|restarts/],
  ['pub-sub-ephemeral', /audit1 has no position/, /\d{10}/],
  ['scale-up-lag', /readyAt: never → 15s/, /\d{7}/],
])('the steps of %s have %s and no %s @slow', (name, wanted, unwanted) => {
  const text = linesOf(stepsOf(bundledScenarios.find((one) => one.name === name))).join('\n');
  expect(text).toMatch(wanted);
  expect(text).not.toMatch(unwanted);
});

test.each([
  ['a field that was copied from a message', 'isr-expansion', /b1 receives `fetch`.* from b3\nisr: /],
  ['a message that a stuck node ignores', 'pre-vote-deadlock', /n2 receives `preVote`.*term: 1/],
  ['the quorum of an earlier response', 'serial-read', /n2 has the `prepare` reply.*value: null/],
])('the steps lead to %s', (_what, name, wanted) => {
  expect(linesOf(stepsOf(HELD_OUT_BUGS.find((one) => one.name === name))).join('\n')).toMatch(wanted);
});

const PROTOCOLS = 'test/fixtures/protocols';

describe('the reference model of Zab @slow', () => {
  test('shows the epoch that is saved alone, and the reply that wins with it', async () => {
    const { out } = await attempt(['run', `${PROTOCOLS}/zab.ts`, '--faults', `${PROTOCOLS}/zab-faults.json`, '--json']);
    const { steps } = JSON.parse(out.join('\n')).runs[0].result;
    expect(steps.find(({ node, changes }) => node === 's2' && changes?.includes('current: 1 → 5')).source).toBe(
      'zab.ts:91 → 31',
    );
    expect(linesOf(steps)).toContainEqual(expect.stringMatching(/^from s2: \{current: 5.*\(chosen\)$/));
  });
});

describe('the reference model with one ballot @slow', () => {
  test('shows both replies, and the promise that raised the rank of the winner', async () => {
    const folder = makeFolder('ballot');
    const faults = join(folder, 'faults.json');
    writeFileSync(faults, JSON.stringify([{ id: 'F14', kind: 'isolate', node: 'r1', at: '133.645ms', for: '1s' }]));
    const flags = ['--seed', '2/storm18/+375ms', '--faults', faults, '--out', folder, '--json'];
    const { out } = await attempt(['run', `${PROTOCOLS}/ballot.ts`, ...flags]);
    rmSync(folder, { recursive: true });
    const text = linesOf(JSON.parse(out.join('\n')).runs[0].result.steps).join('\n');
    expect(text).toMatch(
      /ballot: \d+ → (\d+)\n[^]*\nfrom r1: \{value: cmd-21, rank: \1\} \(chosen\)\nfrom r\d: \{value: cmd-33/,
    );
  });
});
