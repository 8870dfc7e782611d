import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { crash, isolate, ms, s, type CallError, type Fault, type Flow } from '../../../sim/index.ts';
import { cassandraNode, simpleStrategy, type CassandraProtocol, type FoundRow } from '../../../models/index.ts';
import type { CassandraState } from '../../../models/cassandra/cassandra-state.ts';
import { statesAfter } from '../dynamo/states-after.ts';

interface Message {
  readonly room: string;
  readonly at: number;
}

interface Ask {
  write(key: string, value: Message | null): Flow;
  /** Returns the keys of a room's messages, oldest first, or the error code. */
  room(name: string, node?: number): Flow<readonly string[] | string>;
  until(at: number): Flow;
}

/** Runs six nodes with a replication factor of 3. Messages are keyed by id, with a view by room and time. */
function asked(script: (ask: Ask) => Flow, faults: readonly Fault[] = []): void {
  const rooms = { partition: ({ room }: Message) => room, order: ({ at }: Message) => at };
  statesAfter<CassandraState, CassandraProtocol>({
    duration: s(6),
    place(world, nodes) {
      const actor = cassandraNode({ nodes, strategy: simpleStrategy(3), views: { rooms }, ranges: 16 });
      for (const node of nodes) world.node(node, { actor });
    },
    script: ({ ctx, at, until }) =>
      script({
        *write(key, value) {
          yield* ctx.call(at(1), 'write', { key, value, level: 'QUORUM' });
        },
        *room(partition, node = 2) {
          try {
            const { rows } = yield* ctx.call(at(node), 'view', { view: 'rooms', partition, level: 'QUORUM' });
            return rows.map(({ key }: FoundRow) => key);
          } catch (error) {
            return (error as CallError).code;
          }
        },
        until,
      }),
    faults,
  });
}

test('a view repartitions and sorts the rows, after a short delay', () => {
  const found: unknown[] = [];
  asked(function* (ask) {
    yield* ask.write('c', { room: 'cats', at: 1 });
    yield* ask.write('a', { room: 'cats', at: 3 });
    yield* ask.write('b', { room: 'dogs', at: 2 });
    yield* ask.write('d', { room: 'cats', at: 2 });
    found.push(yield* ask.room('cats'));
    yield* ask.until(s(2));
    found.push(yield* ask.room('cats'), yield* ask.room('dogs'));
    yield* ask.write('a', { room: 'dogs', at: 3 });
    yield* ask.write('c', null);
    yield* ask.until(s(4));
    found.push(yield* ask.room('cats'), yield* ask.room('dogs'));
  });
  expect(found[0]).not.toEqual(['c', 'd', 'a']);
  expect(found.slice(1)).toEqual([['c', 'd', 'a'], ['b'], ['d'], ['b', 'a']]);
});

test('a view catches up after its base replicas crash', () => {
  const found: unknown[] = [];
  asked(
    function* (ask) {
      for (const [at, key] of ['x', 'y', 'z'].entries()) yield* ask.write(key, { room: 'cats', at });
      yield* ask.until(s(4));
      found.push(yield* ask.room('cats', 3));
    },
    ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'].map((node) => crash({ node, at: ms(200), for: ms(300) })),
  );
  expect(found).toEqual([['x', 'y', 'z']]);
});

test('a view converges on the base rows after any sequence of writes', async () => {
  const writes = fc.array(
    fc.record({ key: fc.constantFrom('a', 'b', 'c'), room: fc.constantFrom('cats', 'dogs', null) }),
    { maxLength: 12 },
  );
  await fc.assert(
    fc.property(writes, (all) => {
      const rows = new Map<string, string | null>();
      const found: unknown[] = [];
      asked(function* (ask) {
        for (const [at, { key, room }] of all.entries()) {
          yield* ask.write(key, room === null ? null : { room, at });
          rows.delete(key);
          rows.set(key, room);
        }
        yield* ask.until(s(3));
        for (const room of ['cats', 'dogs']) found.push(yield* ask.room(room));
      });
      const expected = ['cats', 'dogs'].map((room) => [...rows].flatMap(([key, in_]) => (in_ === room ? [key] : [])));
      expect(found).toEqual(expected);
    }),
    { numRuns: 15 },
  );
});

test('a partition is readable while a node is down, and an unknown view is rejected', () => {
  const found: unknown[] = [];
  asked(
    function* (ask) {
      yield* ask.write('x', { room: 'cats', at: 1 });
      yield* ask.until(s(3));
      found.push(yield* ask.room('cats'), yield* ask.room('cats'));
    },
    [isolate({ node: 'n6', at: s(2), for: s(3) })],
  );
  expect(found[1]).toEqual(['x']);
  expect(() =>
    cassandraNode({
      nodes: [{ id: 'n1', index: 0 }],
      strategy: simpleStrategy(3),
      views: { rooms: { partitoin: 1 } as never },
    }),
  ).toThrow(/cassandra\.views\.rooms/);
});
