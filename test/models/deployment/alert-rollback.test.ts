import { describe, expect, test } from '@jest/globals';
import { s } from '../../../sim/index.ts';
import { crash, restart } from '../../../sim/world/nodes/lifecycle.ts';
import {
  blueGreen,
  rolling,
  rollout,
  trafficSplit,
  versionedServer,
  type AlertNotification,
  type RolloutOptions,
  type RolloutState,
  type TrafficSplitState,
} from '../../../models/index.ts';
import { drive, newWorld, runner } from '../../support/bare-world.ts';

const VERSIONS = { old: {}, new: {} };
const FIRING: AlertNotification = { name: 'ShopFails', isFiring: true, labels: { job: 'shop' } };

/**
 * Builds four servers that take a second to start and get a new version after a second. `told` lists the alerts that
 * the rollout receives, by second.
 */
function releasing(
  told: readonly (readonly [second: number, alert: AlertNotification])[],
  own: Partial<RolloutOptions> = {},
) {
  const world = newWorld();
  const server = (name: string, spare = false) =>
    world.node(name, { actor: versionedServer({ versions: VERSIONS, version: 'old', startUp: s(1), spare }) });
  const servers = ['a', 'b', 'c', 'd'].map((name) => server(name));
  const release = world.node('release', { actor: rollout({ servers, from: 'old', to: 'new', at: s(1), ...own }) });
  const monitor = runner(function* (ctx) {
    for (const [at, alert] of told) {
      yield* ctx.sleep(s(at) - ctx.clock.monotonic);
      ctx.send(release, 'alert', alert);
    }
  });
  world.node('monitor', { actor: monitor });
  const versions = () => servers.map(({ id }) => world.named(id).state?.version).join(' ');
  const end = (second: number) => {
    drive(world, s(second));
    return [(world.named('release').state as RolloutState).stage, versions()];
  };
  return { world, server, servers, release, end };
}

const BACK = ['taken back', 'old old old old'];
const OUT = ['done', 'new new new new'];

describe.each([
  ['in place', {}],
  ['with a strategy', { strategy: rolling() }],
])('a release %s is rolled back', (_way, own) => {
  test('when an alert fires during the release', () => {
    expect(releasing([[3, FIRING]], own).end(20)).toEqual(BACK);
  });

  test('when an alert fires during the bake time, but not later', () => {
    expect(releasing([[12, FIRING]], { ...own, bake: s(10) }).end(30)).toEqual(BACK);
    expect(releasing([[25, FIRING]], { ...own, bake: s(10) }).end(40)).toEqual(OUT);
  });

  test('only by the selected alerts', () => {
    expect(releasing([[3, FIRING]], { ...own, alerts: ['DiskFull'] }).end(20)).toEqual(OUT);
  });

  test('only by alerts that started firing after the release began', () => {
    const resolved = { ...FIRING, isFiring: false };
    const other = { ...FIRING, labels: { job: 'till' } };
    expect(
      releasing(
        [
          [0.5, FIRING],
          [3, FIRING],
        ],
        own,
      ).end(20),
    ).toEqual(OUT);
    expect(
      releasing(
        [
          [0.5, FIRING],
          [3, other],
        ],
        own,
      ).end(20),
    ).toEqual(BACK);
    expect(
      releasing(
        [
          [0.5, FIRING],
          [2, resolved],
          [3, FIRING],
        ],
        own,
      ).end(20),
    ).toEqual(BACK);
  });
});

test('a release can still be rolled back if its controller crashes during the bake time', () => {
  const { world, end } = releasing([[14, FIRING]], { strategy: rolling(), bake: s(10) });
  expect(end(10)).toEqual(['baking', 'new new new new']);
  crash(world, world.named('release'));
  restart(world, world.named('release'));
  expect(end(30)).toEqual(BACK);
});

test('a server that receives a delayed deployment is rolled back again', () => {
  const { world, end, servers } = releasing([[3, FIRING]], { strategy: rolling(), bake: s(20) });
  const late = runner(function* (ctx, log) {
    yield* ctx.sleep(s(12));
    yield* ctx.call(servers[1] as (typeof servers)[0], 'deploy', { version: 'new' });
    log('taken');
  });
  world.node('late', { actor: late });
  expect(end(12)).toEqual(BACK);
  expect(end(20)).toEqual(BACK);
  expect(world.named('late').state).toEqual(['taken']);
});

test('blue-green restarts a stopped old version before it switches traffic back', () => {
  const { world, server } = releasing([], { at: s(1_000) });
  const blue = server('blue');
  const green = server('green', true);
  const split = world.node('split', { actor: trafficSplit({ sides: { live: blue, next: green } }) });
  const strategy = blueGreen({ split, servers: [green], keepWarm: s(1) });
  const plan = { servers: [blue], from: 'old', to: 'new', at: s(1), strategy, bake: s(10) };
  const release = world.node('second', { actor: rollout(plan) });
  const monitor = runner(function* (ctx) {
    yield* ctx.sleep(s(8));
    ctx.send(release, 'alert', FIRING);
  });
  world.node('pager', { actor: monitor });
  const now = (second: number) => {
    drive(world, s(second));
    const { weights } = (world.named('split').state as TrafficSplitState).route;
    return [Object.keys(weights).join(), world.named('blue').state.version, world.named('blue').state.isReady];
  };
  expect(now(7)).toEqual(['next', '', false]);
  expect(now(8) && now(8.7)).toEqual(['next', 'old', false]);
  expect(now(10)).toEqual(['live', 'old', true]);
});
