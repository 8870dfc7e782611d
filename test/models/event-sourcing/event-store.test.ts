import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { constant, ms, s, type CallError } from '../../../sim/index.ts';
import { crash, restart } from '../../../sim/world/nodes/lifecycle.ts';
import type { Appended, EventStoreState, ExpectedVersion } from '../../../models/index.ts';
import { drive } from '../../support/bare-world.ts';
import { codeOr, events, linesOf, storeBench, type Asking } from './store-bench.ts';

/** The event numbers and the expected version of one append. */
type Append = readonly [readonly number[], ExpectedVersion];

const each = (count: number): Append[] =>
  Array.from({ length: count }, (_, n) => [[n], n === 0 ? 'no-stream' : n - 1] as const);

/** Returns the outcome of the last append, and the resulting length of the stream. */
function after(appends: readonly Append[]): unknown {
  const world = storeBench({}, [
    function* (store, ctx, log) {
      let last: unknown;
      for (const [numbers, expected] of appends)
        last = yield* codeOr(ctx.call(store, 'append', { stream: 's', expected, events: events(...numbers) }));
      const stream = yield* ctx.call(store, 'read', { stream: 's' });
      log([typeof last === 'string' ? last : (last as { isRepeated: boolean }).isRepeated, stream.events.length]);
    },
  ]);
  drive(world, s(5));
  return linesOf(world)[0];
}

const STORED = false;
const REPEATED = true;
const REFUSED = 'wrong-version';

// These cases come from EventStoreDB's own tests.
describe('[C5a] an append is checked against its expected version', () => {
  test.each<[string, Append[], unknown, number]>([
    ['6 events, then 0 as the first', [...each(6), [[0], 'no-stream']], REPEATED, 6],
    ['6 events, then 0 anywhere', [...each(6), [[0], 'any']], REPEATED, 6],
    ['6 events, then 0 behind the last', [...each(6), [[0], 5]], STORED, 7],
    ['6 events, then 0 behind one that is not there', [...each(6), [[0], 6]], REFUSED, 6],
    ['6 events, then 0 where another is', [...each(6), [[0], 4]], REFUSED, 6],
    ['1 event, then the same behind it', [...each(1), [[0], 0]], STORED, 2],
    ['1 event, then the same as the first', [...each(1), [[0], 'no-stream']], REPEATED, 1],
    ['1 event, then the same anywhere', [...each(1), [[0], 'any']], REPEATED, 1],
    ['3 events, then 1 anywhere, twice', [...each(3), [[1], 'any'], [[1], 'any']], REPEATED, 3],
    ['2 events together, then the second behind the first', [[[0, 1], 'no-stream'], [[1], 0]], REPEATED, 2],
    ['2 events together, then a third with them', [[[0, 1], 'no-stream'], [[0, 1, 2], 'no-stream']], REFUSED, 2],
    ['2 events, then one of them with a third', [...each(2), [[1, 2], 'any']], REFUSED, 2],
    ['no stream where one is expected', [[[0], 'stream-exists']], REFUSED, 0],
    ['a stream where one is expected', [...each(1), [[1], 'stream-exists']], STORED, 2],
  ])('%s', (_name, appends, outcome, length) => expect(after(appends)).toEqual([outcome, length])); // prettier-ignore
});

test('a rejected append reports the current version of the stream', () => {
  const world = storeBench({}, [
    function* (store, ctx, log) {
      yield* ctx.call(store, 'append', { stream: 'cart', events: events(0, 1) });
      try {
        yield* ctx.call(store, 'append', { stream: 'cart', expected: 0, events: events(2) });
      } catch (error) {
        const { message, detail, definite } = error as CallError;
        log([message, detail, definite]);
      }
    },
  ]);
  drive(world, s(5));
  expect(linesOf(world)).toEqual([['cart: expected 0, it is at 1', { version: 1 }, true]]);
});

test.each([
  [{ stream: '' }, 'stream: got "", expected a non-empty string'],
  [{ events: [] }, 'events: expected at least one'],
  [{ events: events(1, 1) }, 'events[1].id: "e1" occurs twice in one append'],
  [{ events: [{ id: 'a' }] }, 'events[0].type: got undefined, expected a non-empty string'],
  [{ events: [{ id: 'a', type: 'b', revision: -1 }] }, 'events[0].revision: got -1, expected a non-negative integer'],
  [
    { events: [{ id: 'a', type: 'b', personal: { person: 'ann', value: 1 } }] },
    'events[0].personal: expected { person, sealed }',
  ],
  [{ expected: 'no-steam' }, 'did you mean "no-stream"?'],
  [{ expected: -1 }, 'expected: got -1, expected a non-negative integer or one of any, no-stream, stream-exists'],
])('an invalid append is rejected and does not block others: %j', (wrong, message) => {
  const world = storeBench({}, [
    function* (store, ctx, log) {
      try {
        yield* ctx.call(store, 'append', { stream: 's', events: events(0), ...(wrong as object) });
      } catch (error) {
        log((error as CallError).message);
      }
      log((yield* ctx.call(store, 'append', { stream: 's', events: events(0) })).version);
    },
  ]);
  drive(world, s(5));
  expect(linesOf(world)).toEqual([expect.stringContaining(message), 0]);
});

/** Appends one event to its own stream after a delay. */
const writer = (stream: string, wait: number): Asking =>
  function* (store, ctx, log) {
    yield* ctx.sleep(wait);
    log(yield* ctx.call(store, 'append', { stream, events: [{ id: stream, type: 'happened' }] }));
  };

/** Logs positions in the order in which it receives them, and only requests events after the last one. */
const naiveFollower: Asking = function* (store, ctx, log) {
  for (let after = 0; ;) {
    const { events: found } = yield* ctx.call(store, 'follow', { after, most: 10, wait: ms(500) });
    for (const { position } of found) log(position);
    after = found.at(-1)?.position ?? after;
  }
};

describe('the global order', () => {
  const heard = (numbered: 'at-insert' | 'at-commit'): unknown[] => {
    // One append every 2 ms, each open for up to 20 ms, so many commit out of order.
    const open = { kind: 'uniform', min: 0, max: ms(20) } as const;
    const apps = [naiveFollower, ...Array.from({ length: 20 }, (_, i) => writer(`s${i}`, i * ms(2)))];
    const world = storeBench({ numbered, open }, apps);
    drive(world, s(2));
    expect((world.named('store').state as EventStoreState).events.size).toBe(20);
    return linesOf(world);
  };

  test('has events that commit below positions already seen, when positions are assigned at insert', () => {
    const positions = heard('at-insert') as number[];
    expect(positions.length).toBeLessThan(20);
  });

  test('has no such events when positions are assigned at commit', () =>
    expect(heard('at-commit')).toEqual(Array.from({ length: 20 }, (_, i) => i + 1)));

  test('has a gap where a writer lost a race', () => {
    const open = constant(ms(5));
    const racing: Asking = function* (store, ctx, log) {
      const own = [{ id: ctx.self.id, type: 'happened' }];
      log(yield* codeOr(ctx.call(store, 'append', { stream: 's', expected: 'no-stream', events: own })));
      yield* ctx.sleep(ms(50));
      const later = [{ id: `${ctx.self.id} later`, type: 'happened' }];
      log((yield* ctx.call(store, 'append', { stream: 's', events: later })).position);
    };
    const world = storeBench({ open }, [racing, racing]);
    drive(world, s(2));
    expect([linesOf(world, 'app1'), linesOf(world, 'app2')]).toEqual([
      [{ version: 0, position: 1, isRepeated: false }, 3],
      ['wrong-version', 4],
    ]);
  });
});

test('acknowledged appends survive crashes, and the global order respects stream versions @slow', async () => {
  const crashes = fc.array(fc.integer({ min: 5, max: 900 }), { minLength: 1, maxLength: 5 });
  const numbering = fc.constantFrom('at-insert' as const, 'at-commit' as const);
  await fc.assert(
    fc.property(crashes, numbering, fc.integer(), (instants, numbered, seed) => {
      const busy = (name: string): Asking =>
        function* (store, ctx, log) {
          for (let n = 0; n < 150; n++) {
            const own = [0, 1].map((part) => ({ id: `${name}-${n}-${part}`, type: 'happened' }));
            const stream = `s${n % 3}`;
            const answer = yield* codeOr(ctx.call(store, 'append', { stream, events: own }, { timeout: ms(20) }));
            if (typeof answer === 'object') log([stream, answer, own.at(-1)?.id]);
          }
        };
      const world = storeBench({ numbered }, [busy('ann'), busy('bob'), busy('cyd')], `${seed}`);
      const store = world.named('store');
      for (const at of instants) {
        world.at(ms(at), { fire: () => void crash(world, store) });
        world.at(ms(at) + ms(3), { fire: () => void restart(world, store) });
      }
      drive(world, s(10));
      const state = store.state as EventStoreState;
      const told = ['app1', 'app2', 'app3'].flatMap((app) => linesOf(world, app)) as [string, Appended, string][];
      expect(told.length).toBeGreaterThan(200);
      for (const [stream, { version, position }, id] of told) {
        expect(state.streams.get(stream)?.positions[version]).toBe(position);
        expect(state.events.get(position)).toMatchObject({ id, stream, version });
      }
      for (const { positions } of state.streams.values())
        expect(positions).toEqual([...positions].sort((a, b) => a - b));
      expect(new Set([...state.events.values()].map(({ id }) => id)).size).toBe(state.events.size);
    }),
    { seed: 5, numRuns: 12 },
  );
});
