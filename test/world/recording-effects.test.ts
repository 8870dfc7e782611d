/** Recording a run changes nothing that its actors see. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { Trace } from '../../sim/trace/trace.ts';
import { run } from '../../sim/index.ts';
import { defineModel } from '../../sim/world/actors/actor.ts';
import { Snapshots } from '../../sim/base/values/snapshots.ts';
import { WriteTracker } from '../../sim/world/recording/write-tracker.ts';
import { drive, newWorld } from '../support/bare-world.ts';
import { ticking } from './ticking.ts';

const RECORDINGS = [undefined, {}, { isLight: true }, { to: 1 }, { isLight: true, to: 1 }];

/** A model sends a payload, and then changes its state. Returns the states of the receiver and the sender. */
function sent(options, payloadOf, defineReceiver = (actor) => actor) {
  const world = newWorld('test', options && new Trace(options));
  const on = { take: (state, payload) => void state.push(payload) };
  const to = world.node('to', { actor: defineReceiver({ role: 'to', init: () => [], on }) });
  const start = (state, ctx) => {
    state.list.push(2);
    ctx.send(to, 'take', payloadOf(state));
    state.list.push(3);
    state.cell.n++;
  };
  world.node('from', { actor: defineModel({ role: 'from', init: () => ({ list: [1], cell: { n: 0 } }), start }) });
  drive(world, 5_000);
  return world.nodes.map(({ state }) => state);
}

test.each(RECORDINGS)('a custom actor receives a model’s state as it was at the send (recording: %j)', (options) => {
  expect(sent(options, (state) => ({ ...state }))).toEqual([
    [{ list: [1, 2], cell: { n: 0 } }],
    { list: [1, 2, 3], cell: { n: 1 } },
  ]);
});

test.each([
  ['an array', (item) => [item]],
  ['a Set', (item) => new Set([item])],
  ['a Map', (item) => new Map([['key', item]])],
])('a model may send %s to a model, unless it holds a part of the state', (_, wrap) => {
  expect(sent({}, () => wrap({ n: 0 }), defineModel)[0]).toEqual([wrap({ n: 0 })]);
  expect(() => sent({}, (state) => wrap(state.cell), defineModel)).toThrow('copyOf');
});

test('a model may send bytes, but no cycle', () => {
  expect(sent({}, () => ({ bytes: Uint8Array.of(1) }), defineModel)[0]).toEqual([{ bytes: Uint8Array.of(1) }]);
  const cycle = {};
  cycle.next = cycle;
  expect(() => sent({}, () => cycle, defineModel)).toThrow(/cycle/);
});

test.each([null, 7])('the steps of a model with the state %j run in a recording', (state) => {
  const seen = [];
  const world = newWorld('test', new Trace());
  world.node('n', { actor: defineModel({ role: 'n', init: () => state, start: (given) => void seen.push(given) }) });
  world.start();
  expect(seen).toEqual([state]);
});

test('a toJSON that samples, prints or throws does not affect its node, and getters are not called', () => {
  const observe = (record) => {
    const seen = [];
    const noisy = {
      toJSON() {
        console.log(Math.random());
        throw new Error('not serialisable');
      },
    };
    const lazy = Object.defineProperty({}, 'value', { enumerable: true, get: () => seen.push('getter') });
    const tick = (state) => {
      Object.assign(state, { noisy, lazy });
      seen.push(Math.random());
      if (state.ticks < 89) return;
      delete state.noisy;
      delete state.lazy;
    };
    const { digest, output } = run(ticking(tick), { record });
    return { seen, digest, output };
  };
  expect(observe(true)).toEqual(observe(false));
});

test('a snapshot equals its value whatever the previous one was, and is reused if nothing has changed', async () => {
  const world = newWorld();
  const { value } = fc.letrec((tie) => {
    const items = fc.array(tie('value'), { maxLength: 3 });
    const entries = fc.array(fc.tuple(fc.constantFrom('a', 'b'), tie('value')), { maxLength: 3 });
    const kinds = [
      entries.map(Object.fromEntries),
      entries.map((all) => new Map(all)),
      items.map((all) => new Set(all)),
    ];
    return { value: fc.oneof({ maxDepth: 2 }, fc.nat(1), items, ...kinds) };
  });
  await fc.assert(
    fc.property(fc.array(value, { minLength: 8 }), (values) => {
      const snapshots = new Snapshots({ guards: world.guards, isOmitted: () => false });
      const taken = [];
      for (const one of values) taken.push(snapshots.take(one, taken.at(-1)));
      expect(taken).toEqual(values);
      expect(snapshots.take(values.at(-1), taken.at(-1))).toBe(taken.at(-1));
    }),
    { numRuns: 40 },
  );
});

const PEER = Object.freeze({ id: 'peer', index: 0 });
const MOVES = [
  (state) => state.list.push(state.cell),
  (state) => (state.cell = state.list[0] ?? { n: 0 }),
  (state) => state.cell.n++,
  (state) => state.list.reverse().pop(),
  (state) => state.list.forEach((row) => row.n++),
  (state) => (state.map = new Map(state.list.entries())),
  (state) => state.map.set('cell', state.cell).size,
  (state) => state.map.forEach((row, key, map) => (row.n += map.size + String(key).length)),
  (state) => (state.wrapped = { rows: [{ cell: state.cell }] }),
  (state) => (state.date = new Date(state.date.getTime() + 1)),
  (state) => (state.isPeer = state.peer === PEER),
];

test('lightly recorded steps that move objects have the effect of plain steps, and leave no proxy', async () => {
  const initial = () => ({ cell: { n: 0 }, list: [{ n: 1 }, { n: 2 }], map: new Map(), date: new Date(0), peer: PEER });
  await fc.assert(
    fc.property(fc.array(fc.array(fc.constantFrom(...MOVES))), (steps) => {
      const tracker = new WriteTracker();
      const tracked = initial();
      const plain = initial();
      for (const moves of steps) {
        const view = tracker.view(tracked, undefined, undefined);
        for (const state of [plain, view]) for (const move of moves) move(state);
        tracker.finish();
        expect(structuredClone(tracked)).toEqual(structuredClone(plain));
      }
    }),
    { numRuns: 30 },
  );
});
