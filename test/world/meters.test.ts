import { describe, expect, test } from '@jest/globals';
import type { Actor } from '../../sim/world/actors/actor.ts';
import type { Measured } from '../../sim/world/metrics/meters.ts';
import { crash, restart } from '../../sim/world/nodes/lifecycle.ts';
import type { World } from '../../sim/world/world.ts';
import { drive, newWorld, runner } from '../support/bare-world.ts';

const SECOND = 1_000_000;

/** Each second, increments a counter, uses the CPU, sets a gauge and records a latency. */
const worker: Actor<{ level: number }, object> = {
  role: 'worker',
  init: () => ({ level: 0 }),
  start(_state, ctx) {
    ctx.setTimer('work', SECOND);
  },
  timers: {
    work(state, ctx) {
      state.level++;
      ctx.count('done', 2);
      ctx.gauge('level', state.level);
      ctx.observe('time', 5_000 * state.level);
      ctx.spawn(
        (function* () {
          yield* ctx.work('250ms');
        })(),
      );
      ctx.setTimer('work', SECOND);
    },
  },
};

/** Scrapes a node at these seconds. An entry is undefined if there was no response. */
function toldAt(seconds: readonly number[], world: World, name: string): (Measured | undefined)[] {
  const told: (Measured | undefined)[] = [];
  const asker = runner(function* (ctx) {
    for (const second of seconds) {
      yield* ctx.sleep(second * SECOND - ctx.clock.monotonic);
      try {
        told.push((yield* ctx.forward(world.named(name).ref, '/metrics', {}, { timeout: '100ms' })) as Measured);
      } catch {
        told.push(undefined);
      }
    }
  });
  world.node('asker', { actor: asker });
  return told;
}

describe('the metrics of a process', () => {
  test('can be scraped from any node, and reset when the process restarts', () => {
    const world = newWorld();
    world.node('w', { actor: worker });
    const told = toldAt([3.9, 4.5, 6.5], world, 'w');
    drive(world, 4 * SECOND);
    crash(world, world.named('w'));
    drive(world, 4.8 * SECOND);
    restart(world, world.named('w'));
    drive(world, 8 * SECOND);
    const buckets = (upTo5: number, upTo10: number, all: number): unknown =>
      expect.arrayContaining([[2_500, 0], [5_000, upTo5], [10_000, upTo10], [10_000_000, all]]); // prettier-ignore
    expect(told).toEqual([
      {
        counters: [['cpu.seconds', 0.75, []], ['done', 6, []]],
        gauges: [['cpu.servers', 1, []], ['cpu.queue', 0, []], ['level', 3, []]],
        histograms: [{ name: 'time', labels: [], buckets: buckets(1, 2, 3), count: 3, sum: 30_000 }],
      },
      undefined,
      {
        counters: [['cpu.seconds', 0.25, []], ['done', 2, []]],
        gauges: [['cpu.servers', 1, []], ['cpu.queue', 0, []], ['level', 1, []]],
        histograms: [{ name: 'time', labels: [], buckets: buckets(1, 1, 1), count: 1, sum: 5_000 }],
      },
    ]); // prettier-ignore
    // The run's metrics survive the crash: four increments before it and three after.
    expect(world.metrics.counter('w', 'done').value).toBe(14);
  });

  test('keep labelled series separate only in the process', () => {
    const world = newWorld();
    const shop = runner(function* (ctx) {
      for (const [country, n] of [['de', 1], ['fr', 2], ['de', 3]] as const) {
        ctx.count(`orders{country="${country}"}`, n);
        ctx.observe(`wait{country="${country}"}`, 1_000 * n);
        yield* ctx.sleep(1);
      }
    }); // prettier-ignore
    world.node('shop', { actor: shop });
    const told = toldAt([1], world, 'shop');
    drive(world, 2 * SECOND);
    const de = [['country', 'de']];
    const fr = [['country', 'fr']];
    expect(told[0]?.counters).toEqual([['orders', 4, de], ['orders', 2, fr]]); // prettier-ignore
    expect(told[0]?.histograms).toMatchObject([{ name: 'wait', labels: de, count: 2, sum: 4_000 }, { labels: fr }]);
    expect(world.metrics.counter('shop', 'orders').value).toBe(6);
    expect(world.metrics.histogram('shop', 'wait').count).toBe(3);
  });

  test('of a proxy are its own, and not those of its backend', () => {
    const world = newWorld();
    const proxy: Actor<object, object> = {
      role: 'proxy',
      init: () => ({}),
      *forward() {
        yield* [];
        throw new Error('nobody is to be asked');
      },
    };
    world.node('p', { actor: proxy });
    const told = toldAt([1], world, 'p');
    drive(world, 2 * SECOND);
    expect(told).toEqual([{ counters: [], gauges: [], histograms: [] }]);
  });
});
