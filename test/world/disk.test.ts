import { describe, expect, test } from '@jest/globals';
import { canonicalJson } from '../../sim/base/values/json.ts';
import { ms, s } from '../../sim/base/time.ts';
import { Trace } from '../../sim/trace/trace.ts';
import { defineActor } from '../../sim/world/actors/actor.ts';
import type { CrashKeeps } from '../../sim/world/disk/disk.ts';
import { drive, logOf, newWorld } from '../support/bare-world.ts';

describe('data on a disk', () => {
  test.each([
    ['fast', () => undefined],
    ['recorded', () => new Trace()],
  ])('is unaffected by later mutation of the state, on the %s path', (_path, traceOf) => {
    const table = Object.fromEntries(Array.from({ length: 100 }, (_, i) => [`k${i}`, { n: i }]));
    const first = { table, map: new Map([['a', [1, 2]]]), list: [{ n: 1 }], wrote: [] as string[] };
    const actor = defineActor<typeof first, object>({
      role: 'writer',
      init: () => first,
      start: (_state, ctx) => ctx.setTimer('write', 1_000),
      timers: {
        write(state, ctx) {
          for (const file of ['before', 'after']) {
            ctx.disk.write(file, state);
            state.wrote.push(canonicalJson(ctx.disk.read(file)));
            delete state.table['k7'];
            (state.table['k8'] as { n: number }).n++;
            state.map.get('a')?.push(3);
            state.list.shift();
          }
        },
      },
    });
    const world = newWorld('isolation', traceOf());
    world.node('n', { actor });
    drive(world, s(1));
    const { disk, state } = world.named('n');
    expect(['before', 'after'].map((file) => canonicalJson(disk.read(file)))).toEqual((state as typeof first).wrote);
    expect(disk.read<typeof first>('before')?.table['k8']).toEqual({ n: 8 });
    expect(disk.read<typeof first>('after')?.table['k8']).toEqual({ n: 9 });
  });

  test('is appended in time proportional to the record, not to the log', () => {
    const copiesOf = (records: number): number => {
      let copies = 0;
      const record = {
        get n() {
          return ++copies;
        },
      };
      logOf(function* (ctx) {
        for (let i = 0; i < records; i++) {
          ctx.disk.append('log', record);
          yield* ctx.disk.fsync();
        }
      });
      return copies;
    };
    expect([10, 1_000].map(copiesOf)).toEqual([10, 1_000]);
  });
});

describe('a crash reports the time from which writes are lost', () => {
  /** Makes a synced write at 1 ms and an unsynced one at 2 ms, then crashes. */
  const lostSince = (crashKeeps: CrashKeeps, op: 'write' | 'append'): number => {
    const actor = defineActor<object, object>({
      role: 'writer',
      init: () => ({}),
      start: (_state, ctx) => {
        ctx.setTimer('first', ms(1));
        ctx.setTimer('second', ms(2));
      },
      timers: {
        first(_state, ctx) {
          ctx.disk[op]('file', 1);
          ctx.spawn(
            (function* () {
              yield* ctx.disk.fsync();
            })(),
          );
        },
        second: (_state, ctx) => ctx.disk[op]('file', 2),
      },
    });
    const world = newWorld('losses');
    world.node('n', { actor, disk: { crashKeeps, fsync: 10 } });
    drive(world, ms(3));
    return world.named('n').disk.crash().lostSince;
  };

  test('the time of the first unsynced write', () => {
    expect(lostSince('nothing', 'append')).toBe(ms(2));
  });

  test('a torn log record loses only that record', () => {
    expect(lostSince('torn', 'append')).toBe(ms(2));
  });

  test('a torn overwrite loses everything', () => {
    expect(lostSince('torn', 'write')).toBe(0);
  });
});
