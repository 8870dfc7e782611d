import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { ms, s } from '../../sim/base/time.ts';
import { finished } from '../../sim/kernel/engine.ts';
import { limitsFrom } from '../../sim/kernel/limits.ts';
import { RandomStream } from '../../sim/random/stream.ts';
import { directedDraws } from '../../sim/world/directed/directed-draws.ts';
import { DirectedRun } from '../../sim/world/directed/directed-run.ts';
import { orderRules } from '../../sim/world/directed/director.ts';
import { World } from '../../sim/world/world.ts';
import { newWorld, runner } from '../support/bare-world.ts';

const last = (alternatives) => alternatives.length - 1;

function direct(world, { rules = {}, choose = last, limits = {} } = {}) {
  const run = new DirectedRun(world, { rules: orderRules(rules), choose });
  run.begin();
  world.start();
  return finished(run.slicesUntil(s(1), limitsFrom(limits), () => world.dispatch()));
}

/** Adds a node that sets a timer for each delay in ms, and lists the delays of those that fire. */
function addTimers(world, id, delays, onFire = () => {}) {
  const actor = {
    role: 'timers',
    init: () => [],
    start: (_, ctx) => delays.forEach((delay, i) => ctx.setTimer(`fire:${i}`, ms(delay), delay)),
    timers: {
      fire(fired, ctx, delay) {
        fired.push(delay);
        onFire(ctx);
      },
    },
  };
  world.node(id, { actor });
  return world.named(id);
}

/** Makes one decision, which moves the clock to 5 ms. Earlier events are then overdue. */
function skipAhead(world) {
  addTimers(world, 'late', [5]);
  const choose = (alternatives) => alternatives.findIndex(({ event }) => event === 'late@1');
  direct(world, { rules: { timers: 'node', choices: 1 }, choose });
}

test('the timers of a node keep their order after the last decision', async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: 1, max: 7 }), { maxLength: 5 }), (delays) => {
      const world = newWorld();
      const node = addTimers(world, 'a', delays);
      skipAhead(world);
      expect(node.state).toEqual(delays.toSorted());
    }),
    { numRuns: 30, examples: [[[2, 1]], [[1, 5]]] },
  );
});

test('overdue timers and sleeps can still be cancelled', () => {
  const world = newWorld();
  const node = addTimers(world, 'a', [1, 2], (ctx) => ctx.cancelTimer('fire:1'));
  const pending = [];
  const actor = runner(function* (ctx) {
    yield* ctx.race([ctx.sleep(ms(3)), ctx.sleep(ms(4))]);
    world.later(node, () => world.queue.forEachPending((handle) => pending.push(handle)));
  });
  world.node('b', { actor });
  skipAhead(world);
  expect(node.state).toEqual([1]);
  expect(pending).toEqual([]);
});

test.each([
  ['maxTime', s(1), 'max-time', 100],
  ['maxEvents', 4, 'max-events', 100],
  ['maxEvents', 4, 'max-events', 1],
  ['maxEventsAtOneInstant', 2, 'livelock', 100],
])('%s may be exactly %i, and less gives %s (%i decisions)', (limit, needed, rule, choices) => {
  const within = (value) => {
    const world = newWorld();
    for (const id of ['a', 'b']) addTimers(world, id, [1, 2]);
    return direct(world, { rules: { choices }, limits: { [limit]: value } });
  };
  expect(within(needed)).toEqual({ events: 4, reached: s(1), mostAtOneInstant: 2 });
  expect(() => within(needed - 1)).toThrow(expect.objectContaining({ rule }));
});

test.each([-1, 0.5, 2])('a director must not choose alternative %d of two', (index) => {
  const world = newWorld();
  for (const id of ['a', 'b']) addTimers(world, id, [1]);
  expect(() => direct(world, { choose: () => index })).toThrow(expect.objectContaining({ rule: 'order' }));
});

test('closing the queue ends a directed run at the current time', () => {
  const world = newWorld();
  addTimers(world, 'a', [1, 2], () => (world.queue.isClosed = true));
  expect(direct(world)).toMatchObject({ events: 1, reached: ms(1) });
});

test.each([
  ['datagram', { drops: 2 }, { delivered: 1, dropped: 2, duplicated: 0 }],
  ['datagram', { duplicates: 2 }, { delivered: 5, dropped: 0, duplicated: 2 }],
  ['stream', { drops: 2, duplicates: 2 }, { delivered: 3, dropped: 0, duplicated: 0 }],
])('three messages on a %s link with %j give %j', (transport, rules, counts) => {
  const world = newWorld();
  world.links({ transport });
  const to = world.node('to', { actor: { role: 'sink', init: () => ({}), on: { put() {} } } });
  const start = (_, ctx) => [1, 2, 3].forEach((n) => ctx.send(to, 'put', n));
  world.node('from', { actor: { role: 'source', init: () => ({}), start } });
  direct(world, { rules });
  const { delivered, dropped, duplicated } = world.network;
  expect({ delivered, dropped, duplicated }).toEqual(counts);
});

function watched(name, decide) {
  const fixed = [];
  const stream = new RandomStream('seed', name);
  directedDraws('seed', (one) => fixed.push(one), decide)(stream, 'seed', name);
  return { stream, fixed };
}

test.each([
  ['node/a', false],
  ['disk/a/crash', false],
  ['thread-pool/a/stall', true],
  ['thread-pool/a/immediate', true],
])('a draw of %s is a decision, with isOrder: %s', (name, isOrder) => {
  const draws = [];
  const { stream, fixed } = watched(name, (draw) => draws.push(draw) && draw.size - 1);
  expect([stream.between(3, 7), stream.chance(0.001), stream.chance(0)]).toEqual([7, true, false]);
  expect(draws).toMatchObject([5, 2].map((size) => ({ size, isOrder })));
  expect(fixed).toEqual([]);
});

test.each([
  ['node/a', undefined],
  ['disk/a', () => 0],
])('a draw of %s that is no decision keeps its value, and is reported', (name, decide) => {
  const { stream, fixed } = watched(name, decide);
  expect(stream.int(1_000)).toBe(new RandomStream('seed', name).int(1_000));
  expect(fixed).toEqual([name]);
});

test('a second stream with the same name makes no decisions', () => {
  const fixed = [];
  const report = (name) => fixed.push(name);
  const watch = directedDraws('seed', report, () => 0);
  const streams = [1, 2, 3].map(() => new RandomStream('seed', 'node/a'));
  for (const stream of streams.slice(0, 2)) watch(stream, 'seed', 'node/a');
  const [first, second, unwatched] = streams.map((stream) => stream.int(1_000));
  expect([first, second, fixed]).toEqual([0, unwatched, ['node/a']]);
});

test('a message that the director drops counts as lost in the interval of its arrival', () => {
  const world = new World({ seed: 'test', traffic: { every: ms(10) } });
  const to = world.node('to', { actor: { role: 'sink', init: () => ({}), on: { put() {} } } });
  addTimers(world, 'from', [1], (ctx) => ctx.send(to, 'put', 1));
  direct(world, { rules: { drops: 1, latency: { atLeast: ms(25) } } });
  expect(world.traffic.toJSON().links).toEqual([{ from: 'from', to: 'to', messages: [1], lost: [0, 0, 1] }]);
});

test.each([0, 1])('an engine event is named after the node that caused it, if alternative %i comes first', (first) => {
  const world = newWorld();
  const ran = [];
  const chosen = [];
  const schedule = (id) => world.at(ms(5), { fire: () => ran.push([id, chosen.at(-1)]) });
  schedule('none');
  for (const id of ['a', 'b']) addTimers(world, id, [1], () => schedule(id));
  addTimers(world, 'last', [6]);
  const choose = (alternatives) => {
    const index = chosen.length === 0 ? first : 0;
    chosen.push(alternatives[index].event);
    return index;
  };
  direct(world, { rules: { timers: 'node' }, choose });
  expect(Object.fromEntries(ran)).toMatchObject({ a: 'world(a)@1', b: 'world(b)@1' });
});
