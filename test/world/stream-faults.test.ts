import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { defineActor, ms, s } from '../../sim/index.ts';
import { assertConserved } from '../../sim/world/conservation.ts';
import { World } from '../../sim/world/world.ts';
import { drive, newWorld, runner } from '../support/bare-world.ts';

const NUMBERS = Array.from({ length: 40 }, (_, n) => n);
const time = fc.noBias(fc.integer({ min: 1, max: ms(400) }));
const faults = fc.array(fc.record({ kind: fc.constantFrom('drop', 'hold'), at: time, length: time }), { maxLength: 4 });

function disturb(world, { kind, at, length }) {
  const condition = { name: kind, disturbance: { kind }, effect: { count: 0 }, applies: () => true };
  world.at(at, { fire: () => world.network.impose(condition) });
  world.at(at + length, { fire: () => world.network.lift(condition) });
}

test('a stream delivers everything in order, and nothing during overlapping partitions and clogs', async () => {
  const property = fc.property(faults, fc.constantFrom(0, 0.1), time, fc.nat(), (all, loss, max, seed) => {
    const world = newWorld(String(seed));
    world.links({ transport: 'stream', loss, latency: { kind: 'uniform', min: 0, max } });
    const received = [];
    const isBlocked = () => all.some(({ at, length }) => at < world.now && world.now < at + length);
    const put = (_state, n) => void received.push(isBlocked() ? 'blocked' : n);
    const sink = world.node('sink', { actor: defineActor({ role: 'sink', init: () => ({}), on: { put } }) });
    const actor = runner(function* (ctx) {
      for (const n of NUMBERS) {
        ctx.send(sink, 'put', n);
        yield* ctx.sleep(ms(10));
      }
    });
    world.node('source', { actor });
    for (const fault of all) disturb(world, fault);
    for (const until of [ms(100), ms(300), ms(600), s(60)]) {
      drive(world, until);
      assertConserved(world, { counters: [] });
    }
    expect(received).toEqual(NUMBERS);
  });
  await fc.assert(property, { numRuns: 200 });
});

test('a slow stream keeps its order after a short partition', () => {
  const world = new World({ seed: 'slow' });
  world.links({ transport: 'stream', latency: { kind: 'constant', value: ms(300) } });
  const on = { put: (state, n) => void state.push(n) };
  const sink = world.node('sink', { actor: defineActor({ role: 'sink', init: () => [], on }) });
  const actor = runner(function* (ctx) {
    ctx.send(sink, 'put', 1);
    yield* ctx.sleep(ms(290));
    ctx.send(sink, 'put', 2);
  });
  world.node('source', { actor });
  disturb(world, { kind: 'drop', at: ms(295), length: ms(10) });
  drive(world, s(5));
  expect(world.named('sink').state).toEqual([1, 2]);
});
