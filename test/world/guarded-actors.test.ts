/** The validation of an actor, and the search for operations that nothing has waited for. */
import { expect, test } from '@jest/globals';
import { ConfigError } from '../../sim/index.ts';
import { checkActor } from '../../sim/world/guards/check-actor.ts';
import { ForgottenWaits } from '../../sim/world/guards/forgotten-waits.ts';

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
  const fields = { recover: undefined, flows: { a: flow, b: () => flow() }, faultPoints: ['p'], upkeep: [] };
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
