/** Tests of the Cassandra-style store: replica placement, consistency levels, row versions and tombstone purging. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { CallError, ConfigError, crash, ms, partition, run, s, type Fault, type Flow } from '../../../sim/index.ts';
import {
  cassandraNode,
  hashRing,
  networkTopologyStrategy,
  rowClient,
  simpleStrategy,
  type CassandraOptions,
  type CassandraProtocol,
  type ConsistencyLevel,
  type RowClientOptions,
} from '../../../models/index.ts';
import type { CassandraState } from '../../../models/cassandra/cassandra-state.ts';
import { isMet, required } from '../../../models/cassandra/consistency-level.ts';
import { rowVersions, type RowCell } from '../../../models/cassandra/row-versions.ts';
import zombieRowDesigns from '../../../scenarios/zombie-row.ts';
import { statesAfter, type Reported } from '../dynamo/states-after.ts';
import { designOf } from '../../support/design.ts';

const zombieRow = designOf(zombieRowDesigns, 'zombie-row');

const datacentreOf = (node: string): string => (node.startsWith('e') ? 'east' : 'west');

describe('replication strategies', () => {
  const places = fc
    .array(fc.tuple(fc.constantFrom('east', 'west', 'north'), fc.constantFrom('r1', 'r2', 'r3', 'r4')), {
      minLength: 1,
      maxLength: 14,
    })
    .map((list) => Object.fromEntries(list.map(([datacentre, rack], i) => [`n${i}`, { datacentre, rack }])));

  test("NetworkTopologyStrategy places each data centre's replicas on distinct nodes and on as many racks as possible", async () => {
    await fc.assert(
      fc.property(places, fc.integer({ min: 1, max: 6 }), fc.string(), (nodes, wanted, key) => {
        const datacentres = [...new Set(Object.values(nodes).map(({ datacentre }) => datacentre))];
        const copies = Object.fromEntries(datacentres.map((datacentre, i) => [datacentre, Math.max(1, wanted - i)]));
        const ring = hashRing({ members: Object.keys(nodes), virtualNodes: 8 });
        const replicas = networkTopologyStrategy({ copies, places: nodes }).replicas(ring, key);
        expect(new Set(replicas).size).toBe(replicas.length);
        expect(replicas).toEqual(ring.owners(key, ring.members.length).filter((node) => replicas.includes(node)));
        for (const datacentre of datacentres) {
          const there = Object.keys(nodes).filter((node) => nodes[node]?.datacentre === datacentre);
          const chosen = replicas.filter((node) => there.includes(node));
          const racks = (of: readonly string[]): number => new Set(of.map((node) => nodes[node]?.rack)).size;
          expect(chosen.length).toBe(Math.min(copies[datacentre] as number, there.length));
          expect(racks(chosen)).toBe(Math.min(chosen.length, racks(there)));
        }
      }),
    );
  });

  test('SimpleStrategy takes the first nodes on the ring, whatever their location', () => {
    const ring = hashRing({ members: ['a', 'b', 'c', 'd'] });
    expect(simpleStrategy(3).replicas(ring, 'k')).toEqual(ring.owners('k', 3));
    expect(simpleStrategy(9).replicas(ring, 'k').toSorted()).toEqual(['a', 'b', 'c', 'd']);
  });

  test('reject zero replicas, and a data centre without nodes', () => {
    expect(() => simpleStrategy(0)).toThrow(ConfigError);
    expect(() => networkTopologyStrategy({ copies: { east: 1 }, places: {} })).toThrow(ConfigError);
  });
});

describe('consistency levels', () => {
  const replicas = ['e1', 'e2', 'e3', 'w1', 'w2', 'w3'];
  const shares = (level: ConsistencyLevel) => required(level, replicas, datacentreOf, 'east');

  test.each([
    ['ONE', [], ['w3']],
    ['TWO', ['w3'], ['e1', 'w3']],
    ['THREE', ['e1', 'w3'], ['e1', 'w2', 'w3']],
    ['LOCAL_ONE', ['w1', 'w2', 'w3'], ['e2']],
    ['QUORUM', ['e1', 'e2', 'e3'], ['e1', 'e2', 'e3', 'w1']],
    ['LOCAL_QUORUM', ['e1', 'w1', 'w2', 'w3'], ['e1', 'e3']],
    ['EACH_QUORUM', ['e1', 'e2', 'e3', 'w1'], ['e1', 'e2', 'w2', 'w3']],
    ['ALL', ['e1', 'e2', 'e3', 'w1', 'w2'], replicas],
  ] as const)('%s: %j are too few, %j are enough', (level, few, enough) => {
    expect(isMet(shares(level), few)).toBe(false);
    expect(isMet(shares(level), enough)).toBe(true);
  });

  test('overlapping levels share a replica, whichever replicas respond', async () => {
    const pairs = [
      ['QUORUM', 'QUORUM'],
      ['LOCAL_QUORUM', 'LOCAL_QUORUM'],
      ['EACH_QUORUM', 'LOCAL_QUORUM'],
      ['ALL', 'ONE'],
    ] as const;
    await fc.assert(
      fc.property(fc.subarray(replicas), fc.subarray(replicas), fc.constantFrom(...pairs), (a, b, [write, read]) => {
        if (isMet(shares(write), a) && isMet(shares(read), b)) expect(a.some((node) => b.includes(node))).toBe(true);
      }),
    );
  });
});

describe('row versions', () => {
  const { merge, compare, textOf, read } = rowVersions();
  const cells: fc.Arbitrary<RowCell> = fc.oneof(
    fc.constant(null),
    fc.record({
      at: fc.integer({ min: 1, max: 3 }),
      value: fc.constantFrom(null, 'a', 'b'),
      takenAt: fc.integer({ min: 1, max: 2 }),
    }),
  );

  test('merge commutatively, associatively and idempotently', async () => {
    await fc.assert(
      fc.property(cells, cells, cells, (a, b, c) => {
        expect(merge(a, b)).toEqual(merge(b, a));
        expect(merge(merge(a, b), c)).toEqual(merge(a, merge(b, c)));
        expect(merge(a, a)).toEqual(a);
        expect(textOf(a) === textOf(b)).toBe(compare(a, b) === 'equal');
      }),
    );
  });

  test('on equal timestamps, a deletion beats a value and the greater value wins', () => {
    const at = (value: unknown): RowCell => ({ at: 5, value, takenAt: 1 });
    expect(merge(at('z'), at(null))).toEqual(at(null));
    expect(merge(at('b'), at('a'))).toEqual(at('b'));
    expect(merge({ at: 6, value: 'a', takenAt: 0 }, at(null))?.value).toBe('a');
    expect(read(at(null)).values).toEqual([]);
  });
});

interface Ask {
  write(node: number, value: unknown, level: ConsistencyLevel, timestamp?: number): Flow<string>;
  read(node: number, level: ConsistencyLevel): Flow<unknown>;
  until(at: number): Flow;
}

/**
 * Runs n1 … n3 in the east and n4 … n6 in the west, with three replicas in each data centre, and returns their final
 * states.
 */
function stored(script: (ask: Ask) => Flow, options: Partial<CassandraOptions> = {}, faults: readonly Fault[] = []) {
  const states = statesAfter<CassandraState, CassandraProtocol>({
    duration: s(6),
    place(world, nodes) {
      const places = Object.fromEntries(
        nodes.map(({ id }, i) => [id, { datacentre: i < 3 ? 'east' : 'west', rack: id }]),
      );
      const strategy = networkTopologyStrategy({ copies: { east: 3, west: 3 }, places });
      const actor = cassandraNode({ nodes, places, strategy, ranges: 1, ...options });
      for (const node of nodes) world.node(node, { actor });
    },
    script: (told) => script(asking(told)),
    faults,
  });
  return [...states.values()];
}

const asking = ({ ctx, at, until }: Reported<CassandraProtocol>): Ask => ({
  *write(node, value, level, timestamp) {
    const request = { key: 'k', value, level };
    try {
      yield* ctx.call(at(node), 'write', timestamp === undefined ? request : { ...request, timestamp });
      return 'ok';
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      return `${error.code}${error.definite ? '' : '?'}`;
    }
  },
  *read(node, level) {
    return (yield* ctx.call(at(node), 'read', { key: 'k', level })).value;
  },
  until,
});

const EAST = ['n1', 'n2', 'n3', 'c1'];
const apart = (from: number, length: number): Fault => partition({ at: from, for: length, groups: [EAST, ['*']] });

describe('the store', () => {
  test('with the other data centre unreachable, meets LOCAL_QUORUM and ONE and rejects levels that need it', () => {
    const said: unknown[] = [];
    stored(
      function* (ask) {
        yield* ask.until(ms(500));
        // The first request detects the outage.
        said.push(yield* ask.write(1, 'a', 'EACH_QUORUM'));
        for (const level of ['ONE', 'LOCAL_QUORUM', 'QUORUM', 'EACH_QUORUM', 'ALL'] as const)
          said.push(`${level}: ${yield* ask.write(1, level, level)}`);
        said.push(yield* ask.read(2, 'LOCAL_QUORUM'));
      },
      { suspectFor: s(2) },
      [apart(ms(400), s(2))],
    );
    expect(said).toEqual([
      'no-quorum?',
      'ONE: ok',
      'LOCAL_QUORUM: ok',
      'QUORUM: unavailable',
      'EACH_QUORUM: unavailable',
      'ALL: unavailable',
      'LOCAL_QUORUM',
    ]);
  });

  test('reads at EACH_QUORUM see LOCAL_QUORUM writes from either data centre, and need both', () => {
    const said: unknown[] = [];
    const between = (at: number, length: number): Fault =>
      partition({
        at,
        for: length,
        groups: [
          ['n1', 'n2', 'n3'],
          ['n4', 'n5', 'n6'],
        ],
      });
    stored(
      function* (ask) {
        yield* ask.until(ms(500));
        said.push(yield* ask.write(5, 'west', 'LOCAL_QUORUM'));
        yield* ask.until(ms(1_001));
        said.push(yield* ask.read(1, 'EACH_QUORUM'));
        yield* ask.until(s(3));
        try {
          yield* ask.read(1, 'EACH_QUORUM');
        } catch (error) {
          said.push((error as CallError).code);
        }
      },
      { suspectFor: ms(100) },
      [between(ms(400), ms(600)), between(ms(2_500), s(2))],
    );
    expect(said).toEqual(['ok', 'west', 'no-quorum']);
  });

  const west = networkTopologyStrategy({
    copies: { west: 3 },
    places: Object.fromEntries(
      ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'].map((id, i) => [id, { datacentre: i < 3 ? 'east' : 'west', rack: id }]),
    ),
  });

  test('a write at ANY succeeds once a hint is stored, and is readable after hinted handoff', () => {
    const said: unknown[] = [];
    stored(
      function* (ask) {
        yield* ask.until(ms(500));
        // The first request detects the outage.
        yield* ask.write(1, 'a', 'ALL');
        said.push(yield* ask.write(1, 'b', 'ONE'), yield* ask.write(1, 'c', 'ANY'));
        yield* ask.until(s(5));
        said.push(yield* ask.read(5, 'ALL'));
      },
      { strategy: west, suspectFor: s(1) },
      [apart(ms(400), s(1.5))],
    );
    expect(said).toEqual(['unavailable', 'ok', 'c']);
  });

  test('a write at ANY whose replicas all time out succeeds with a hint', () => {
    const said = [];
    const script = function* (ask) {
      yield* ask.until(ms(500));
      said.push(yield* ask.write(1, 'a', 'ANY'));
    };
    stored(script, { strategy: west }, [apart(ms(400), s(4))]);
    expect(said).toEqual(['ok']);
  });

  test('delivers hints to replicas that return within the hint window', () => {
    const script = function* (ask: Ask): Flow {
      yield* ask.until(ms(500));
      yield* ask.write(1, 'a', 'ONE');
      yield* ask.until(s(2));
      yield* ask.write(1, 'b', 'ONE');
    };
    const west = (hintWindow: CassandraOptions['hintWindow'] & string) =>
      stored(script, { hintWindow }, [apart(ms(400), s(3))])
        .slice(3)
        .map(({ cells }) => (cells['k']?.cell as RowCell)?.value);
    expect(west('3s')).toEqual(['b', 'b', 'b']);
    expect(west('1s')).toEqual(['a', 'a', 'a']);
    expect(west('never')).toEqual([undefined, undefined, undefined]);
  });

  test('acknowledges but ignores a later write with an older timestamp', () => {
    let found: unknown;
    stored(function* (ask) {
      yield* ask.write(1, 'new', 'ALL', 1_000);
      expect(yield* ask.write(2, 'old', 'ALL', 999)).toBe('ok');
      found = yield* ask.read(5, 'QUORUM');
    });
    expect(found).toBe('new');
  });

  test('keeps a tombstone for gc_grace and then purges it', () => {
    const script = function* (ask: Ask): Flow {
      yield* ask.write(1, 'a', 'ALL');
      yield* ask.until(s(3));
      yield* ask.write(1, null, 'ALL');
      expect(yield* ask.read(4, 'QUORUM')).toBeNull();
    };
    const cells = (options: Partial<CassandraOptions>) =>
      stored(script, options).map((state) => state.cells['k']?.cell);
    expect(cells({ gcGrace: s(2) })).toEqual(Array.from({ length: 6 }, () => undefined));
    expect(cells({ gcGrace: s(4) })).toEqual(Array.from({ length: 6 }, () => expect.objectContaining({ value: null })));
  });

  test('with purge: repaired, keeps tombstones while a replica misses the repairs', () => {
    const script = function* (ask: Ask): Flow {
      yield* ask.write(1, 'a', 'ALL');
      yield* ask.until(s(1));
      yield* ask.write(1, null, 'QUORUM');
    };
    const kept = (faults: readonly Fault[]): number =>
      stored(script, { gcGrace: ms(500), purge: 'repaired', repairEvery: ms(300), hintWindow: 'never' }, faults).filter(
        (state) => state.cells['k'] !== undefined,
      ).length;
    expect(kept([])).toBe(0);
    expect(kept([crash({ node: 'n6', at: ms(700), for: s(2) })])).toBe(0);
    expect(kept([crash({ node: 'n6', at: ms(700), for: s(6) })])).toBeGreaterThanOrEqual(5);
  });

  test('a deletion survives an outage shorter than gc_grace, but not a longer one', () => {
    const statusOf = (faultFor: string, gcGrace: string): string =>
      run(zombieRow, { seed: 'zombie-row', params: { faultFor, gcGrace } }).status;
    expect(statusOf('4500ms', '1s')).toBe('violated');
    expect(statusOf('1s', '9s')).toBe('held');
  });

  test.each([
    [{ gcGrace: '-1s' }, 'gcGrace'],
    [{ compactEvery: '0s' }, 'compactEvery'],
    [{ repairEvery: '0s' }, 'repairEvery'],
    [{ ranges: 0 }, 'ranges'],
    [{ purge: 'repair' }, 'cassandra.purge: got "repair", expected one of after-grace, repaired'],
    [{ strategy: 'SimpleStrategy' }, 'cassandra.strategy: got "SimpleStrategy", expected simpleStrategy'],
    [{ fsync: 'on' }, 'dynamo.fsync: got "on", expected one of always, group, never'],
  ])('rejects %j', (options, message) => {
    expect(() => stored(function* () {}, options as Partial<CassandraOptions>)).toThrow(message);
  });

  test.each([
    ['no places', undefined, undefined],
    ['another data centre', { datacentre: 'west', rack: 'r' }, '{"datacentre":"west","rack":"r"}'],
    ['another rack', { datacentre: 'east', rack: 'q' }, '{"datacentre":"east","rack":"q"}'],
  ])('rejects %s than its strategy has', (_what, own, shown) => {
    const strategy = networkTopologyStrategy({
      copies: { east: 1 },
      places: { n1: { datacentre: 'east', rack: 'r' } },
    });
    const places = own && { places: { n1: own } };
    expect(() => cassandraNode({ nodes: [{ id: 'n1', index: 0 }], strategy, ...places })).toThrow(
      `cassandra.places.n1: got ${shown}, expected the same place as in the strategy: {"datacentre":"east","rack":"r"}`,
    );
  });
});

test.each([
  [{ readLevel: 'FOUR' }, 'rowClient.readLevel: got "FOUR", expected one of ONE, TWO'],
  [{ readLevel: 'ANY' }, 'a level for reads: ANY is for writes'],
  [{ writeLevel: 'LOCAL' }, 'rowClient.writeLevel: got "LOCAL", expected one of ONE, TWO'],
  [{ timestamps: 'server' }, 'rowClient.timestamps: got "server", expected one of client, coordinator'],
  [{ timeout: 0 }, 'rowClient.timeout: got 0, expected a duration above 0'],
])('a client rejects %j', (options, message) => {
  const right = { nodes: [{ id: 'n1', index: 0 }], reads: ['x'], readLevel: 'ONE', writeLevel: 'EACH_QUORUM' } as const;
  expect(() => rowClient(right)).not.toThrow();
  expect(() => rowClient({ ...right, ...options } as RowClientOptions)).toThrow(message);
});
