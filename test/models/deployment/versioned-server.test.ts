import { describe, expect, test } from '@jest/globals';
import { constant, ms, s } from '../../../sim/index.ts';
import { crash, restart } from '../../../sim/world/nodes/lifecycle.ts';
import { columnTable, kvStore, versionedServer, type VersionedServerState } from '../../../models/index.ts';
import { drive, newWorld, runner } from '../../support/bare-world.ts';

const versions = { old: {}, new: {} };

/** Builds a server whose fsync takes 100 ms, and a node that deploys `new` to it `times` times. */
function deployed(times = 1) {
  const world = newWorld();
  const disk = { fsync: constant(ms(100)), crashKeeps: 'nothing' } as const;
  const ref = world.node('s', { disk, actor: versionedServer({ versions, version: 'old', startUp: ms(10) }) });
  const asker = runner(function* (ctx, log) {
    for (let i = 0; i < times; i++) {
      try {
        yield* ctx.call(ref, 'deploy', { version: 'new' });
        log('done');
      } catch (error) {
        log((error as { code: string }).code);
      }
    }
  });
  world.node('asker', { actor: asker });
  const server = world.named('s');
  const restarted = () => {
    crash(world, server);
    restart(world, server);
    drive(world, s(5));
    return (server.state as VersionedServerState).version;
  };
  return { world, server, restarted, log: () => world.named('asker').state };
}

describe('the version that a server reports', () => {
  test('is already durable', () => {
    const { world, server, restarted } = deployed();
    drive(world, ms(90));
    expect((server.state as VersionedServerState).version).toBe('old');
    drive(world, ms(110));
    expect((server.state as VersionedServerState).version).toBe('new');
    expect(restarted()).toBe('new');
  });

  test('is never one that failed to persist, however often it is deployed', () => {
    const { world, server, restarted, log } = deployed(2);
    drive(world, 0);
    server.disk.faults.failing.push({ count: 0 } as never);
    drive(world, s(1));
    expect(log()).toEqual(['fsync-failed', 'fsync-failed']);
    server.disk.faults.failing.length = 0;
    expect(restarted()).toBe('old');
  });

  test('is restored when a crash tears the record of the next one', () => {
    const world = newWorld();
    const disk = { crashKeeps: 'torn' } as const;
    const ref = world.node('s', { disk, actor: versionedServer({ versions, version: 'old', spare: true }) });
    const asker = runner(function* (ctx) {
      yield* ctx.call(ref, 'deploy', { version: 'new' });
      yield* ctx.call(ref, 'stop', {});
    });
    world.node('asker', { actor: asker });
    const server = world.named('s');
    const wrote = (times: number) => {
      while (server.disk.log('version').length < times) drive(world, world.now + 100);
    };
    wrote(2);
    crash(world, server);
    restart(world, server);
    drive(world, s(1));
    expect((server.state as VersionedServerState).version).toBe('new');
  });
});

/** Returns the latency and outcome of a request that the server receives after two seconds. */
function asked(options, between: (world, server) => void, op = 'write') {
  const world = newWorld();
  const table = world.node('table', {
    actor: columnTable({ columns: ['name'] }),
    disk: { fsync: constant(ms(200)) },
  });
  const own = { versions: { old: { writes: ['name'] } }, version: 'old', table, startUp: ms(10), ...options };
  const ref = world.node('s', { actor: versionedServer(own) });
  const asker = runner(function* (ctx, log) {
    yield* ctx.sleep(s(2));
    const before = ctx.clock.monotonic;
    let end = 'done';
    try {
      yield* ctx.forward(ref, 'ask', { op, key: 'k', value: 1 });
    } catch (error) {
      end = (error as { code: string }).code;
    }
    log(`${end} after ${Math.round((ctx.clock.monotonic - before) / ms(1))} ms`);
  });
  world.node('asker', { actor: asker });
  between(world, ref);
  drive(world, s(3));
  return world.named('asker').state;
}

test('a server that restarts after a crash warms up like a newly started one', () => {
  const restarts = (world) => {
    drive(world, s(1));
    crash(world, world.named('s'));
    restart(world, world.named('s'));
  };
  const warmUp = { for: s(1_000), factor: 20 };
  expect(asked({ warmUp }, () => undefined, 'do')).toEqual(['done after 3 ms']);
  expect(asked({ warmUp }, restarts, 'do')).toEqual(['done after 22 ms']);
});

test('a stopping server also aborts requests that are waiting for its table', () => {
  const stops = (world, ref) => {
    const stopper = runner(function* (ctx) {
      yield* ctx.sleep(s(2) + ms(50));
      yield* ctx.call(ref, 'stop', {});
    });
    world.node('stopper', { actor: stopper });
  };
  expect(asked({}, stops)).toEqual(['done after 205 ms']);
  expect(asked({ grace: ms(20) }, stops)[0]).toMatch(/^cut-off after 7\d ms/);
});

test('a server returns its downstream response, whatever its version', () => {
  const world = newWorld();
  const store = world.node('store', { actor: kvStore() });
  const actor = versionedServer({ versions, version: 'old', calls: [{ target: store }] });
  const server = world.node('s', { actor });
  const asker = runner(function* (ctx, log) {
    yield* ctx.call(server, 'ask', { op: 'write', key: 'a', value: 'one', operation: '1' });
    log(yield* ctx.call(server, 'ask', { op: 'read', key: 'a' }));
    yield* ctx.call(server, 'deploy', { version: 'new' });
    yield* ctx.sleep(s(2));
    log(yield* ctx.call(server, 'ask', { op: 'read', key: 'a' }));
  });
  world.node('asker', { actor: asker });
  drive(world, s(5));
  expect(world.named('asker').state).toEqual(Array(2).fill({ by: 's', value: 'one' }));
  const table = world.ref('table');
  expect(() => versionedServer({ versions, version: 'old', table, calls: [{ target: store }] })).toThrow(
    /versionedServer\.calls.*not both/s,
  );
});
