import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { ms } from '../../sim/base/time.ts';
import type { Flow } from '../../sim/world/actors/actor.ts';
import type { CallError } from '../../sim/world/calls/call-error.ts';
import type { Context } from '../../sim/world/actors/context.ts';
import { crash, restart } from '../../sim/world/nodes/lifecycle.ts';
import { drive, logOf, newWorld, runner } from '../support/bare-world.ts';

type Log = (line: string) => void;

/**
 * Holds one connection while it acquires a second, like a request that opens a transaction and logs through the same
 * pool.
 */
function* request(ctx: Context<string[]>, log: Log, name: string): Flow {
  const first = yield* ctx.acquire('connections');
  try {
    yield* ctx.sleep(ms(5));
    const second = yield* ctx.acquire('connections', ms(100));
    yield* ctx.sleep(ms(5));
    second.release();
    log(`${name} done`);
  } catch (error) {
    log(`${name} ${(error as CallError).code}${(error as CallError).definite ? ', definite' : ''}`);
  } finally {
    first.release();
  }
}

const requests = (together: number, connections: number): string[] =>
  logOf(
    function* (ctx, log) {
      for (let i = 1; i <= together; i++) ctx.spawn(request(ctx, log, `r${i}`));
      yield* ctx.sleep(0);
    },
    { pools: { connections } },
  );

describe('a pool', () => {
  test('deadlocks if every connection is held by a request that wants a second one', () => {
    expect(requests(2, 3)).toEqual(['r1 done', 'r2 done']);
    expect(requests(2, 2)).toEqual(['r1 pool-timeout, definite', 'r2 done']);
    expect(requests(3, 3)[0]).toBe('r1 pool-timeout, definite');
  });

  test('never exceeds its size, serves in FIFO order, and gets all permits back', async () => {
    const tasks = fc.array(fc.record({ after: fc.nat(20), holds: fc.nat(20) }), { minLength: 1, maxLength: 20 });
    await fc.assert(
      fc.property(tasks, fc.integer({ min: 1, max: 4 }), (given, size) => {
        const asked: number[] = [];
        const served: number[] = [];
        let lent = 0;
        let most = 0;
        function* task(ctx: Context<string[]>, i: number, after: number, holds: number): Flow {
          yield* ctx.sleep(ms(after));
          asked.push(i);
          const permit = yield* ctx.acquire('slots');
          served.push(i);
          most = Math.max(most, ++lent);
          yield* ctx.sleep(ms(holds));
          lent--;
          permit.release();
        }
        logOf(
          function* (ctx) {
            yield* ctx.all(given.map(({ after, holds }, i) => task(ctx, i, after, holds)));
          },
          { pools: { slots: size } },
        );
        expect(served).toEqual(asked);
        expect(served).toHaveLength(given.length);
        expect(most).toBeLessThanOrEqual(size);
        expect(lent).toBe(0);
      }),
      { numRuns: 100 },
    );
  });

  test('is released by the loser of a race, whether that held a permit or was waiting', () => {
    const log = logOf(
      function* (ctx, say) {
        function* holder(): Flow {
          const permit = yield* ctx.acquire('slots');
          try {
            yield* ctx.sleep(ms(50));
          } finally {
            permit.release();
          }
        }
        yield* ctx.race<unknown>([holder(), ctx.acquire('slots'), ctx.sleep(ms(10))]);
        (yield* ctx.acquire('slots', ms(1))).release();
        say('free');
      },
      { pools: { slots: 1 } },
    );
    expect(log).toEqual(['free']);
  });

  test('has all permits again after a crash', () => {
    const world = newWorld();
    world.node('n', {
      pools: { slots: 1 },
      actor: runner(function* (ctx, log) {
        yield* ctx.acquire('slots', ms(1));
        log('acquired');
        yield* ctx.acquire('slots');
      }),
    });
    drive(world, ms(10));
    crash(world, world.named('n'));
    restart(world, world.named('n'));
    drive(world, ms(500));
    expect(world.named('n').state).toEqual(['acquired']);
  });

  test('rejects an unknown name and an invalid size', () => {
    const take = (pools: Record<string, number>) => () =>
      logOf(
        function* (ctx) {
          yield* ctx.acquire('conections');
        },
        { pools },
      );
    expect(take({})).toThrow('n has no pool conections: its node has no `pools`');
    expect(take({ connections: 1 })).toThrow('there are connections; did you mean "connections"?');
    expect(take({ connections: 0 })).toThrow('node n.pools.connections: got 0, expected an integer of at least 1');
  });

  test('rejects a second release of a permit', () => {
    const twice = () =>
      logOf(
        function* (ctx) {
          const permit = yield* ctx.acquire('slots');
          permit.release();
          permit.release();
        },
        { pools: { slots: 1 } },
      );
    expect(twice).toThrow('a permit of slots on n is released twice');
  });
});
