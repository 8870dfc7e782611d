import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { fixedBackoff, ms, s, us, type NodeRef } from '../../../sim/index.ts';
import { crash, restart } from '../../../sim/world/nodes/lifecycle.ts';
import type { World } from '../../../sim/world/world.ts';
import {
  projection,
  type EventStoreState,
  type Fold,
  type ProjectionOptions,
  type ProjectionProtocol,
  type ProjectionState,
} from '../../../models/index.ts';
import {
  advancePosition,
  dropOldGaps,
  hasFollowed,
  type SubscriptionPosition,
} from '../../../models/event-sourcing/subscription-position.ts';
import { drive } from '../../support/bare-world.ts';
import { codeOr, linesOf, storeBench, type Asking, type Store } from './store-bench.ts';

describe('[C5b] gaps in the global order', () => {
  const followed = (positions: readonly (readonly [number, number])[], maxGapOffset = 10_000): SubscriptionPosition => {
    const state: SubscriptionPosition = { position: 0, gaps: new Map() };
    for (const [position, at] of positions)
      advancePosition(
        state,
        { id: `${position}`, type: 'happened', stream: 's', version: 0, position, at },
        maxGapOffset,
      );
    return state;
  };

  test('are remembered until they are filled', () => {
    expect(followed([[1, 10], [4, 20]])).toEqual({ position: 4, gaps: new Map([[2, 20], [3, 20]]) }); // prettier-ignore
    expect(followed([[1, 10], [4, 20], [2, 30]])).toEqual({ position: 4, gaps: new Map([[3, 20]]) }); // prettier-ignore
  });

  test("are dropped when they are too far behind", () =>
    expect([...followed([[4, 10], [6, 20]], 3).gaps.keys()]).toEqual([3, 5])); // prettier-ignore

  test('are dropped when the event that revealed them is too old', () => {
    const state = followed([[2, 10], [4, 20]]); // prettier-ignore
    dropOldGaps(state, 20);
    expect([...state.gaps.keys()]).toEqual([3]);
  });

  test('do not count as seen, although later positions do', () => {
    const state = followed([[3, 10]]);
    expect([1, 2, 3, 4].map((position) => hasFollowed(state, position))).toEqual([false, false, true, false]);
  });
});

type Sold = Record<string, number>;

const sales: Fold<Sold> = {
  initial: () => ({}),
  apply(sold, { stream }) {
    sold[stream] = (sold[stream] ?? 0) + 1;
  },
};

/** Sells an item `count` times, with a pause before each sale. */
const seller = (
  thing: string,
  { count, first = 0, rest = 0 }: { count: number; first?: number; rest?: number },
): Asking =>
  function* (store, ctx) {
    yield* ctx.sleep(first);
    for (let n = 0; n < count; n++) {
      yield* ctx.sleep(rest);
      const sale = { id: `${ctx.self.id}-${n}`, type: 'sold' };
      yield* ctx.call(
        store,
        'append',
        { stream: thing, events: [sale] },
        { timeout: ms(50), retry: fixedBackoff({ attempts: 20, base: ms(10) }) },
      );
    }
  };

function shop(own: Partial<ProjectionOptions<Sold>>, sellers: readonly Asking[], seed?: string): World {
  const world = storeBench({ open: { kind: 'uniform', min: 0, max: ms(10) } }, sellers, seed);
  const store = world.named('store').ref as Store;
  world.node('sales', { actor: projection({ ...sales, store, query: (sold, key) => sold[key] ?? 0, ...own }) });
  return world;
}

const viewOf = (world: World): Sold => (world.named('sales').state as ProjectionState<Sold>).view;

function foldOf(world: World): Sold {
  const sold = sales.initial();
  for (const event of (world.named('store').state as EventStoreState).events.values()) sales.apply(sold, event);
  return sold;
}

// This is why Axon tracks gaps.
test('[C5b] a projection without gap tracking loses an event when two writers overlap', () => {
  const seen = (gaps: 'remembered' | 'skipped') => {
    const lost: boolean[] = [];
    for (let seed = 1; seed <= 20; seed++) {
      // The second writer takes its position slightly later, and commits first half of the time.
      const world = shop(
        { gaps },
        [seller('tea', { count: 1 }), seller('rum', { count: 1, first: us(50) })],
        `${seed}`,
      );
      drive(world, s(1));
      expect(foldOf(world)).toEqual({ tea: 1, rum: 1 });
      lost.push(viewOf(world)['tea'] !== 1);
      expect(viewOf(world)['rum']).toBe(1);
    }
    return lost.filter(Boolean).length;
  };
  expect(seen('remembered')).toBe(0);
  expect(seen('skipped')).toBeGreaterThan(3);
});

const fallOver = (world: World, name: string, instants: readonly number[]): void => {
  const node = world.named(name);
  for (const at of instants) {
    world.at(ms(at), { fire: () => void crash(world, node) });
    world.at(ms(at) + ms(5), { fire: () => void restart(world, node) });
  }
};

const busy = ['tea', 'rum', 'tea', 'jam'].map((thing) => seller(thing, { count: 100, rest: ms(2) }));

test('a view stored together with its position equals the fold of the log, despite crashes @slow', async () => {
  const crashes = fc.array(fc.integer({ min: 5, max: 1_000 }), { maxLength: 5 });
  await fc.assert(
    fc.property(
      crashes,
      crashes,
      fc.integer({ min: 1, max: 150 }),
      fc.nat(),
      (ofView, ofStore, snapshotEvery, seed) => {
        const world = shop({ snapshotEvery }, busy, `${seed}`);
        fallOver(world, 'sales', ofView);
        fallOver(world, 'store', ofStore);
        drive(world, s(10));
        expect(Object.keys(foldOf(world))).toHaveLength(3);
        expect(viewOf(world)).toEqual(foldOf(world));
      },
    ),
    { seed: 11, numRuns: 15 },
  );
});

test('a view stored separately from its position counts events twice after a crash', () => {
  const world = shop({ checkpoint: 'apart' }, busy);
  fallOver(world, 'sales', [400]);
  drive(world, s(10));
  const sold = viewOf(world);
  const truth = foldOf(world);
  expect(sold['tea']).toBeGreaterThan(truth['tea'] as number);
});

test('after a crash a projection resumes from its last snapshot', () => {
  const world = shop({ snapshotEvery: 50 }, busy);
  // All 400 are sold, and the last snapshot includes at least 350 events.
  fallOver(world, 'sales', [5_000]);
  drive(world, s(10));
  const applied = world.metrics.counter('sales', 'applied').value;
  expect(applied).toBeGreaterThanOrEqual(400);
  expect(applied).toBeLessThanOrEqual(450);
  expect(viewOf(world)).toEqual({ tea: 200, rum: 100, jam: 100 });
});

describe('an online rebuild of a view', () => {
  // Its index follows the store and five other nodes.
  const report = { id: 'sales', index: 6 } as NodeRef<ProjectionProtocol>;

  /** A reducer that counts in pairs. */
  const pairs: Fold<Sold> = {
    initial: () => ({}),
    apply(sold, { stream }) {
      sold[stream] = (sold[stream] ?? 0) + 2;
    },
  };

  const rebuilder = (at: number): Asking =>
    function* (_store, ctx) {
      yield* ctx.sleep(at);
      yield* ctx.call(report, 'rebuild', {}, { timeout: ms(50), retry: fixedBackoff({ attempts: 50, base: ms(10) }) });
    };

  test('ends with the revised rules applied to the whole log, despite crashes @slow', async () => {
    const crashes = fc.array(fc.integer({ min: 5, max: 1_000 }), { maxLength: 5 });
    await fc.assert(
      fc.property(
        crashes,
        fc.integer({ min: 0, max: 600 }),
        fc.integer({ min: 1, max: 150 }),
        fc.nat(),
        (at, begin, snapshotEvery, seed) => {
          const world = shop({ revised: pairs, snapshotEvery }, [...busy, rebuilder(ms(begin))], `${seed}`);
          fallOver(world, 'sales', at);
          drive(world, s(10));
          expect(viewOf(world)).toEqual({ tea: 400, rum: 200, jam: 200 });
          expect(world.named('sales').state).not.toHaveProperty('beside');
        },
      ),
      { seed: 23, numRuns: 15 },
    );
  });

  test('replaces the old view once it has caught up, so reads stay monotonic', () => {
    const reader: Asking = function* (_store, ctx, log) {
      yield* ctx.sleep(ms(300));
      yield* ctx.call(report, 'rebuild', {});
      log(yield* codeOr(ctx.call(report, 'rebuild', {})));
      for (let n = 0; n < 400; n++) log((yield* ctx.call(report, 'look', { key: 'tea' })).value);
    };
    const world = shop({ batch: 5 }, [...busy, reader]);
    drive(world, s(10));
    const [second, ...seen] = linesOf(world, 'app5') as [unknown, ...number[]];
    expect(second).toBe('rebuilding');
    expect(seen).toEqual([...seen].sort((a, b) => a - b));
    expect(world.metrics.histogram('sales', 'rebuild').count).toBe(1);
    expect(viewOf(world)).toEqual(foldOf(world));
  });

  test('includes the events that the old view missed', () => {
    const late: Asking = rebuilder(s(3));
    const world = shop({ gaps: 'skipped' }, [...busy, late]);
    drive(world, s(2));
    expect(viewOf(world)).not.toEqual(foldOf(world));
    drive(world, s(10));
    expect(viewOf(world)).toEqual(foldOf(world));
  });
});
