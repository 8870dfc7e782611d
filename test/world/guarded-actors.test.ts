/** The validation of an actor, and the search for shared payloads and for operations that nothing has waited for. */
import { expect, test } from '@jest/globals';
import { ConfigError } from '../../sim/index.ts';
import { checkActor } from '../../sim/world/guards/check-actor.ts';
import { ForgottenWaits } from '../../sim/world/guards/forgotten-waits.ts';
import { newWorld } from '../support/bare-world.ts';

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

test('each message has its own samples, so a rare one among many others is inspected', () => {
  const guard = newGuard();
  const node = { state: { list: [] } };
  for (const send of ['payload', 'reply']) {
    for (let i = 0; i < 20; i++) guard[send](node, 'frequent', []);
    guard[send](node, 'rare', node.state.list);
  }
  expect(guard.warnings().map(({ subject }) => subject)).toEqual(['r: payload of rare', 'r: reply to rare']);
});

test('the source of a flow’s shared reply is its last use of the state, from the second reply on', () => {
  const guard = newGuard();
  const node = { state: { list: [] } };
  const sourceAfterReply = () => {
    guard.stateRead();
    guard.reply(node, 'get', node.state.list);
    return guard.warnings()[0].source;
  };
  expect([sourceAfterReply(), sourceAfterReply()]).toEqual([undefined, expect.stringMatching(/^guarded-actors/)]);
});
