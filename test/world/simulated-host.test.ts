import { expect, test } from '@jest/globals';
import { ms } from '../../sim/base/time.ts';
import { defineModel } from '../../sim/world/actors/actor.ts';
import { SimulatedHost } from '../../sim/world/host/simulated-host.ts';
import { drive, newWorld } from '../support/bare-world.ts';

test('a flow gets the clocks and randomness of its node, and other code true time and another stream', () => {
  const world = newWorld();
  const host = new SimulatedHost(world);
  const seen = [];
  const samples = new Set();
  const look = () => {
    seen.push([host.applies, host.monotonic, host.unixMs - Date.UTC(2030, 0)]);
    samples.add(host.random.next());
  };
  function* flow(ctx) {
    yield* ctx.sleep(ms(10));
    look();
  }
  const actor = defineModel({ role: 'model', init: () => ({}), start: (_, ctx) => ctx.spawn(flow(ctx)) });
  world.node('fast', { actor, clock: { offset: ms(500), driftPpm: 250_000 } });
  world.node('exact', { actor });
  drive(world, ms(20));
  look();
  expect(seen).toEqual([
    [true, ms(10), 510],
    [true, ms(10), 10],
    [true, ms(20), 20],
  ]);
  expect(samples.size).toBe(3);
});
