import { expect, test } from '@jest/globals';
import { breakdowns, constant, ms, run, slow, uniform } from '../../sim/index.ts';
import { VariedTiming } from '../../sim/world/varied-timing.ts';
import { World } from '../../sim/world/world.ts';
import { idle, scenarioOf, ticker } from '../run/ticking.ts';

function arrivals(salt) {
  const times = [];
  let sink;
  const prepare = (world) => {
    world.links({ latency: constant(1) });
    sink = world.ref('b');
  };
  const a = ticker((ctx, n) => ctx.send(sink, 'put', n));
  const b = idle({ on: { put: (_, n, ctx) => void (times[n - 1] = ctx.clock.monotonic) } });
  const faults = [slow({ node: 'b', at: 1, delay: uniform(1, ms(4)) })];
  run(scenarioOf({ a, b }, { prepare }), { faults, redraw: { at: ms(35), salt }, baseline: false });
  return times;
}

test('reseeding changes only the later delays of a slow node', () => {
  const [first, second, repeated] = [1, 2, 1].map(arrivals);
  expect(second.slice(0, 3)).toEqual(first.slice(0, 3));
  expect(second.slice(3)).not.toEqual(first.slice(3));
  expect(repeated).toEqual(first);
});

test.each([false, true])('reseeding changes only the later breakdowns (together: %p)', (together) => {
  const faults = [breakdowns({ nodes: ['a'], at: 1, for: ms(90_000), mtbf: ms(3_000), mttr: ms(1_000), together })];
  const [first, second, repeated] = [1, 2, 1].map((salt) => {
    const starts = [];
    const a = idle({ start: (_, ctx) => void starts.push(ctx.clock.wall) });
    run(scenarioOf({ a }, { duration: ms(100_000) }), { faults, redraw: { at: ms(35_000), salt }, baseline: false });
    return { past: starts.filter((at) => at < ms(35_000)), future: starts.filter((at) => at >= ms(35_000)) };
  });
  expect(first.past.length).toBeGreaterThan(2);
  expect(second.past).toEqual(first.past);
  expect(second.future).not.toEqual(first.future);
  expect(repeated).toEqual(first);
});

test.each(['used', 'new'])('reseeding changes the timing of programs on a %s machine', (machine) => {
  const [first, second, repeated] = [1, 2, 1].map((salt) => {
    const world = new World({ seed: 'test' });
    const timing = (world.network.variedTiming = new VariedTiming(world.seed));
    timing.readDelay('used', 0);
    world.redraw(salt);
    return Array.from({ length: 50 }, (_, now) => timing.readDelay(machine, now));
  });
  expect(second).not.toEqual(first);
  expect(repeated).toEqual(first);
});
