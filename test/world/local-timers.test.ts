import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { drive, newWorld } from '../support/bare-world.ts';

function timed(count) {
  const world = newWorld();
  const fired = [];
  const ring = (_state, _ctx, label) => void fired.push([label, world.now]);
  const actor = { role: 'timed', init: () => ({}), timers: { a: ring, b: ring, c: ring } };
  for (const ref of world.refs('n', count)) world.node(ref, { actor });
  world.start();
  return { world, fired, node: world.nodes[0] };
}

test('a timer fires when its delay has passed on the local clock, through any freezes and changes of rate', async () => {
  const step = fc.tuple(fc.constantFrom(0, 0.5, 1, 2), fc.constantFrom('a', 'b', 'c'), fc.nat(8));
  await fc.assert(
    fc.property(fc.array(step, { minLength: 8 }), (steps) => {
      const { world, fired, node } = timed(1);
      const left = new Map();
      const expected = [];
      for (const [rate, name, units] of steps) {
        const ppm = (rate - 1) * 1_000_000;
        if (rate === 0) node.clock.freeze('monotonic');
        else node.clock.addDrift(ppm);
        if (units === 0) {
          node.ctx.cancelTimer(name);
          left.delete(name);
        } else {
          node.ctx.setTimer(name, units * 40, name);
          left.set(name, units * 40);
        }
        for (const [timer, local] of left) {
          left.set(timer, local - 100 * rate);
          if (left.get(timer) > 0) continue;
          expected.push([timer, world.now + local / rate]);
          left.delete(timer);
        }
        drive(world, world.now + 100);
        expect(node.ctx.timerArmed(name)).toBe(left.has(name));
        if (rate === 0) node.clock.unfreeze('monotonic');
        else node.clock.removeDrift(ppm);
      }
      expect(fired.toSorted()).toEqual(expected.toSorted());
    }),
    { numRuns: 40 },
  );
});

test('in a storm, simultaneous timers keep their order when the rate changes', () => {
  const { world, fired, node } = timed(1);
  world.conditions = { ...world.conditions, isStorm: true };
  // Cancelled timers leave handles that the queue reuses in another order.
  for (const name of 'abc') node.ctx.setTimer(name, 1);
  for (const name of 'abc') node.ctx.cancelTimer(name);
  drive(world, 10);
  for (const name of 'bca') node.ctx.setTimer(name, 100, name);
  node.clock.addDrift(1_000_000);
  drive(world, 200);
  expect(fired).toEqual([...'bca'].map((name) => [name, 60]));
});

test('each of hundreds of keyed timers can be cancelled', () => {
  const { world, fired, node } = timed(1);
  for (let i = 0; i < 600; i++) node.ctx.setTimer(`a:${i}`, i, i);
  for (let i = 0; i < 600; i++) if (i % 250 !== 0) node.ctx.cancelTimer(`a:${i}`);
  drive(world, 1_000);
  expect(fired.map(([, at]) => at)).toEqual([0, 250, 500]);
});

test('the world cancels a timer of one node by its number', () => {
  const { world, fired } = timed(2);
  for (const { ctx, id } of world.nodes) ctx.setTimer('b', 5, id);
  world.cancelTimer(world.nodes[1], 1);
  expect(world.nodes.map((node) => world.timerArmed(node, 1))).toEqual([true, false]);
  drive(world, 10);
  expect(fired).toEqual([['n1', 5]]);
});
