import { describe, expect, test } from '@jest/globals';
import { constant, ms, s } from '../../../sim/index.ts';
import { crash, restart } from '../../../sim/world/nodes/lifecycle.ts';
import {
  linesForOperation,
  logCollector,
  rolling,
  rollout,
  serverNode,
  auditTrail,
  versionedServer,
  type LogCollectorState,
} from '../../../models/index.ts';
import { drive, newWorld, runner } from '../../support/bare-world.ts';

/** A client calls a shop at these times, and the shop calls its database. Both logs are collected every second. */
function shop(instants: readonly number[], clock = {}) {
  const world = newWorld();
  const database = world.node('database', { ...serverNode({ serviceTime: constant(ms(2)) }), clock });
  const front = world.node(
    'shop',
    serverNode({ serviceTime: constant(ms(1)), calls: [{ target: database, timeout: ms(50) }] }),
  );
  const customer = runner(function* (ctx, log) {
    for (const [i, at] of instants.entries()) {
      yield* ctx.sleep(at - ctx.clock.monotonic);
      try {
        yield* ctx.call(front, 'ask', { op: 'do', operation: `ann-${i}` }, { timeout: ms(100) });
      } catch (error) {
        log(String(error));
      }
    }
  });
  world.node('ann', { actor: customer });
  const logs = world.node('logs', { actor: logCollector({ from: [front, database] }) });
  const state = () => world.named('logs').state as LogCollectorState;
  const about = (operation: string) =>
    linesForOperation(state(), operation).map(({ node, text }) => `${node}: ${text}`);
  return { world, logs, state, about };
}

describe('the log of a request', () => {
  test('has lines from each service on its path', () => {
    const { world, about } = shop([ms(100)]);
    drive(world, s(2));
    expect(about('ann-0')).toEqual([
      'shop: ask from ann',
      'shop: ask to database',
      'database: ask from shop',
      'database: ask answered',
      'shop: ask answered',
    ]);
  });

  test('lacks the lines of a node that crashed since the last pull', () => {
    const { world, about } = shop([ms(100), ms(1_500)]);
    drive(world, s(1.8));
    crash(world, world.named('database'));
    restart(world, world.named('database'));
    drive(world, s(4));
    expect(about('ann-0')).toHaveLength(5);
    expect(about('ann-1')).toEqual(['shop: ask from ann', 'shop: ask to database', 'shop: ask answered']);
  });

  test('shows why a call failed', () => {
    const { world, about } = shop([ms(1_200)]);
    drive(world, s(1.1));
    crash(world, world.named('database'));
    drive(world, s(4));
    expect(about('ann-0').slice(2)).toEqual(['shop: ask to database failed: timeout', 'shop: ask refused: timeout']);
  });

  test('is ordered by the clocks of the nodes, which may be skewed', () => {
    const { world, about } = shop([ms(100)], { offset: -ms(500) });
    drive(world, s(2));
    expect(about('ann-0')[0]).toBe('database: ask from shop');
  });

  test('can be queried by message', () => {
    const { world, logs } = shop([ms(100)]);
    const asker = runner(function* (ctx, log) {
      yield* ctx.sleep(s(2));
      for (const line of yield* ctx.call(logs, 'request', { operation: 'ann-0' })) log(line.text);
    });
    world.node('asker', { actor: asker });
    drive(world, s(3));
    expect(world.named('asker').state).toHaveLength(5);
  });
});

test('a line is collected once, even if a response with lines is lost', () => {
  const { world, state } = shop(Array.from({ length: 40 }, (_, i) => ms(100 * (i + 1))));
  for (const at of [1.0005, 2.0005, 3.0005]) {
    drive(world, s(at));
    crash(world, world.named('shop'));
    restart(world, world.named('shop'));
  }
  drive(world, s(6));
  const all = state().lines.map((line) => JSON.stringify(line));
  expect(new Set(all).size).toBe(all.length);
});

test('the audit trail of a release matches what happened', () => {
  const world = newWorld();
  const versions = { old: {}, new: {} };
  const server = world.node('server', { actor: versionedServer({ versions, version: 'old', startUp: s(1) }) });
  const plan = { servers: [server], from: 'old', to: 'new', at: s(1), strategy: rolling(), bake: s(20) };
  const release = world.node('release', { actor: rollout(plan) });
  world.node('logs', { actor: logCollector({ from: [release] }) });
  const pager = runner(function* (ctx) {
    yield* ctx.sleep(s(6));
    ctx.send(release, 'alert', { name: 'ShopFails', isFiring: true });
  });
  world.node('pager', { actor: pager });
  drive(world, s(12));
  expect(auditTrail(world.named('logs').state as LogCollectorState).map(({ text }) => text)).toEqual([
    'releases new in place of old',
    'the alert ShopFails aborts the release',
    'new: taking back',
    'new: taken back',
  ]);
  expect(world.named('server').state.version).toBe('old');
});

test('nothing is logged without a collector', () => {
  const world = newWorld();
  world.node('server', serverNode({}));
  drive(world, s(1));
  expect(world.logs).toBeUndefined();
});

test('a collector needs at least one node', () => {
  expect(() => logCollector({ from: [] })).toThrow('logCollector.from');
  expect(() => logCollector({ form: [] } as never)).toThrow('from');
});
