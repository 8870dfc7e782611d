import { expect, test } from '@jest/globals';
import { s } from '../../sim/base/time.ts';
import { defineActor, defineModel } from '../../sim/world/actors/actor.ts';
import { drive, newWorld, runner } from '../support/bare-world.ts';

test.each([
  ['a model its own result', defineModel, true],
  ['a custom actor a copy of its result', defineActor, false],
])('disk.synced gives %s, and the write survives a crash', (_, define, isSame) => {
  const world = newWorld();
  const vote = { granted: true };
  let reply;
  const actor = runner(function* (ctx) {
    ctx.disk.write('vote', 1);
    reply = yield* ctx.disk.synced(vote);
    ctx.disk.crash();
  });
  world.node('a', { actor: define(actor) });
  drive(world, s(1));
  expect(reply).toEqual(vote);
  expect(reply === vote).toBe(isSame);
  expect(world.named('a').disk.read('vote')).toBe(1);
});
