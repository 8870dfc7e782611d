/** The validation of an actor, and the search for operations that nothing has waited for. */
import { expect, test } from '@jest/globals';
import { ConfigError } from '../../sim/index.ts';
import { defineModel } from '../../sim/world/actors/actor.ts';
import { checkActor } from '../../sim/world/guards/check-actor.ts';
import { ForgottenWaits } from '../../sim/world/guards/forgotten-waits.ts';
import { drive, newWorld } from '../support/bare-world.ts';

const step = () => {};
function* flow() {}
const actorOf = (fields) => ({ role: 'r', init: step, ...fields });

test.each([
  [null, 'actor'],
  ['r', 'actor'],
  [{ init: step }, 'actor'],
  [{ role: 'r' }, 'actor'],
  [actorOf({ timer: {} }), 'timer'],
  [actorOf({ faultPoints: 'a' }), 'faultPoints'],
  [actorOf({ faultPoints: [''] }), 'faultPoints'],
  [actorOf({ faultPoints: [1] }), 'faultPoints'],
  [actorOf({ start: flow }), 'start'],
  [actorOf({ on: { get: async () => {} } }), 'get'],
  [actorOf({ timers: { tick: 1 } }), 'tick'],
  [actorOf({ flows: { get: async () => {} } }), 'flow get'],
  [actorOf({ on: { get: step }, flows: { get: flow } }), 'message'],
  [actorOf({ optionalFlows: { get: flow }, flows: { get: flow } }), 'message'],
])('the invalid actor %# is rejected, with its field', (actor, field) => {
  expect(() => checkActor(actor)).toThrow(ConfigError);
  expect(() => checkActor(actor)).toThrow(field);
});

test('a flow may be a function that returns a generator, and a step may be undefined', () => {
  const fields = { recover: undefined, flows: { a: flow, b: () => flow() }, faultPoints: ['p'], controlMessages: [] };
  expect(() => checkActor(actorOf(fields))).not.toThrow();
});

const running = (fields) => ({ waits: 0, lastFailed: 0, hasReturned: false, ...fields });

test.each([
  ['has returned', { hasReturned: true }, true],
  ['may still wait for it', { waits: 8 }, false],
  ['has waited for much else', { waits: 9 }, true],
  ['has skipped it after a failed wait', { waits: 9, lastFailed: 1, hasReturned: true }, false],
])('an operation of a flow that %s', (_, later, isForgotten) => {
  const waits = new ForgottenWaits(0);
  const owner = running();
  waits.add({ isNew: true }, 'ctx.sleep', owner);
  Object.assign(owner, later);
  expect(waits.list().length > 0).toBe(isForgotten);
});

test('a forgotten operation outlasts any number of others, which are started or handed to a combinator', () => {
  const waits = new ForgottenWaits(0);
  const add = (name) => ((op) => (waits.add(op, name, undefined), op))({ isNew: true });
  add('forgotten');
  for (const op of Array.from({ length: 100 }, () => add('started'))) op.isNew = false;
  for (let i = 0; i < 1_000; i++) add('started').isNew = false;
  waits.handOver([add('part'), add('part')]);
  expect(waits.list().map(({ name }) => name)).toEqual(['forgotten']);
});

test.each([
  ['the same step of its flow', 'ctx.sleep', (owner) => owner, false],
  ['a later step of its flow', 'ctx.sleep', (owner) => Object.assign(owner, { waits: 1 }), true],
  ['another flow', 'ctx.sleep', () => running(), true],
  ['another flow and of another kind', 'ctx.call', () => running(), false],
])('a source line is taken only once an operation is left behind: %s', (_, name, next, isTraced) => {
  const waits = new ForgottenWaits(0);
  const first = running({ hasReturned: true });
  waits.add({ isNew: true }, 'ctx.sleep', first);
  waits.add({ isNew: true }, name, Object.assign(next(first), { hasReturned: true }));
  expect(waits.list().map(({ site }) => site !== undefined)).toEqual([false, isTraced]);
});

test('a loop of mistakes keeps a bounded number of operations and stack traces', () => {
  const waits = new ForgottenWaits(2);
  for (let i = 0; i < 1_000; i++) waits.add({ isNew: true }, 'ctx.sleep', running({ hasReturned: true }));
  const traced = waits.list().map(({ site }) => site !== undefined);
  expect([traced.length < 500, traced[0], traced.filter(Boolean).length < 50]).toEqual([true, true, true]);
});

test('a plain yield is reported for the operations of the actor only', () => {
  const waits = new ForgottenWaits(0);
  const op = { isNew: false };
  waits.add(op, 'ctx.call', running());
  for (const one of [{}, op]) waits.yieldedWithoutStar(one);
  expect(waits.list().map(({ name }) => name)).toEqual(['ctx.call']);
});

const newGuard = () => newWorld().guards.of(actorOf());

test.each([
  ['was never started', true, /has no effect/],
  ['was yielded without a star', false, /failure are lost/],
])('the error about an operation that %s says what is lost', (_, isNew, effect) => {
  const guard = newGuard();
  const op = { isNew };
  guard.expectWait(op, 'ctx.call');
  if (!isNew) guard.waits.yieldedWithoutStar(op);
  expect(guard.forgottenWaits()).toMatchObject([{ message: expect.stringMatching(effect) }]);
});

test('only the code of a user has a guard', () => {
  const model = defineModel(actorOf());
  const extendsModel = (actor) => newWorld().guards.of(actor)?.extendsModel;
  const actors = [actorOf(), { ...model }, model, { ...model, process: {} }];
  expect(actors.map(extendsModel)).toEqual([false, true, undefined, undefined]);
});

test.each([
  ['a custom actor gets a copy', (actor) => actor, false],
  ['a model gets the object', defineModel, true],
])('of the payload of a model, %s', (_, define, isSame) => {
  const world = newWorld();
  const payload = { list: [1] };
  const received = [];
  world.node('bystander', { actor: actorOf() });
  const to = world.node('to', { actor: define(actorOf({ on: { put: (_state, data) => void received.push(data) } })) });
  world.node('from', { actor: defineModel(actorOf({ start: (_state, ctx) => ctx.send(to, 'put', payload) })) });
  drive(world, 10_000);
  expect([received, received[0].list === payload.list]).toEqual([[payload], isSame]);
});
