import { describe, expect, test } from '@jest/globals';
import { ms, s } from '../../sim/base/time.ts';
import { crash as crashFault, isolate, restart as restartFault } from '../../sim/faults/constructors/index.ts';
import type { Fault } from '../../sim/faults/core/fault.ts';
import { Injector } from '../../sim/faults/inject/injector.ts';
import { schedule } from '../../sim/faults/core/schedule.ts';
import { defineActor } from '../../sim/world/actors/actor.ts';
import type { SupervisorOptions } from '../../sim/world/nodes/supervisor.ts';
import { drive, newWorld, runner } from '../support/bare-world.ts';

const database = defineActor<object, { hello(p: object): void }>({
  role: 'database',
  init: () => ({}),
  on: { hello: () => undefined },
});

/**
 * Runs an application that calls its database at start-up and every second, and exits on failure. Returns its start
 * times in ms.
 */
function startsUnder(faults: readonly Fault[], supervisor?: SupervisorOptions, until = s(200)): number[] {
  const starts: number[] = [];
  const world = newWorld();
  const to = world.node('db', { actor: database });
  world.node('app', {
    ...(supervisor === undefined ? {} : { supervisor }),
    actor: runner(function* (ctx) {
      starts.push(world.now / 1_000);
      for (;;) {
        try {
          yield* ctx.call(to, 'hello', {}, { timeout: ms(900) });
        } catch {
          ctx.exit('no database');
          return;
        }
        yield* ctx.sleep(s(1));
      }
    }),
  });
  const injector = new Injector(world, schedule(faults));
  world.start();
  injector.arm();
  drive(world, until);
  return starts;
}

describe('a process that exits', () => {
  const outage = isolate({ node: 'db', at: 0, for: '35s' });

  test('is down for longer than its dependency, because of the supervisor’s backoff', () => {
    // The backoff is 10 s, 20 s and 40 s, each preceded by a 0.9 s call and followed by a 0.1 s boot.
    expect(startsUnder([outage], {})).toEqual([0, 11_000, 32_000, 73_000]);
    expect(startsUnder([outage], { first: '10s', factor: 1 })).toEqual([0, 11_000, 22_000, 33_000, 44_000]);
    expect(startsUnder([outage], { max: '15s' })).toEqual([0, 11_000, 27_000, 43_000]);
  });

  test('has its backoff reset after it has run for a while', () => {
    const later = isolate({ node: 'db', at: '100s', for: '5s' });
    const restarts = (forgetAfter: string): number => startsUnder([outage, later], { forgetAfter }).at(-1) as number;
    expect(restarts('20s')).toBeLessThan(113_000);
    expect(restarts('60s')).toBeGreaterThan(180_000);
  });

  test('stays down without a supervisor, until a restart fault', () => {
    expect(startsUnder([outage])).toEqual([0]);
    expect(startsUnder([outage, restartFault({ node: 'app', at: '50s' })])).toEqual([0, 50_100]);
  });

  test('is not started while its machine is down', () => {
    const down = crashFault({ node: 'app', at: '5s', for: '60s' });
    expect(startsUnder([outage, down], {})).toEqual([0, 65_100]);
  });

  test('keeps even unsynced writes, which a machine crash may lose', () => {
    const found: unknown[] = [];
    const world = newWorld();
    const writer = defineActor<object, object>({
      role: 'writer',
      init: () => ({}),
      recover(disk) {
        found.push(disk.read('note'));
        return {};
      },
      start(_state, ctx) {
        ctx.disk.write('note', found.length);
        if (found.length < 2) ctx.exit('to see');
      },
    });
    world.node('n', { actor: writer, disk: { crashKeeps: 'nothing' }, supervisor: { first: '1s' } });
    const injector = new Injector(world, schedule([restartFault({ node: 'n', at: '10s' })]));
    injector.arm();
    drive(world, s(20));
    expect(found).toEqual([0, 1, undefined]);
  });

  test('during an fsync can fsync again after its restart', () => {
    const world = newWorld();
    world.node('n', {
      disk: { fsync: '5ms' },
      supervisor: { first: '1s' },
      actor: runner(function* (ctx, log) {
        const isSecond = ctx.disk.read('lives') === 1;
        ctx.disk.write('lives', isSecond ? 2 : 1);
        if (!isSecond) ctx.exit('at once');
        yield* ctx.disk.fsync();
        log(`synced, ${ctx.disk.unsynced} left`);
      }),
    });
    drive(world, s(5));
    expect(world.named('n').state).toEqual(['synced, 0 left']);
  });

  test('rejects an invalid backoff', () => {
    expect(() => startsUnder([], { factor: 0.5 })).toThrow('node app.supervisor.factor: got 0.5');
    expect(() => startsUnder([], { first: '10s', max: '5s' })).toThrow('node app.supervisor.max: got "5s"');
    expect(() => startsUnder([], { first: '10s', max: '5s' })).toThrow('node app.supervisor.max: got "5s"');
    expect(() => startsUnder([], { frist: '1s' } as SupervisorOptions)).toThrow('frist');
  });
});
