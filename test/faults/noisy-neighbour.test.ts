import { expect, test } from '@jest/globals';
import { ms, s } from '../../sim/base/time.ts';
import { noisyNeighbour } from '../../sim/faults/constructors/index.ts';
import { Injector } from '../../sim/faults/inject/injector.ts';
import { schedule } from '../../sim/faults/core/schedule.ts';
import { drive, newWorld, runner } from '../support/bare-world.ts';

test('a noisy neighbour slows all nodes on its host at the same times, and leaves typical requests unaffected', () => {
  const slow: Record<string, number[]> = {};
  const world = newWorld();
  for (const id of ['a', 'b', 'elsewhere']) {
    const late: number[] = (slow[id] = []);
    world.node(id, {
      // One request every 20 ms, each taking 1 ms.
      actor: runner(function* (ctx) {
        for (let n = 0; n < 1_000; n++) {
          yield* ctx.sleep(ms(20) * (n + 1) - world.now);
          yield* ctx.work(ms(1));
          if (world.now > ms(20) * (n + 1) + ms(1)) late.push(n);
        }
      }),
    });
  }
  const fault = noisyNeighbour({ at: 0, for: '15s', nodes: ['a', 'b'], factor: 10 });
  const injector = new Injector(world, schedule([fault]));
  world.start();
  injector.arm();
  drive(world, s(21));
  const { a = [], b = [], elsewhere = [] } = slow;
  expect(b).toEqual(a);
  expect(elsewhere).toEqual([]);
  // The neighbour is busy for about a sixth of 15 s, in several bursts, and never after the fault ends.
  expect(a.length).toBeGreaterThan(40);
  expect(a.length).toBeLessThan(300);
  expect(a.filter((n, i) => i > 0 && n > (a[i - 1] as number) + 1).length).toBeGreaterThan(4);
  expect(Math.max(...a)).toBeLessThan(750);
  expect(injector.effects[0]?.count).toBeGreaterThanOrEqual(2 * a.length);
});
