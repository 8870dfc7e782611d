import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import {
  btree,
  type BtreeOptions,
  type BtreeState,
  type EngineState,
  type StorageEngine,
} from '../../../models/index.ts';
import { CrashingDisk } from './crashing-disk.ts';
import { crashLaw } from './crash-property.ts';
import { driven, rest, type Driven } from './driven-engine.ts';

type Page = BtreeState['pool'] extends Map<number, infer P> ? P : never;
type Host = Driven<BtreeState>;

const reader =
  ({ state, disk }: Host) =>
  (page: number): Page => {
    const found = state.pool.get(page) ?? disk.read<Page>(`page-${page}`);
    if (found === undefined) throw new Error(`page ${page} is nowhere`);
    return found;
  };

interface Shape {
  readonly leafRows: number;
  readonly fanOut: number;
}

interface Walked {
  /** The violated invariants. */
  readonly wrong: readonly string[];
  readonly depth: number;
  /** The number of rows in each leaf. */
  readonly leaves: readonly number[];
}

const isAscending = (keys: readonly string[]): boolean =>
  keys.every((key, i) => i === 0 || (keys[i - 1] as string) < key);

function walked(host: Host, { leafRows, fanOut }: Shape): Walked {
  const read = reader(host);
  const wrong: string[] = [];
  const leaves: { page: number; depth: number; rows: number; before: number; after: number }[] = [];
  const met = new Set<number>();
  const walk = (page: number, depth: number, from: string | undefined, before: string | undefined): void => {
    const note = (what: string, holds: boolean): void => void (holds || wrong.push(`page ${page}: ${what}`));
    note('reached twice', !met.has(page));
    met.add(page);
    const contents = read(page);
    const { keys } = contents;
    const [first = from ?? ''] = keys;
    note('keys in order', isAscending(keys));
    note('keys in range', first >= (from ?? '') && (before === undefined || (keys.at(-1) ?? '') < before));
    if (contents.kind === 'leaf') {
      note('rows', keys.length <= leafRows && (depth === 1 || keys.length >= leafRows / 2));
      leaves.push({ page, depth, rows: keys.length, before: contents.before, after: contents.after });
      return;
    }
    const { children } = contents;
    note('keys and children', children.length === keys.length + 1);
    note('children', children.length <= fanOut && children.length >= (depth === 1 ? 2 : fanOut / 2));
    children.forEach((child, i) => walk(child, depth + 1, keys[i - 1] ?? from, keys[i] ?? before));
  };
  walk(host.state.tree.root, 1, undefined, undefined);
  leaves.forEach(({ page, depth, before, after }, i) => {
    if (depth !== leaves[0]?.depth) wrong.push(`page ${page}: depth`);
    if (before !== (leaves[i - 1]?.page ?? 0) || after !== (leaves[i + 1]?.page ?? 0))
      wrong.push(`page ${page}: links`);
  });
  const { next, free } = host.state.tree;
  if (met.size + free.length !== next - 1) wrong.push('pages that are neither in the tree nor free');
  return { wrong, depth: leaves[0]?.depth ?? 0, leaves: leaves.map(({ rows }) => rows) };
}

const CHANGES = fc.array(
  fc.record({ key: fc.nat(60).map(String), value: fc.option(fc.nat(9), { nil: undefined }), rests: fc.boolean() }),
  { maxLength: 80, size: 'max' },
);

test.each([
  [2, 3],
  [3, 4],
  [4, 5],
  [5, 3],
])(
  'the tree invariants hold after every change and recovery, %d rows per leaf, fan-out %d',
  async (leafRows, fanOut) => {
    const engine = btree({ leafRows, fanOut, poolPages: 10, checkpointAfter: 7 });
    await fc.assert(
      fc.property(CHANGES, (changes) => {
        let host = driven(engine);
        for (const [i, { key, value, rests }] of changes.entries()) {
          engine.write(host, [[key, value]]);
          expect(walked(host, { leafRows, fanOut }).wrong).toEqual([]);
          if (rests) rest(host);
          if (i % 10 !== 9) continue;
          host.disk.sync();
          host = driven(
            engine,
            host.disk.crashed(() => 'lost'),
          );
          expect(walked(host, { leafRows, fanOut }).wrong).toEqual([]);
        }
      }),
      { numRuns: 15 },
    );
  },
);

/** A disk that discards the log, which these tests never read. */
class Forgetful extends CrashingDisk {
  override append(): void {}
}

/** Builds a tree with the given keys. */
function grown(options: BtreeOptions, keys: Iterable<string>): Host {
  const engine = btree({ poolPages: 1_000_000, checkpointAfter: 1_000_000, protection: 'none', ...options });
  const host = driven(engine, new Forgetful());
  for (const key of keys) engine.write(host, [[key, 1]]);
  return host;
}

function* ascending(count: number): Iterable<string> {
  for (let i = 0; i < count; i++) yield String(i).padStart(8, '0');
}

/** Generates keys in pseudo-random order (xorshift, Marsaglia 2003). */
function* scattered(count: number): Iterable<string> {
  for (let i = 0, x = 1; i < count; i++) {
    x ^= x << 13;
    x ^= x >>> 17;
    x ^= x << 5;
    yield String(x >>> 0).padStart(10, '0');
  }
}

const fillOf = (host: Host): number => {
  const { leaves } = walked(host, { leafRows: 64, fanOut: 64 });
  return leaves.reduce((sum, rows) => sum + rows, 0) / (64 * leaves.length);
};

describe('[G3a] fill factor of leaves with 64 rows', () => {
  test('100,000 keys in random order @slow', () => {
    expect(Math.abs(fillOf(grown({}, scattered(100_000))) - 0.694)).toBeLessThan(0.01);
  });

  test('ascending keys', () => {
    expect(fillOf(grown({}, ascending(20_000)))).toBeCloseTo(33 / 64, 2);
  });

  test('ascending keys, when the last leaf is split at its end', () => {
    const { leaves } = { leaves: [...grown({ splitLast: 'end' }, ascending(6_400)).state.pool.values()] };
    const rows = leaves.flatMap((page) => (page.kind === 'leaf' ? [page.keys.length] : []));
    expect(rows).toEqual(rows.map(() => 64));
  });
});

test('[G3a] the height of the tree is within the bounds given by the fan-out', () => {
  for (const [fanOut, leafRows, count] of [
    [10, 10, 10_000],
    [20, 5, 8_000],
  ] as const) {
    const { depth } = walked(grown({ fanOut, leafRows }, ascending(count)), { leafRows, fanOut });
    const steps = depth - 1;
    expect(steps).toBeGreaterThanOrEqual(Math.log(count / leafRows) / Math.log(fanOut) - 1e-9);
    expect(steps).toBeLessThanOrEqual(1 + Math.log((2 * count) / leafRows) / Math.log(fanOut / 2));
  }
});

test('without torn-page protection a crash can corrupt the tree', async () => {
  const engine = btree({ leafRows: 2, fanOut: 3, poolPages: 12, checkpointAfter: 4, protection: 'none' });
  await expect(crashLaw(engine as unknown as StorageEngine<EngineState>, 200, false)).rejects.toThrow(
    'Property failed',
  );
});

test('pages outside the buffer pool are read from disk', () => {
  const engine = btree({ leafRows: 4, fanOut: 4, poolPages: 10, checkpointAfter: 5 });
  const host = driven(engine);
  for (const key of ascending(200)) {
    engine.write(host, [[key, key]]);
    rest(host);
  }
  expect(host.state.pool.size).toBeLessThanOrEqual(10);
  expect(engine.scan(host, { backwards: true }).map(([key]) => key)).toEqual([...ascending(200)].reverse());
  const before = host.state.reads;
  expect(engine.get(host, '00000007')).toBe('00000007');
  expect(host.state.reads).toBeGreaterThan(before);
});
