import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { CallError, fixedBackoff, ms, reject, s, type NodeRef } from '../../../sim/index.ts';
import { crash, restart } from '../../../sim/world/nodes/lifecycle.ts';
import type { World } from '../../../sim/world/world.ts';
import {
  commandServer,
  projection,
  type CommandProtocol,
  type CommandServerOptions,
  type EventStoreState,
  type Fold,
  type ProjectionProtocol,
} from '../../../models/index.ts';
import { drive, runner } from '../../support/bare-world.ts';
import { codeOr, linesOf, storeBench, type Asking, type Store } from './store-bench.ts';

interface Hall {
  sold: number;
}

type Booking = { readonly seats: number };

const hall: Fold<Hall> = {
  initial: () => ({ sold: 0 }),
  apply(value) {
    value.sold++;
  },
};

const SEATS = 10;

const rules = {
  ...hall,
  decide({ sold }: Hall, { seats }: Booking) {
    if (sold + seats > SEATS) throw reject('sold-out', `${SEATS - sold} of ${SEATS} seats are left`);
    return Array.from({ length: seats }, () => ({ type: 'sold' }));
  },
};

type Office = NodeRef<CommandProtocol<Booking>>;

/** Builds box offices that sell the seats of one hall, and customers who use them in turn. */
function theatre(
  own: Partial<CommandServerOptions<Hall, Booking>>,
  customer: (office: Office, ctx: Parameters<Asking>[1], log: (line: unknown) => void) => ReturnType<Asking>,
  { customers = 8, seed = 'theatre' } = {},
): World {
  const world = storeBench({}, [], seed);
  const store = world.named('store').ref as Store;
  const offices = ['east', 'west'].map((name) =>
    world.node(name, { actor: commandServer({ store, ...rules, ...own }) }),
  );
  for (let i = 1; i <= customers; i++) {
    const office = offices[i % 2] as Office;
    const actor = runner((ctx, log) => customer(office, ctx, (line) => log(JSON.stringify(line))));
    world.node(`app${i}`, { actor });
  }
  return world;
}

const soldIn = (world: World): number => (world.named('store').state as EventStoreState).events.size;

test.each(['decide-again', 'append-again'] as const)('two offices that %s after a conflict', (conflicts) => {
  const world = theatre({ conflicts }, function* (office, ctx, log) {
    for (let n = 0; n < 5; n++) {
      const payload = { stream: 'hall', operation: `${ctx.self.id}-${n}`, command: { seats: 1 } };
      log(yield* codeOr(ctx.call(office, 'command', payload)));
    }
  });
  drive(world, s(5));
  expect(world.metrics.counter('east', 'conflicts').value).toBeGreaterThan(0);
  if (conflicts === 'decide-again') expect(soldIn(world)).toBe(SEATS);
  else {
    expect(soldIn(world)).toBeGreaterThan(SEATS);
    // Each of the other customers may have read the stream when one seat was left.
    expect(soldIn(world)).toBeLessThanOrEqual(SEATS + 8 - 1);
  }
});

test('a retried command takes effect once, despite crashes @slow', async () => {
  const crashes = fc.array(fc.tuple(fc.constantFrom('east', 'west', 'store'), fc.integer({ min: 1, max: 300 })), {
    maxLength: 6,
  });
  await fc.assert(
    fc.property(crashes, fc.integer({ min: 1, max: 5 }), fc.nat(), (drawn, snapshotEvery, seed) => {
      const decide = (_: Hall, { seats }: Booking) => Array.from({ length: seats }, () => ({ type: 'sold' }));
      const world = theatre(
        { decide, snapshotEvery },
        function* (office, ctx, log) {
          for (let n = 0; n < 20; n++) {
            const payload = { stream: `hall-${n % 2}`, operation: `${ctx.self.id}-${n}`, command: { seats: 2 } };
            const retry = fixedBackoff({ attempts: 50, base: ms(5) });
            log((yield* ctx.call(office, 'command', payload, { timeout: ms(30), retry })).version);
          }
        },
        { customers: 4, seed: `${seed}` },
      );
      for (const [name, at] of drawn) {
        world.at(ms(at), { fire: () => void crash(world, world.named(name)) });
        world.at(ms(at + 4), { fire: () => void restart(world, world.named(name)) });
      }
      drive(world, s(20));
      const { events } = world.named('store').state as EventStoreState;
      const ids = [...events.values()].map(({ id }) => id).sort();
      const asked = [1, 2, 3, 4].flatMap((app) =>
        Array.from({ length: 40 }, (_, i) => `app${app}-${Math.floor(i / 2)}/${i % 2}`),
      );
      expect(ids).toEqual(asked.sort());
    }),
    { seed: 3, numRuns: 15 },
  );
});

test('a restarted server reads a long stream from its last snapshot', () => {
  const decide = () => [{ type: 'sold' }];
  const world = theatre(
    { decide, snapshotEvery: 20 },
    function* (office, ctx, log) {
      for (let n = 0; n < 101; n++) {
        if (n === 100) yield* ctx.sleep(s(2));
        const payload = { stream: 'hall', operation: `${n}`, command: { seats: 1 } };
        log((yield* ctx.call(office, 'command', payload)).version);
      }
    },
    { customers: 1 },
  );
  drive(world, s(1));
  const read = world.metrics.counter('west', 'read');
  expect(read.value).toBe(99);
  crash(world, world.named('west'));
  restart(world, world.named('west'));
  drive(world, s(5));
  expect(linesOf(world).at(-1)).toBe(100);
  expect(read.value).toBeLessThanOrEqual(99 + 40);
});

test('a client that passes the position of its write reads that write or gets not-yet', () => {
  const world = theatre(
    {},
    function* (office, ctx, log) {
      const view = world.named('view').ref as NodeRef<ProjectionProtocol>;
      const payload = { stream: 'hall', operation: 'mine', command: { seats: 3 } };
      const { position } = yield* ctx.call(office, 'command', payload);
      log((yield* ctx.call(view, 'look', { key: 'sold' })).value);
      log(yield* codeOr(ctx.call(view, 'look', { key: 'sold', position })));
      log((yield* ctx.call(view, 'look', { key: 'sold', position, wait: ms(500) })).value);
    },
    { customers: 1 },
  );
  const store = world.named('store').ref as Store;
  const look = (value: Hall) => value.sold;
  world.node('view', { actor: projection({ ...hall, store, query: look, serviceTime: '20ms' }) });
  drive(world, s(5));
  expect(linesOf(world)).toEqual([0, 'not-yet', 3]);
});

test('a rejection by the business rules is definite', () => {
  const world = theatre(
    { commandOf: () => ({ seats: 11 }) },
    function* (office, ctx, log) {
      try {
        yield* ctx.call(office, 'ask', { op: 'do', key: 'hall', operation: 'mine' });
      } catch (error) {
        if (error instanceof CallError) log([error.code, error.message, error.definite]);
      }
    },
    { customers: 1 },
  );
  drive(world, s(1));
  expect(linesOf(world)).toEqual([['sold-out', '10 of 10 seats are left', true]]);
});
