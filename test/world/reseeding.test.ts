import { expect, test } from '@jest/globals';
import { constant, ms, run, slow, uniform } from '../../sim/index.ts';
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
