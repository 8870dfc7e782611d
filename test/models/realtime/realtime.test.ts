import { describe, expect, test } from '@jest/globals';
import { constant, ms, s, type Flow, type NodeRef } from '../../../sim/index.ts';
import { connectionDirectory, type ComponentResponse, type KvStoreState } from '../../../models/index.ts';
import { crash, pause, restart } from '../../../sim/world/nodes/lifecycle.ts';
import { drive, newWorld, runner } from '../../support/bare-world.ts';
import { liveWorld } from './live-world.ts';

describe.each(['polling', 'long-polling', 'events', 'websocket'] as const)('%s', (by) => {
  test('delivers every message once and in order while each gateway restarts', () => {
    const live = liveWorld({ device: { by } });
    drive(live.world, s(20));
    for (const id of ['g1', 'g2']) {
      crash(live.world, live.world.named(id));
      drive(live.world, live.world.now + s(5));
      restart(live.world, live.world.named(id));
      drive(live.world, live.world.now + s(10));
    }
    const { heard } = live.state('d1');
    const posted = live.posted();
    expect(posted.length).toBeGreaterThan(30);
    // The device has everything except messages from before it connected and after its last poll.
    const first = posted.indexOf(String(heard[0]));
    expect(heard).toEqual(posted.slice(first, first + heard.length));
    expect(heard.length).toBeGreaterThan(posted.length - 12);
  });
});

test('a durable device has every message once and in order across its own restarts', () => {
  const live = liveWorld({ rate: 5, device: { begins: 'first', durable: true, channel: ['sport', 'news'] } });
  for (const second of [3, 6, 6.1, 9]) {
    drive(live.world, s(second));
    crash(live.world, live.world.named('d1'));
    drive(live.world, s(second) + ms(50));
    restart(live.world, live.world.named('d1'));
  }
  drive(live.world, s(30));
  const posted = live.posted();
  const { heard } = live.state('d1');
  expect(posted.length).toBeGreaterThan(100);
  expect(posted.length - heard.length).toBeLessThan(2);
  expect(heard).toEqual(posted.slice(0, heard.length));
});

test('[I1a] a device that has processed seven of ten messages is sent only the last three', () => {
  const live = liveWorld({ gateways: 1, device: { begins: 'first', durable: true } });
  const { world } = live;
  const untilPosted = (messages: number): void => {
    while (live.posted().length < messages) drive(world, world.now + ms(10));
    drive(world, world.now + ms(10));
  };
  untilPosted(7);
  crash(world, world.named('d1'));
  untilPosted(10);
  crash(world, world.named('author'));
  expect([live.count('d1', 'messages'), live.count('g1', 'pushed')]).toEqual([7, 10]);
  restart(world, world.named('d1'));
  drive(world, world.now + s(5));
  expect(live.count('g1', 'pushed')).toBe(13);
  expect(live.state('d1').heard).toEqual(live.posted());
});

test('[I1a] a receipt is cumulative and is sent again after a restart', () => {
  const of = (value: string) => ({ op: 'write', key: 'read', value, operation: value }) as const;
  const live = liveWorld({ rate: 50, device: { durable: true }, receipt: { of, after: constant(s(1)) } });
  drive(live.world, s(10));
  expect(live.count('d1', 'messages')).toBeGreaterThan(400);
  expect(live.count('marks', 'writes')).toBeLessThan(10);
  crash(live.world, live.world.named('author'));
  crash(live.world, live.world.named('d1'));
  restart(live.world, live.world.named('d1'));
  drive(live.world, s(15));
  const { values } = live.world.named('marks').state as KvStoreState;
  expect(JSON.stringify([...values.values()])).toContain(String(live.state('d1').heard.at(-1)));
});

test('a slow device is disconnected without affecting the others', () => {
  const slow = { serviceTime: constant(s(1)) };
  const live = liveWorld({ rate: 20, gateway: { buffer: 10 }, device: slow });
  drive(live.world, s(20));
  expect(live.count('g1', 'slow') + live.count('g2', 'slow')).toBeGreaterThan(0);
  const quick = liveWorld({ rate: 20, gateway: { buffer: 10 } });
  drive(quick.world, s(20));
  expect(quick.count('g1', 'slow') + quick.count('g2', 'slow')).toBe(0);
});

test('a device that has missed more than the buffer size catches up at its own pace', () => {
  const live = liveWorld({
    rate: 20,
    gateway: { buffer: 10 },
    device: { durable: true, serviceTime: constant(ms(5)) },
  });
  drive(live.world, s(5));
  crash(live.world, live.world.named('d1'));
  drive(live.world, s(15));
  const slow = (): number => live.count('g1', 'slow') + live.count('g2', 'slow');
  const before = slow();
  restart(live.world, live.world.named('d1'));
  drive(live.world, s(20));
  const posted = live.posted();
  const { heard } = live.state('d1');
  expect(heard.length).toBeGreaterThan(300);
  expect(heard).toEqual(posted.slice(posted.indexOf(String(heard[0]))).slice(0, heard.length));
  expect(slow()).toBe(before);
});

test('a gateway whose history is too short tells the device instead of leaving a gap', () => {
  const live = liveWorld({ rate: 20, gateway: { historySize: 5 }, device: { reconnect: { first: s(2) } } });
  drive(live.world, s(5));
  for (const id of ['g1', 'g2']) crash(live.world, live.world.named(id));
  for (const id of ['g1', 'g2']) restart(live.world, live.world.named(id));
  drive(live.world, s(20));
  expect(live.count('d1', 'anew')).toBeGreaterThan(0);
});

test('a draining gateway disconnects its devices gradually, and all move to the next gateway', () => {
  const live = liveWorld({ devices: 20 });
  const present: number[] = [];
  const [first, second] = live.gateways;
  live.world.node('operator', {
    actor: runner(function* (ctx): Flow {
      yield* ctx.sleep(s(5));
      yield* ctx.call(first as never, 'drain' as never, { over: s(10) } as never);
      for (const pause of [s(5), s(15)]) {
        yield* ctx.sleep(pause);
        for (const to of [first, second])
          present.push(((yield* ctx.forward(to as never, 'present', { channel: 'news' })) as string[]).length);
      }
    }),
  });
  drive(live.world, s(40));
  const [half = 0, , none, all] = present;
  expect(half).toBeGreaterThanOrEqual(4);
  expect(half).toBeLessThanOrEqual(6);
  expect([none, all]).toEqual([0, 20]);
});

test('a directory locates devices even after their gateway crashes, and forgets them when they disconnect', () => {
  const live = liveWorld({
    devices: 6,
    directory: { ttl: s(5) },
    gateway: { reportInterval: s(1) },
    device: { staysFor: s(60) },
  });
  const shown: string[] = [];
  const { directory } = live;
  live.world.node('friend', {
    actor: runner(function* (ctx): Flow {
      for (const at of [10, 30, 70]) {
        yield* ctx.sleep(s(at) - ctx.clock.monotonic);
        const places: string[] = [];
        for (const device of ['d1', 'd2']) {
          const found = (yield* ctx.forward(directory, 'where', { device })) as NodeRef[];
          places.push(found.map(({ id }) => id).join('+'));
        }
        const { value } = (yield* ctx.forward(directory, 'ask', { op: 'read', key: 'd1' })) as ComponentResponse;
        const present = (yield* ctx.forward(directory, 'present', { channel: 'news' })) as string[];
        shown.push(`${places.join(' ')} ${String(value)} ${present.length}`);
      }
    }),
  });
  drive(live.world, s(12));
  crash(live.world, live.world.named('g1'), undefined, 'reset');
  drive(live.world, s(80));
  expect(shown).toEqual(['g2 g1 g2 6', 'g2 g2 g2 6', '  null 0']);
});

test('the newest connection wins, whichever gateway reports last', () => {
  const world = newWorld();
  const directory = world.node('directory', { actor: connectionDirectory() });
  const left = world.ref('left');
  const present = world.ref('present');
  const asker = runner(function* (ctx, log): Flow {
    for (const [gateway, attempt] of [
      [present, 7],
      [left, 6],
    ] as const)
      // prettier-ignore
      yield* ctx.call(directory, 'holds', { gateway, connections: [{ device: 'd', attempt, channel: 'news' }] });
    log((yield* ctx.call(directory, 'where', { device: 'd' })).map(({ id }) => id).join());
  });
  for (const node of [left, present]) world.node(node, { actor: runner(function* () {}) });
  world.node('asker', { actor: asker });
  drive(world, s(1));
  expect(world.named('asker').state).toEqual(['present,left']);
});

describe("[A9b] Socket.IO's defaults", () => {
  test('devices reconnect uniformly between 0.5 and 1.5 s after losing a gateway', () => {
    const live = liveWorld({ devices: 400, rate: 0.001 });
    drive(live.world, s(10));
    const before = live.count('g2', 'handshakes');
    crash(live.world, live.world.named('g1'), undefined, 'reset');
    const back = [500, 1_000, 1_510].map((at) => {
      drive(live.world, s(10) + ms(at));
      return live.count('g2', 'handshakes') - before;
    });
    const lost = back[2] as number;
    expect([back[0], lost]).toEqual([0, 200]);
    // Half of them, to within four standard errors.
    expect(Math.abs((back[1] as number) - lost / 2)).toBeLessThan(4 * Math.sqrt(lost / 4));
  });

  test('a silently dead connection is detected after 20 to 45 s, 32.5 on average', () => {
    const live = liveWorld({ devices: 400, rate: 0.001, device: { startsWithin: s(25) } });
    drive(live.world, s(100));
    const lost = Array.from({ length: 400 }, (_, i) => `d${i + 1}`).filter((id) => live.state(id).gateway === 0);
    pause(live.world, live.world.named('g1'), { count: 0 });
    const noticed: number[] = [];
    for (let second = 1; second <= 47; second++) {
      drive(live.world, s(100 + second));
      while (noticed.length < lost.filter((id) => live.state(id).gateway === 1).length) noticed.push(second - 0.5);
    }
    expect(noticed).toHaveLength(lost.length);
    expect(Math.min(...noticed)).toBeGreaterThan(19);
    expect(Math.max(...noticed)).toBeLessThan(46);
    const mean = noticed.reduce((sum, one) => sum + one, 0) / noticed.length;
    // The times are uniform over 25 s. The tolerance is four standard errors.
    expect(Math.abs(mean - 32.5)).toBeLessThan((4 * 25) / Math.sqrt(12 * noticed.length));
  });
});

test('a device keeps its connection while messages are posted to other channels', () => {
  const live = liveWorld({ device: { channel: 'sport' } });
  drive(live.world, s(10));
  const connections = live.count('d1', 'connections');
  drive(live.world, s(200));
  expect(live.count('d1', 'connections')).toBe(connections);
});
