import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { ms, s } from '../../sim/base/time.ts';
import { constant } from '../../sim/random/distribution.ts';
import { pause, resume } from '../../sim/world/nodes/lifecycle.ts';
import { World } from '../../sim/world/world.ts';
import { drive, runner } from '../support/bare-world.ts';

const TICK = ms(50);
const SENT = [0, 1, 2, 3, 4, 5];

/** Sends one message per tick over a stream. All times are whole ticks, so that arrivals coincide with faults. */
function received(latency, faults, options = {}, senders = ['from']) {
  const world = new World({ seed: 'test', ...options });
  world.links({ latency: constant(latency * TICK), transport: 'stream' });
  const put = (all, n, ctx) => void (all[ctx.sender.id] ??= []).push(n);
  const to = world.node('to', { actor: { role: 'sink', init: () => ({}), on: { put } } });
  const actor = runner(function* (ctx) {
    for (const n of SENT) {
      ctx.send(to, 'put', n);
      yield* ctx.sleep(TICK);
    }
  });
  for (const id of senders) world.node(id, { actor });
  const node = world.named('to');
  for (const [kind, start, length] of faults) {
    const effect = { count: 0 };
    const condition = { name: kind, disturbance: { kind }, effect, applies: () => true };
    const begin = () => (kind === 'pause' ? pause(world, node, effect) : world.network.impose(condition));
    const end = () => (kind === 'pause' ? resume(world, node, effect) : world.network.lift(condition));
    world.at(start * TICK, { fire: begin });
    world.at((start + length) * TICK, { fire: end });
  }
  drive(world, s(20));
  expect(world.network.inFlight).toBe(0);
  return senders.flatMap((id) => node.state[id]);
}

test.each(['pause', 'hold'])('a segment that arrives just as a %s ends stays behind the held ones', (kind) => {
  expect(received(3, [[kind, 3, 1]], {}, ['a', 'b'])).toEqual([...SENT, ...SENT]);
});

test('a stream keeps its order however pauses, clogs and partitions overlap', async () => {
  const ticks = fc.integer({ min: 1, max: 5 });
  const fault = fc.tuple(fc.constantFrom('pause', 'hold', 'drop'), fc.nat(10), ticks);
  await fc.assert(
    fc.property(ticks, fc.array(fault, { minLength: 1, maxLength: 4 }), (latency, faults) => {
      expect(received(latency, faults, {}, ['a', 'b'])).toEqual([...SENT, ...SENT]);
    }),
    { numRuns: 200 },
  );
});

test('a segment that is retransmitted just as a clog ends stays ahead of the held ones', () => {
  const partition = ['drop', 8, 1];
  const clog = ['hold', 9, 3];
  expect(received(4, [partition, clog])).toEqual(SENT);
});

test('the end of a clog releases messages in an order that looking at a link does not change', () => {
  function arrivals(lookedAt) {
    const world = new World({ seed: 'test' });
    world.links({ latency: constant(TICK) });
    const order = [];
    const sink = { role: 'sink', init: () => ({}), on: { put: (_state, _body, ctx) => void order.push(ctx.self.id) } };
    const sinks = ['a', 'b', 'c'].map((id) => world.node(id, { actor: sink }));
    const broadcast = runner(function* (ctx) {
      yield* ctx.sleep(1);
      for (const one of sinks) ctx.send(one, 'put', {});
    });
    world.node('from', { actor: broadcast });
    for (const id of lookedAt) world.network.link(world.named('from'), world.named(id));
    const clog = { name: 'clog', disturbance: { kind: 'hold' }, effect: { count: 0 }, applies: () => true };
    world.at(TICK / 2, { fire: () => world.network.impose(clog) });
    world.at(2 * TICK, { fire: () => world.network.lift(clog) });
    drive(world, s(1));
    return order;
  }
  expect(arrivals([])).toHaveLength(3);
  expect(arrivals(['c', 'b'])).toEqual(arrivals([]));
});
