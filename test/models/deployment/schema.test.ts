import { describe, expect, test } from '@jest/globals';
import { constant, ms, s } from '../../../sim/index.ts';
import { crash, restart } from '../../../sim/world/nodes/lifecycle.ts';
import {
  columnTable,
  flagStore,
  rolling,
  schemaChange,
  versionedServer,
  type ColumnTableProtocol,
  type SchemaChangeState,
} from '../../../models/index.ts';
import { drive, newWorld, runner } from '../../support/bare-world.ts';

describe('a table whose columns change', () => {
  /** Returns the result of each call, with a crash of the table before the last one. */
  function said(calls: readonly (readonly [keyof ColumnTableProtocol, object])[]) {
    const world = newWorld();
    const table = world.node('table', { actor: columnTable({ columns: ['name'] }) });
    const answers: unknown[] = [];
    const asker = runner(function* (ctx) {
      for (const [message, payload] of calls) {
        if (message === calls.at(-1)?.[0]) yield* ctx.sleep(s(1));
        try {
          answers.push(yield* ctx.forward(table, message, payload));
        } catch (error) {
          answers.push((error as { code: string }).code);
        }
      }
    });
    world.node('asker', { actor: asker });
    drive(world, ms(900));
    crash(world, world.named('table'));
    restart(world, world.named('table'));
    drive(world, s(5));
    return answers;
  }

  test('rejects requests for a missing column, and keeps its data across a crash', () => {
    const write = (values: object) => ['upsert', { key: 'k', values }] as const;
    expect(
      said([
        write({ name: 1 }),
        write({ name: 2, full: 2 }),
        ['addColumn', { column: 'full' }],
        write({ name: 3, full: 3 }),
        ['dropColumn', { column: 'name' }],
        write({ name: 4 }),
        ['select', { key: 'k', column: 'full' }],
      ]),
    ).toEqual([undefined, 'no-such-column', undefined, undefined, undefined, 'no-such-column', { value: 3 }]);
  });

  test('backfills rows that differ, including those written to the old column in the meantime', () => {
    const copy = ['copyColumn', { from: 'name', to: 'full', rows: 1 }] as const;
    expect(
      said([
        ['addColumn', { column: 'full' }],
        ['upsert', { key: 'a', values: { name: 1, full: 1 } }],
        ['upsert', { key: 'a', values: { name: 2 } }],
        ['upsert', { key: 'b', values: { name: 3 } }],
        copy,
        copy,
        ['select', { key: 'a', column: 'full' }],
      ]).slice(-3),
    ).toEqual([{ left: 1 }, { left: 0 }, { value: 2 }]);
  });
});

describe('a schema migration', () => {
  const STEPS = [{ add: 'full' }, { release: 'new' }, { drop: 'name' }];

  /** Builds two servers and their table. The migration starts after a second. */
  function changing({ steps = STEPS, getsReady = true, disk = {}, ...own }) {
    const world = newWorld();
    const table = world.node('table', { actor: columnTable({ columns: ['name'] }) });
    const versions = { old: { writes: ['name'] }, new: { writes: ['full'], getsReady } };
    const server = { actor: versionedServer({ versions, version: 'old', startUp: s(1), table }) };
    const servers = ['s1', 's2'].map((name) => world.node(name, server));
    world.node('change', { disk, actor: schemaChange({ table, servers, from: 'old', at: s(1), steps, ...own }) });
    const done = () => (world.named('change').state as SchemaChangeState).done;
    return { world, done, versions: () => servers.map(({ id }) => world.named(id).state.version) };
  }

  test('resumes its current step when its controller restarts', () => {
    const { world, done } = changing({});
    drive(world, ms(1_500));
    expect(done()).toBe(1);
    crash(world, world.named('change'));
    restart(world, world.named('change'));
    drive(world, s(10));
    expect([done(), world.named('table').state.columns, world.named('s2').state.version]).toEqual([3, ['full'], 'new']);
  });

  test('does not redeploy an earlier version when a crash tears the record of the last step', () => {
    const disk = { fsync: constant(s(1)), crashKeeps: 'torn' };
    const { world, done, versions } = changing({ disk, steps: [{ release: 'new' }, { release: 'old' }] as never });
    drive(world, s(1));
    while (done() < 2) drive(world, world.now + ms(10));
    crash(world, world.named('change'));
    restart(world, world.named('change'));
    drive(world, world.now + s(2));
    expect(versions()).toEqual(['old', 'old']);
  });

  test('rolls back a version that its strategy finds bad, and stops', () => {
    const strategy = rolling({ progressDeadline: s(5), rollBack: true });
    const { world, done, versions } = changing({ getsReady: false, strategy });
    drive(world, s(60));
    expect([done(), versions()]).toEqual([1, ['old', 'old']]);
  });

  test('stops if the source column of a backfill does not exist', () => {
    const { world, done } = changing({ steps: [{ copy: { from: 'nmae', to: 'name' } }] as never });
    drive(world, s(2));
    // The backfill is not retried.
    expect([done(), world.queue.size]).toEqual([0, 0]);
  });

  test('rejects an invalid step, and a version without the options that it needs', () => {
    const ref = { id: 'x', index: 0 };
    const plan = { table: ref, servers: [ref], from: 'old', at: 0 };
    expect(() => schemaChange({ ...plan, steps: [{ rename: 'a' } as never] })).toThrow(
      'schemaChange.steps[0]: got {"rename":"a"}, expected one of add, copy, release, drop',
    );
    expect(() => schemaChange({ ...plan, steps: [{ copy: { from: 'a' } } as never] })).toThrow(
      'schemaChange.steps[0].copy.to: got undefined, expected a column',
    );
    expect(() => schemaChange({ ...plan, steps: [], strategy: 'rolling' as never })).toThrow('schemaChange.strategy');
    expect(() => versionedServer({ versions: { old: { reads: 'a' } }, version: 'old' })).toThrow(
      'versionedServer.table: got undefined, expected a value, because version old needs it',
    );
  });
});

test('flags follow their scheduled changes', () => {
  const world = newWorld();
  const switches = [
    { at: s(2), flag: 'a', isOn: false },
    { at: s(1), flag: 'a', isOn: true },
  ];
  const store = world.node('flags', { actor: flagStore({ flags: { a: true, b: false }, switches }) });
  const asker = runner(function* (ctx, log) {
    for (let i = 0; i < 2; i++) {
      log(JSON.stringify(yield* ctx.call(store, 'flags', {})));
      yield* ctx.sleep(s(2));
    }
  });
  world.node('asker', { actor: asker });
  drive(world, s(5));
  expect(world.named('asker').state).toEqual(['{"a":true,"b":false}', '{"a":false,"b":false}']);
  expect(() => flagStore({ flags: { a: true }, switches: [{ at: 0, flag: 'b', isOn: true }] })).toThrow(
    'flagStore.switches[0].flag',
  );
  expect(() => flagStore({ flags: { a: 'off' as never } })).toThrow('flagStore.flags.a: got "off", expected true or');
});
