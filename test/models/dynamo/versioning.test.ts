/**
 * Tests of versioning: the laws that all policies share, Dynamo's figure 3 (oracle K7), and the effects of truncating
 * clocks.
 */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { brokenMergeLaw } from '../../../sim/index.ts';
import {
  compareClocks,
  dottedVersionVectors,
  incrementClock,
  mergeClocks,
  timestamps,
  TRUNCATION_THRESHOLD,
  truncatedClock,
  vectorClocks,
  versionNumbers,
  type VectorClock,
  type Versioning,
} from '../../../models/index.ts';

const policies: readonly Versioning[] = [
  dottedVersionVectors() as Versioning,
  vectorClocks({ limit: Infinity }) as Versioning,
  timestamps() as Versioning,
  versionNumbers() as Versioning,
];

const pairs = (clock: VectorClock): string => clock.map(({ node, counter }) => `(${node},${counter})`).join(' ');

describe('Dynamo, figure 3 (K7)', () => {
  const d1 = incrementClock([], 'Sx', 1);
  const d2 = incrementClock(d1, 'Sx', 2);
  const d3 = incrementClock(d2, 'Sy', 3);
  const d4 = incrementClock(d2, 'Sz', 4);
  const d5 = incrementClock(mergeClocks(d3, d4), 'Sx', 5);

  test('clocks evolve as published', () => {
    expect([d1, d2, d3, d4, d5].map(pairs)).toEqual([
      '(Sx,1)',
      '(Sx,2)',
      '(Sx,2) (Sy,1)',
      '(Sx,2) (Sz,1)',
      '(Sx,3) (Sy,1) (Sz,1)',
    ]);
  });

  test('D3 and D4 are concurrent, and all other pairs are ordered', () => {
    expect(compareClocks(d3, d4)).toBe('concurrent');
    for (const [a, b] of [
      [d1, d2],
      [d2, d3],
      [d2, d4],
      [d3, d5],
      [d4, d5],
    ] as const) {
      expect(compareClocks(a, b)).toBe('before');
      expect(compareClocks(b, a)).toBe('after');
    }
  });

  test("replaying the figure's writes gives the siblings D3 and D4, and D5 replaces both", () => {
    const policy = vectorClocks();
    const write = (cell: typeof policy.empty, value: string, context: VectorClock, actor: string) =>
      policy.write(cell, value, context, { actor, at: 0 }) ?? cell;
    const two = write(write(policy.empty, 'D1', [], 'Sx'), 'D2', d1, 'Sx');
    const siblings = policy.merge(write(two, 'D3', d2, 'Sy'), write(two, 'D4', d2, 'Sz'));
    expect(policy.read(siblings).values).toEqual(['D3', 'D4']);
    const { context } = policy.read(siblings);
    expect(write(siblings, 'D5', context, 'Sx').map(({ clock, value }) => [value, pairs(clock)])).toEqual([
      ['D5', '(Sx,3) (Sy,1) (Sz,1)'],
    ]);
  });
});

describe('a truncated clock', () => {
  const grown = (nodes: number): VectorClock =>
    Array.from({ length: nodes }, (_, i) => i).reduce<VectorClock>(
      (clock, i) => incrementClock(clock, `S${String(i).padStart(2, '0')}`, i),
      [],
    );

  test('keeps the ten most recently updated pairs', () => {
    expect(TRUNCATION_THRESHOLD).toBe(10);
    expect(truncatedClock(grown(10), TRUNCATION_THRESHOLD)).toEqual(grown(10));
    const kept = truncatedClock(grown(12), TRUNCATION_THRESHOLD);
    expect(kept.map(({ node }) => node)).toEqual(
      grown(12)
        .slice(2)
        .map(({ node }) => node),
    );
  });

  test('can make a descendant look concurrent: a false sibling', () => {
    const policy = vectorClocks({ limit: 2 });
    const write = (cell: typeof policy.empty, value: string, actor: string, at: number) =>
      policy.write(cell, value, policy.read(cell).context, { actor, at }) ?? cell;
    const first = write(policy.empty, 'first', 'a', 1);
    const last = write(write(write(first, 'second', 'b', 2), 'third', 'c', 3), 'fourth', 'd', 4);
    // Each writer has read the previous write, so nothing here is concurrent.
    expect(policy.read(policy.merge(first, last)).values).toEqual(['first', 'fourth']);
    const unbounded = vectorClocks({ limit: Infinity });
    const context = incrementClock(incrementClock([], 'a', 1), 'b', 2);
    const whole = unbounded.write([], 'third', context, { actor: 'c', at: 3 }) ?? [];
    expect(unbounded.read(unbounded.merge(first, whole)).values).toEqual(['third']);
  });

  test('can make a concurrent version look like an ancestor: a lost update', () => {
    // Ten nodes write in sequence. Then a node with a slow clock and one of the ten write concurrently.
    const lastTwo = (limit: number): readonly unknown[] => {
      const policy = vectorClocks({ limit });
      const cell = [{ clock: grown(10).map((entry) => ({ ...entry, at: entry.at + 10 })), value: 'base' }];
      const { context } = policy.read(cell);
      const slow = policy.write(cell, 'slow', context, { actor: 'slow', at: 1 }) ?? [];
      const other = policy.write(cell, 'other', context, { actor: 'S00', at: 20 }) ?? [];
      return policy.read(policy.merge(slow, other)).values.toSorted();
    };
    expect(lastTwo(Infinity)).toEqual(['other', 'slow']);
    expect(lastTwo(TRUNCATION_THRESHOLD)).toEqual(['other']);
  });

  test.each([0, -1, 1.5, Number.NaN])('rejects a limit of %p', (limit) => {
    expect(() => vectorClocks({ limit })).toThrow(
      `vectorClocks.limit: got ${limit}, expected an integer of at least 1, or Infinity`,
    );
  });
});

/** A step on three replicas that never lose data: a write with a context read from some replica, or a merge. */
type Step = { readonly replica: number; readonly read?: number; readonly from?: number };
const steps = fc.array(
  fc.oneof(
    fc.record({ replica: fc.nat(2), read: fc.nat(2) }),
    fc.record({ replica: fc.nat(2), from: fc.nat(2) }),
  ) as fc.Arbitrary<Step>,
  { maxLength: 12 },
);

interface Played {
  readonly cells: unknown[];
  /** For each value, all the values that it supersedes, directly or transitively. */
  readonly history: Map<string, ReadonlySet<string>>;
}

/** Runs the steps with the replicas as actors. Each writes locally, with its own context or another replica's. */
function play(
  policy: Versioning,
  sequence: readonly Step[],
  actorOf = (replica: number, _n: number) => `r${replica}`,
): Played {
  const cells: unknown[] = [policy.empty, policy.empty, policy.empty];
  const history = new Map<string, ReadonlySet<string>>();
  sequence.forEach(({ replica, read, from }, n) => {
    if (from !== undefined) {
      cells[replica] = policy.merge(cells[replica], cells[from]);
      return;
    }
    const { values, context } = policy.read(cells[read ?? 0]);
    const cell = policy.write(cells[replica], `v${n}`, context, { actor: actorOf(replica, n), at: n });
    if (cell === undefined) return;
    cells[replica] = cell;
    const seen = (values as string[]).flatMap((value) => [value, ...(history.get(value) ?? [])]);
    history.set(`v${n}`, new Set(seen));
  });
  return { cells, history };
}

describe.each(policies.map((policy) => ({ name: policy.name, policy })))('$name', ({ policy }) => {
  test('merge is commutative, associative and idempotent', async () => {
    const laws = {
      merge: (a: unknown, b: unknown) => policy.merge(a, b),
      textOf: (cell: unknown) => policy.textOf(cell),
    };
    await fc.assert(
      fc.property(steps, (sequence) => {
        const { cells } = play(policy, sequence);
        expect(brokenMergeLaw(laws, cells[0], cells[1], cells[2])).toBeUndefined();
      }),
    );
  });

  test('compare agrees with merge, and textOf distinguishes cells', async () => {
    await fc.assert(
      fc.property(steps, (sequence) => {
        const [a, b] = play(policy, sequence).cells;
        const both = policy.textOf(policy.merge(a, b));
        const order = policy.compare(a, b);
        expect(both === policy.textOf(b)).toBe(order === 'before' || order === 'equal');
        expect(both === policy.textOf(a)).toBe(order === 'after' || order === 'equal');
      }),
    );
  });

  test('a write replaces the versions in its context and comes after the previous cell', async () => {
    await fc.assert(
      fc.property(steps, (sequence) => {
        const [cell] = play(policy, sequence).cells;
        const written = policy.write(cell, 'new', policy.read(cell).context, { actor: 'w', at: 1_000 });
        expect(written).toBeDefined();
        expect(policy.read(written).values).toEqual(['new']);
        expect(policy.compare(cell, written)).toBe('before');
      }),
    );
  });
});

describe('concurrent updates', () => {
  /** Returns the values that no other value in `all` supersedes. */
  const unseen = ({ history }: Played, all: readonly string[]): string[] =>
    all.filter((value) => !all.some((other) => history.get(other)?.has(value) === true)).toSorted();

  test('are all kept by dotted version vectors, even through one coordinator', async () => {
    const policy = dottedVersionVectors() as Versioning;
    await fc.assert(
      fc.property(steps, (sequence) => {
        const played = play(policy, sequence);
        const merged = played.cells.reduce((a, b) => policy.merge(a, b));
        expect((policy.read(merged).values as string[]).toSorted()).toEqual(unseen(played, [...played.history.keys()]));
      }),
    );
  });

  test('are all kept by vector clocks when each writer is a separate actor', async () => {
    const policy = vectorClocks({ limit: Infinity }) as Versioning;
    await fc.assert(
      fc.property(steps, (sequence) => {
        const played = play(policy, sequence, (replica, n) => `r${replica}.${n}`);
        const merged = played.cells.reduce((a, b) => policy.merge(a, b));
        expect((policy.read(merged).values as string[]).toSorted()).toEqual(unseen(played, [...played.history.keys()]));
      }),
    );
  });

  const twoWritersOneCoordinator = (policy: Versioning): readonly unknown[] => {
    const { context } = policy.read(policy.empty);
    const by = { actor: 'Sx', at: 1 };
    const first = policy.write(policy.empty, 'first', context, by);
    return policy.read(policy.write(first, 'second', context, by) ?? first).values;
  };

  test('through one coordinator are kept by dots, lost by plain clocks and timestamps, and rejected by version numbers', () => {
    expect(twoWritersOneCoordinator(dottedVersionVectors() as Versioning)).toEqual(['first', 'second']);
    expect(twoWritersOneCoordinator(vectorClocks() as Versioning)).toEqual(['second']);
    expect(twoWritersOneCoordinator(timestamps() as Versioning)).toEqual(['second']);
    expect(twoWritersOneCoordinator(versionNumbers() as Versioning)).toEqual(['first']);
  });
});
