import { expect, test } from '@jest/globals';
import { ms, s } from '../../sim/base/time.ts';
import { schedule } from '../../sim/faults/core/schedule.ts';
import { Injector } from '../../sim/faults/inject/injector.ts';
import { drive, newWorld, runner } from '../support/bare-world.ts';

test.each([
  ['slow', (ctx) => ctx.work(ms(1))],
  ['disk-slow', (ctx) => ctx.disk.fsync()],
])('work under twelve %s faults of factor 50 ends soon after they heal', (kind, wait) => {
  const world = newWorld();
  let ended;
  const actor = runner(function* (ctx) {
    yield* ctx.sleep(ms(1));
    ctx.disk.write('file', 1);
    yield* wait(ctx);
    ended = world.now;
  });
  world.node('a', { actor });
  const faults = Array.from({ length: 12 }, () => ({ kind, at: 0, for: s(1), node: 'a', factor: 50 }));
  const injector = new Injector(world, schedule(faults));
  world.start();
  injector.arm();
  drive(world, s(2));
  expect(ended).toBeGreaterThanOrEqual(s(1));
  expect(ended).toBeLessThan(ms(1010));
});
