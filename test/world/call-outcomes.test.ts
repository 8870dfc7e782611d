import { expect, test } from '@jest/globals';
import { ms, s } from '../../sim/base/time.ts';
import { constant } from '../../sim/random/distribution.ts';
import { reject } from '../../sim/world/calls/call-error.ts';
import { crash, destroy, pause, resume } from '../../sim/world/nodes/lifecycle.ts';
import { World } from '../../sim/world/world.ts';
import { drive, newWorld, runner } from '../support/bare-world.ts';

/** With this seed, the client resumes from a pause in the order of arrival. */
const IN_ARRIVAL_ORDER = '2';

const actor = {
  role: 'server',
  init: () => [],
  on: {
    put: (handled, n, ctx) => void handled.push([n, ctx.clock.monotonic, ctx.sender.id]),
    reject(_, definite) {
      throw reject('busy', 'busy', { retryAfter: 3 }, definite);
    },
  },
};

/** Creates a client whose state gets the outcome of each operation. A message takes 1 ms. */
function calling(operations, options = {}, world = newWorld()) {
  const server = world.node('server', { actor, ...options });
  const client = runner(function* (ctx, log) {
    for (const outcome of yield* ctx.all(operations(ctx, server).map((op) => ctx.attempt(op)))) log(outcome);
  });
  world.node('client', { actor: client });
  return world;
}

function outcomesOf(world) {
  drive(world, s(1));
  return world.named('client').state;
}

test.each([
  ['succeeded', (ctx, to) => ctx.call(to, 'put', 1, { timeout: ms(5) })],
  ['failed', (ctx, to) => ctx.call(to, 'put', 1, { timeout: 1_500 })],
  ['cancelled', (ctx, to) => ctx.race([ctx.sleep(1_500), ctx.call(to, 'put', 1, { timeout: ms(5) })])],
])('a call whose response and timeout are both held by a pause has only %s', (outcome, call) => {
  const world = calling((ctx, to) => [call(ctx, to)], {}, newWorld(IN_ARRIVAL_ORDER));
  const client = world.named('client');
  const events = [];
  world.named('server').callObserver = (event) => events.push(event);
  world.at(1, { fire: () => pause(world, client, { count: 0 }) });
  world.at(ms(10), { fire: () => resume(world, client) });
  expect(outcomesOf(world)).toMatchObject([{ ok: outcome !== 'failed' }]);
  expect(events).toEqual(['sent', 'arrived', 'replied', outcome]);
});

test.each([
  [true, 0, true],
  [true, 1, false],
  [false, 0, false],
  [false, 1, false],
])('a rejection with definite: %s and %i duplicates arrives with definite: %s', (given, duplicate, definite) => {
  const world = calling((ctx, to) => [ctx.call(to, 'reject', given)]);
  world.links({ duplicate });
  expect(outcomesOf(world)[0].error).toMatchObject({ code: 'busy', detail: { retryAfter: 3 }, definite });
});

test('with a cost per message, a full CPU queue rejects requests and drops one-way messages', () => {
  const operations = (ctx, to) => {
    ctx.send(to, 'put', 1);
    ctx.spawn(function* () {
      yield* ctx.sleep(1);
      ctx.send(to, 'put', 4);
    });
    return [ctx.call(to, 'put', 2), ctx.call(to, 'put', 3)];
  };
  const world = calling(operations, { perMessage: constant(ms(10)), cpu: { queue: 1 } });
  expect(outcomesOf(world)).toMatchObject([{ ok: true }, { error: { code: 'queue-full', definite: true } }]);
  expect(world.named('server').state).toEqual([
    [1, ms(11), 'client'],
    [2, ms(21), 'client'],
  ]);
  expect(world.network.sent).toBe(4 + 2);
});

test.each([
  ['stream', 'reset'],
  ['datagram', 'timeout'],
])('with `resetOnCrash`, a crash before the handler of a %s request starts gives a %s', (transport, code) => {
  const world = calling((ctx, to) => [ctx.call(to, 'put', 1, { timeout: ms(50) })], { perMessage: constant(ms(10)) });
  world.links({ transport, resetOnCrash: true });
  world.at(ms(5), { fire: () => crash(world, world.named('server')) });
  expect(outcomesOf(world)).toMatchObject([{ error: { code, definite: false } }]);
});

test('a request for logs is rejected if no actor collects any', () => {
  const world = calling((ctx, to) => [ctx.call(to, '/logs', { process: 0, line: 0 })]);
  expect(outcomesOf(world)).toMatchObject([{ error: { code: 'no-log', definite: true } }]);
});

test.each([
  ['server', ['op-1', 'op-1']],
  ['client', []],
])('if the log of the %s is collected, the server has the lines of %j', (collected, operations) => {
  const world = calling((ctx, to) => [
    ctx.call(to, 'put', undefined),
    ctx.call(to, 'put', { operation: 'op-1' }),
    ctx.call(to, '/logs', { process: 0, line: 0 }),
  ]);
  world.node('collector', { actor: { ...actor, collects: [world.ref(collected)] } });
  const { lines, next } = outcomesOf(world)[2].value;
  expect(lines.map(({ operation }) => operation)).toEqual(operations);
  expect(next).toEqual({ process: 0, line: operations.length });
});

test('a success with a held timeout has one log line and one duration', () => {
  const world = new World({ seed: IN_ARRIVAL_ORDER, traffic: { latency: true } });
  calling((ctx, to) => [ctx.call(to, 'put', { operation: 'op-1' }, { timeout: ms(5) })], {}, world);
  world.node('collector', { actor: { ...actor, collects: [world.ref('client')] } });
  const client = world.named('client');
  world.at(1, { fire: () => pause(world, client, { count: 0 }) });
  world.at(ms(10), { fire: () => resume(world, client) });
  expect(outcomesOf(world)).toMatchObject([{ ok: true }]);
  expect(world.logs.fetch(client, { process: 0, line: 0 }).lines).toHaveLength(1);
  const [{ succeeded, failed }] = world.traffic.toJSON().latency.links;
  expect([succeeded.flat().length, failed.flat().length]).toEqual([1, 0]);
});

test.each([
  ['before', 'timeout', 500],
  ['after', 'reset', ms(5)],
])('with `resetOnCrash`, destroying a server %s a request arrives gives a %s', (_, code, at) => {
  const world = calling((ctx, to) => [ctx.call(to, 'put', 1, { timeout: ms(50) })], { perMessage: constant(ms(10)) });
  world.links({ transport: 'stream', resetOnCrash: true });
  world.at(at, { fire: () => destroy(world, world.named('server')) });
  expect(outcomesOf(world)).toMatchObject([{ error: { code } }]);
});
