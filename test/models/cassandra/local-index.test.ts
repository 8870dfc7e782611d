import { expect, test } from '@jest/globals';
import { isolate, ms, s, type CallError, type Fault, type Flow } from '../../../sim/index.ts';
import {
  cassandraNode,
  simpleStrategy,
  type CassandraProtocol,
  type ConsistencyLevel,
  type FoundRow,
} from '../../../models/index.ts';
import type { CassandraState } from '../../../models/cassandra/cassandra-state.ts';
import { statesAfter } from '../dynamo/states-after.ts';

interface Ask {
  write(key: string, city: string | null): Flow;
  /** Returns the keys that the node finds, or the error code. */
  find(city: string, level: ConsistencyLevel, node?: number): Flow<readonly string[] | string>;
  until(at: number): Flow;
}

/** Runs six nodes with a replication factor of 3 and an index on the city. */
function asked(script: (ask: Ask) => Flow, faults: readonly Fault[] = []): void {
  statesAfter<CassandraState, CassandraProtocol>({
    duration: s(6),
    place(world, nodes) {
      const indexes = { city: ({ city }: { readonly city: string }) => city };
      const strategy = simpleStrategy(3);
      const actor = cassandraNode({ nodes, strategy, indexes, ranges: 16, handOffEvery: 'never' });
      for (const node of nodes) world.node(node, { actor });
    },
    script: ({ ctx, at, until }) =>
      script({
        *write(key, city) {
          yield* ctx.call(at(1), 'write', { key, value: city === null ? null : { city }, level: 'QUORUM' });
        },
        *find(city, level, node = 2) {
          try {
            const { rows } = yield* ctx.call(at(node), 'find', { index: 'city', value: city, level });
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

const PEOPLE = Array.from({ length: 12 }, (_, i) => `p${String(i + 1).padStart(2, '0')}`);

test('an index query finds rows on any node, and omits deleted rows', () => {
  const found: unknown[] = [];
  asked(function* (ask) {
    for (const [i, key] of PEOPLE.entries()) yield* ask.write(key, i % 3 === 0 ? 'oslo' : 'rome');
    yield* ask.write('p04', null);
    found.push(yield* ask.find('oslo', 'QUORUM'), yield* ask.find('paris', 'QUORUM'));
  });
  expect(found).toEqual([['p01', 'p07', 'p10'], []]);
});

test('at QUORUM, a stale replica neither matches a row by its old value nor hides it', () => {
  const found: unknown[] = [];
  asked(
    function* (ask) {
      for (const key of PEOPLE) yield* ask.write(key, 'oslo');
      yield* ask.until(s(2));
      for (const key of PEOPLE) yield* ask.write(key, 'rome');
      yield* ask.until(s(4));
      for (const node of [2, 3, 6]) {
        found.push(yield* ask.find('oslo', 'QUORUM', node));
        found.push(((yield* ask.find('rome', 'QUORUM', node)) as string[]).length);
      }
    },
    [isolate({ node: 'n3', at: ms(1_500), for: s(1.5) })],
  );
  expect(found).toEqual([[], 12, [], 12, [], 12]);
});

test('an index query must cover all ranges, so it can fail with two of six nodes down despite three replicas', () => {
  const found: unknown[] = [];
  asked(
    function* (ask) {
      yield* ask.write('p01', 'oslo');
      yield* ask.until(s(2));
      // The first request detects the outage.
      yield* ask.find('oslo', 'ALL');
      found.push(yield* ask.find('oslo', 'ALL'), yield* ask.find('oslo', 'ONE'));
    },
    ['n5', 'n6'].map((node) => isolate({ node, at: ms(1_500), for: s(4) })),
  );
  expect(found).toEqual([expect.stringMatching(/unavailable|no-quorum/), ['p01']]);
});
