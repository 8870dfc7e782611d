import { expect, test } from '@jest/globals';
import { StepWatcher } from '../../sim/world/recording/steps.ts';
import { drive, newWorld, runner } from '../support/bare-world.ts';

test.each([
  ['healthy', ['log']],
  ['lying', ['log']],
  ['failing', []],
])('an fsync is a `syncs` step only if it reports success: a %s disk', (condition, files) => {
  const world = newWorld();
  const actions = [];
  world.steps = new StepWatcher(world, (step) => actions.push(...step.actions));
  const actor = runner(function* (ctx) {
    ctx.disk.write('log', 1);
    yield* ctx.attempt(ctx.disk.fsync());
  });
  world.node('n', { actor });
  world.start();
  world.named('n').disk.faults[condition]?.push({ count: 0 });
  drive(world, 1_000_000);
  world.steps.flush();
  expect(actions.filter(({ verb }) => verb === 'syncs').map(({ name }) => name)).toEqual(files);
});
