import { expect, test } from '@jest/globals';
import { ms } from '../../sim/base/time.ts';
import { constant } from '../../sim/random/distribution.ts';
import { crash } from '../../sim/world/nodes/lifecycle.ts';
import { drive, newWorld, runner } from '../support/bare-world.ts';

const actor = { role: 'server', init: () => ({}), on: { get() {} } };

test.each([
  ['calls', { size: 9, limit: 9 }, 4],
  ['pool', { size: 3, limit: 9 }, 3],
  ['limit, less one active connection', { size: 9, limit: 3 }, 2],
  ['absence of a limit', { size: 9, limit: Infinity }, 0],
])('the idle connections are bounded by the %s, and close with their caller', (_, { size, limit }, idle) => {
  const world = newWorld();
  const [client, server] = ['client', 'server'].map((id) => world.named(world.node(id, { actor }).id));
  world.start();
  const { connections } = server.ctx;
  client.ctx.connections.poolTo([server.ref], size);
  connections.setActive(1, limit);
  const call = { callerNode: client, waiting: true, life: 0 };
  connections.keep({ ...call, waiting: false });
  connections.keep({ ...call, life: -1 });
  for (let i = 0; i < 4; i++) connections.keep(call);
  expect(connections.idle).toBe(idle);
  connections.reuse(call);
  expect(connections.idle).toBe(Math.max(0, idle - 1));
  crash(world, client);
  expect(connections.idle).toBe(0);
});

test.each([1, 100])('pooled links to %i servers keep their settings when the defaults change', (count) => {
  const world = newWorld();
  world.links({ transport: 'stream', connections: 'pooled' });
  const servers = world.refs('server', count).map((ref) => world.node(ref, { actor }));
  const client = runner(function* (ctx, log) {
    yield* ctx.all(servers.map((server) => ctx.call(server, 'get', {})));
    world.links({ latency: constant(ms(7)) });
    yield* ctx.call(servers[0], 'get', {});
    log(ctx.clock.monotonic);
  });
  world.node('client', { actor: client });
  drive(world, ms(100));
  expect(world.named('client').state).toEqual([ms(4)]);
  expect(world.network.linksUsed).toBe(2 * count);
});
