import { expect, test } from '@jest/globals';
import { hours, s } from '../../sim/base/time.ts';
import { breakdowns } from '../../sim/faults/constructors/index.ts';
import { Injector } from '../../sim/faults/inject/injector.ts';
import { schedule } from '../../sim/faults/core/schedule.ts';
import { drive, newWorld, runner } from '../support/bare-world.ts';

/** Returns the fractions of 40 hours, sampled every second, in which a, b and both were up. */
function upUnder(fields: { readonly together?: boolean }): readonly number[] {
  const world = newWorld();
  const [a, b] = ['a', 'b'].map((id) => world.node(id, { actor: runner(function* () {}) }));
  const fault = breakdowns({ at: 0, nodes: ['a', 'b'], mtbf: '90s', mttr: '10s', ...fields });
  const injector = new Injector(world, schedule([fault]));
  world.start();
  injector.arm();
  const seen = [0, 0, 0];
  const looks = hours(40) / s(1);
  for (let n = 1; n <= looks; n++) {
    drive(world, s(n));
    const up = [a, b].map((ref) => world.named(ref?.id as string).status === 'up');
    for (const [i, isSo] of [up[0], up[1], up.every(Boolean)].entries()) if (isSo) seen[i] = (seen[i] as number) + 1;
  }
  return seen.map((count) => count / looks);
}

test('independent nodes have the availability that MTBF and MTTR imply, and the joint availability is the product', () => {
  const [a, b, both] = upUnder({});
  expect(Math.abs((a as number) - 0.9)).toBeLessThan(0.015);
  expect(Math.abs((b as number) - 0.9)).toBeLessThan(0.015);
  expect(Math.abs((both as number) - 0.81)).toBeLessThan(0.02);
});

test('nodes with a common cause are up at the same times', () => {
  const [a, b, both] = upUnder({ together: true });
  expect([a, b]).toEqual([both, both]);
  expect(Math.abs((both as number) - 0.9)).toBeLessThan(0.015);
});
