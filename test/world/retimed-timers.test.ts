import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { ms } from '../../sim/base/time.ts';
import { drive, newWorld } from '../support/bare-world.ts';

test('in a storm, simultaneous timers keep their order when the clock’s rate changes', () => {
  const property = fc.property(fc.shuffledSubarray([0, 1, 2, 3], { minLength: 4 }), (cancelled) => {
    const world = newWorld();
    world.conditions = { ...world.conditions, isStorm: true };
    // The timers reuse the queue's slots of these events, so their handles are in another order.
    const handles = cancelled.map(() => world.at(ms(1), { fire() {} }));
    for (const i of cancelled) world.queue.cancel(handles[i]);
    const actor = {
      role: 'timers',
      init: () => [],
      start: (_, ctx) => [0, 1, 2, 3].forEach((i) => ctx.setTimer(`fire:${i}`, ms(10), i)),
      timers: { fire: (fired, _, i) => void fired.push([i, world.now]) },
    };
    world.node('a', { actor });
    world.start();
    world.retime(world.named('a'), 1, 2);
    drive(world, ms(20));
    expect(world.named('a').state).toEqual([0, 1, 2, 3].map((i) => [i, ms(5)]));
  });
  fc.assert(property, { numRuns: 10 });
});
