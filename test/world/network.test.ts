import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { ms, s } from '../../sim/base/time.ts';
import { defineActor, type NodeRef } from '../../sim/world/actors/actor.ts';
import { reject, type CallError } from '../../sim/world/calls/call-error.ts';
import { PairKeys } from '../../sim/random/pair-keys.ts';
import { crash } from '../../sim/world/nodes/lifecycle.ts';
import type { Condition, Disturbance } from '../../sim/world/network/link.ts';
import { LinkTable } from '../../sim/world/network/link-table.ts';
import type { NetworkOptions } from '../../sim/world/network/topology.ts';
import { World } from '../../sim/world/world.ts';
import { drive, runner } from '../support/bare-world.ts';

interface Sink {
  put(n: number): void;
  ask(n: number): number;
}

const sink = (world: () => World) =>
  defineActor<{ got: number[]; at: number[] }, Sink>({
    role: 'sink',
    init: () => ({ got: [], at: [] }),
    on: {
      put(state, n) {
        state.got.push(n);
        state.at.push(world().now);
      },
    },
    flows: {
      *ask(n, ctx) {
        yield* ctx.sleep(ms(20));
        return n;
      },
    },
  });

/** Node a sends `count` numbers to node b, one every `gap` µs. */
function sending(count: number, gap: number, links: NetworkOptions, seed = 'net') {
  const world: World = new World({ seed });
  world.links({ latency: { kind: 'constant', value: 1_000 }, ...links });
  const to = world.node<{ got: number[]; at: number[] }, Sink>('b', { actor: sink(() => world) });
  world.node('a', {
    actor: runner(function* (ctx) {
      for (let n = 0; n < count; n++) {
        ctx.send(to, 'put', n);
        yield* ctx.sleep(gap);
      }
    }),
  });
  world.start();
  return { world, to, received: () => world.named('b').state as { got: number[]; at: number[] } };
}

const between = (world: World, disturbance: Disturbance, from: number, to: number) => {
  const condition: Condition = {
    name: 'F',
    disturbance,
    effect: { count: 0 },
    applies: (x, y) => x.id === 'a' && y.id === 'b',
  };
  world.at(from, { fire: () => world.network.impose(condition) });
  world.at(to, { fire: () => world.network.lift(condition) });
  return condition.effect;
};

const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, i) => from + i);
const conserved = (world: World): boolean =>
  world.countInFlight() === world.network.inFlight && world.network.inFlight === 0;

describe('a datagram link', () => {
  test('loses messages with the configured probability', () => {
    const { world, received } = sending(10_000, 10, { loss: 0.1 });
    drive(world, s(1));
    expect(Math.abs(received().got.length - 9_000)).toBeLessThan(4 * 30);
    expect(conserved(world)).toBe(true);
  });

  test('duplicates messages with the configured probability', () => {
    const { world, received } = sending(10_000, 10, { duplicate: 0.1 });
    drive(world, s(1));
    expect(Math.abs(received().got.length - 11_000)).toBeLessThan(4 * 30);
    expect(world.network.duplicated).toBe(received().got.length - 10_000);
    expect(conserved(world)).toBe(true);
  });

  test.each([
    [0, true],
    [1, false],
  ])('with a duplication probability of %p, a rejection is definite: %p', (duplicate, definite) => {
    const world = new World({ seed: 'doubled' });
    world.links({ latency: { kind: 'constant', value: 1_000 }, duplicate });
    // Rejects one copy and serves the other, as a server may if they arrive at different times.
    const picky = defineActor<{ seen: number }, { ask(n: number): number }>({
      role: 'picky',
      init: () => ({ seen: 0 }),
      on: {
        ask(state, n) {
          if (state.seen++ === 0) throw reject('not-now');
          return n;
        },
      },
    });
    const b = world.node('b', { actor: picky });
    const a = world.node('a', {
      actor: runner(function* (ctx, log) {
        try {
          yield* ctx.call(b, 'ask', 1);
        } catch (error) {
          log(`${(error as CallError).code} ${(error as CallError).definite}`);
        }
      }),
    });
    drive(world, s(1));
    expect(world.named(a.id).state).toEqual([`not-now ${definite}`]);
  });

  test('that reorders lets messages overtake, and loses none', () => {
    const { world, received } = sending(1_000, 10, { reorder: 0.2, reorderWindow: ms(5) });
    drive(world, s(1));
    const { got } = received();
    expect(got).not.toEqual(range(0, 1_000));
    expect(got.toSorted((x, y) => x - y)).toEqual(range(0, 1_000));
  });

  test('with limited bandwidth sends one message at a time', () => {
    const { world, received } = sending(3, 0, { bytesPerSecond: 512_000 });
    drive(world, s(1));
    expect(received().at).toEqual([2_000, 3_000, 4_000]);
  });

  test.each([
    ['a later fault', {}, true],
    ['its own limit', { bytesPerSecond: 5_120_000 }, false],
  ])('does not queue messages under %s behind those of an ended bandwidth fault', (_, options, isThrottledAgain) => {
    const { world, received } = sending(3, 10_000, options);
    between(world, { kind: 'bandwidth', bytesPerSecond: 1_024 }, 5_000, 15_000);
    if (isThrottledAgain) between(world, { kind: 'bandwidth', bytesPerSecond: 5_120_000 }, 18_000, 25_000);
    drive(world, s(1));
    expect(received().got).toEqual([0, 2, 1]);
    expect(received().at.slice(1)).toEqual([21_100, 511_000]);
  });

  test('that is partitioned loses both new messages and those in flight', () => {
    const { world, received } = sending(10, 500, {});
    const effect = between(world, { kind: 'drop' }, 1_250, 3_100);
    drive(world, s(1));
    // Messages are sent at 0, 500, 1000 … and take 1 ms. At the partition, 1 and 2 are in flight, and 3 to 6 are sent
    // during it.
    expect(received().got).toEqual([0, 7, 8, 9]);
    expect(effect.count).toBe(6);
    expect(world.network.dropped).toBe(6);
  });

  test('that is clogged holds everything and releases it in order', () => {
    const { world, received } = sending(10, 500, {});
    const effect = between(world, { kind: 'hold' }, 1_250, 3_100);
    drive(world, s(1));
    expect(received().got).toEqual(range(0, 10));
    // The two messages in flight arrive immediately. The four sent during the clog still need their latency.
    expect(received().at.slice(1, 7)).toEqual([3_100, 3_100, 4_100, 4_100, 4_100, 4_100]);
    expect(effect.count).toBe(6);
    expect(conserved(world)).toBe(true);
  });

  test('that is slowed delays only the messages sent during the fault', () => {
    const { world, received } = sending(4, 1_000, {});
    between(world, { kind: 'delay', factor: 3 }, 500, 1_500);
    drive(world, s(1));
    expect(received().at).toEqual([1_000, 3_000, 4_000, 4_000]);
  });
});

describe('a stream', () => {
  test('delivers in order, without gaps or duplicates, under any loss and partitions', async () => {
    const cut = fc.record({ from: fc.integer({ min: 0, max: 400_000 }), length: fc.integer({ min: 1, max: 900_000 }) });
    await fc.assert(
      fc.property(
        fc.array(cut, { maxLength: 3 }),
        fc.double({ min: 0, max: 0.15, noNaN: true }),
        fc.string({ minLength: 1 }),
        (cuts, loss, seed) => {
          const latency = { kind: 'uniform', min: 100, max: 9_000 } as const;
          const { world, received } = sending(60, 7_000, { transport: 'stream', loss, latency }, seed);
          for (const { from, length } of cuts) between(world, { kind: 'drop' }, from, from + length);
          drive(world, s(60));
          return received().got.join() === range(0, 60).join() && conserved(world);
        },
      ),
      { numRuns: 60 },
    );
  });

  test('that stays partitioned is reset, and a pending call fails', () => {
    const world: World = new World({ seed: 'reset' });
    world.links({ latency: { kind: 'constant', value: 1_000 }, transport: 'stream' });
    const to: NodeRef<Sink> = world.node<{ got: number[]; at: number[] }, Sink>('b', { actor: sink(() => world) });
    world.node('a', {
      actor: runner(function* (ctx, say) {
        try {
          yield* ctx.call(to, 'ask', 1, { timeout: s(60) });
        } catch (error) {
          say(`${(error as CallError).code} after ${Math.round(ctx.clock.monotonic / s(1))} s`);
        }
      }),
    });
    world.start();
    between(world, { kind: 'drop' }, 0, s(100));
    drive(world, s(50));
    expect(world.named('a').state).toEqual(['reset after 15 s']);
  });

  test.each(['datagram', 'stream'] as const)(
    "a crash of the callee's process over %s causes the failure typical of that transport",
    (transport) => {
      const world: World = new World({ seed: 'crash' });
      world.links({ latency: { kind: 'constant', value: 1_000 }, transport });
      const to: NodeRef<Sink> = world.node<{ got: number[]; at: number[] }, Sink>('b', { actor: sink(() => world) });
      world.node('a', {
        actor: runner(function* (ctx, say) {
          for (const _ of [1, 2]) {
            try {
              yield* ctx.call(to, 'ask', 1, { timeout: ms(500) });
            } catch (error) {
              say(`${(error as CallError).code} at ${ctx.clock.monotonic}`);
            }
          }
        }),
      });
      world.start();
      world.at(ms(5), { fire: () => void crash(world, world.named('b'), undefined, 'reset') });
      drive(world, s(5));
      const expected =
        transport === 'stream' ? ['reset at 6000', 'reset at 8000'] : ['timeout at 500000', 'timeout at 1000000'];
      expect(world.named('a').state).toEqual(expected);
    },
  );
});

describe('the random values of the network', () => {
  test('on one link do not depend on what happens on another', () => {
    const times = (others: number): number[] => {
      const world: World = new World({ seed: 'keyed' });
      world.links({ latency: { kind: 'exponential', mean: 1_000 } });
      const b = world.node<{ got: number[]; at: number[] }, Sink>('b', { actor: sink(() => world) });
      const c = world.node<{ got: number[]; at: number[] }, Sink>('c', { actor: sink(() => world) });
      world.node('a', {
        actor: runner(function* (ctx) {
          for (let n = 0; n < 50; n++) {
            ctx.send(b, 'put', n);
            for (let i = 0; i < others; i++) ctx.send(c, 'put', i);
            yield* ctx.sleep(100);
          }
        }),
      });
      drive(world, s(1));
      return (world.named('b').state as { at: number[] }).at;
    };
    expect(times(3)).toEqual(times(0));
  });
});

describe('links', () => {
  test('each has its own message count and key, however many links there are', () => {
    const keys = new PairKeys('seed', 'net');
    const table = new LinkTable(keys);
    const counts = new Map<string, number>();
    let wrong = 0;
    for (let i = 0; i < 30_000; i++) {
      const from = (i * 7) % 61;
      const to = (i * i) % 101;
      const link = `${from}→${to}`;
      const row = table.row(from, to);
      if (table.key(row) !== keys.first(from, to) || table.count(row) !== (counts.get(link) ?? 0)) wrong++;
      counts.set(link, (counts.get(link) ?? 0) + 1);
    }
    expect(wrong).toBe(0);
    expect(table.size).toBe(counts.size);
    expect(table.size).toBeGreaterThan(2_000);
  });

  test('keep their random values and counts during a fault without effect', () => {
    const arrivals = (isBent: boolean): readonly number[] => {
      const { world, received } = sending(20, 5_000, { latency: { kind: 'exponential', mean: 1_000 } });
      // Messages then take another code path, with the same latency.
      if (isBent) between(world, { kind: 'delay', factor: 1 }, ms(22), ms(42));
      drive(world, s(1));
      return received().at;
    };
    expect(arrivals(true)).toEqual(arrivals(false));
  });
});

test('on pooled connections one-way messages keep their order under loss', () => {
  const { world, received } = sending(200, ms(1), { transport: 'stream', connections: 'pooled', loss: 0.05 });
  drive(world, s(20));
  expect(received().got).toEqual(range(0, 200));
});
