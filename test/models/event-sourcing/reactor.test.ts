import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { fixedBackoff, ms, s } from '../../../sim/index.ts';
import { crash, restart } from '../../../sim/world/nodes/lifecycle.ts';
import type { World } from '../../../sim/world/world.ts';
import {
  courier,
  eventsOf,
  reactor,
  type CourierState,
  type EventStoreState,
  type ReactorOptions,
} from '../../../models/index.ts';
import { drive } from '../../support/bare-world.ts';
import { storeBench, type Asking, type Store } from './store-bench.ts';

const ORDERS = 40;

const orders: Asking = function* (store, ctx) {
  for (let n = 1; n <= ORDERS; n++) {
    yield* ctx.sleep(ms(10));
    const order = { stream: `order-${n}`, events: [{ id: `order-${n}`, type: 'ordered' }] };
    yield* ctx.call(store, 'append', order, { timeout: ms(50), retry: fixedBackoff({ attempts: 20, base: ms(10) }) });
  }
};

/** Builds a service that sends a parcel for each order, and is down for 20 ms at each of the given times. */
function shipping(crashes: readonly number[], own: Partial<ReactorOptions> = {}): World {
  const world = storeBench({}, [orders], `crashes ${crashes.join(' ')}`);
  const carrier = world.node('carrier', { actor: courier() });
  const service = reactor({
    store: world.named('store').ref as Store,
    reactions: {
      *ordered({ stream: of, id }, ctx) {
        yield* ctx.call(carrier, 'send', { id, of }, { timeout: ms(50) });
        return [{ type: 'shipped' }];
      },
    },
    ...own,
  });
  world.node('service', { actor: service });
  let up = 0;
  for (const at of [...crashes].sort((a, b) => a - b)) {
    if (at < up) continue;
    up = at + ms(20);
    drive(world, at);
    crash(world, world.named('service'));
    drive(world, up);
    restart(world, world.named('service'));
  }
  drive(world, s(10));
  return world;
}

const shippedOrders = (world: World): string[] =>
  (eventsOf(world.named('store').state as EventStoreState) ?? [])
    .filter(({ type }) => type === 'shipped')
    .map(({ stream }) => stream);

const parcels = (world: World): string[] =>
  [...(world.named('carrier').state as CourierState).sent.values()].map(({ of }) => of);

describe('a reactor', () => {
  test('handles each event once and appends its result once, despite crashes', async () => {
    const CRASHES = fc.array(fc.integer({ min: ms(1), max: ms(600) }), { maxLength: 6 });
    await fc.assert(
      fc.property(CRASHES, (crashes) => {
        const world = shipping(crashes);
        const every = Array.from({ length: ORDERS }, (_, i) => `order-${i + 1}`).sort();
        expect(parcels(world).sort()).toEqual(every);
        expect(shippedOrders(world).sort()).toEqual(every);
      }),
      { numRuns: 40 },
    );
  });

  test('handles the events of a stream sequentially with inOrder', () => {
    const finished = (inOrder: boolean): readonly (number | undefined)[] => {
      const done: number[] = [];
      const burst: Asking = function* (store, ctx) {
        for (const stream of ['a', 'b']) {
          const events = Array.from({ length: 10 }, (_, i) => ({ id: `${stream}${i}`, type: 'said' }));
          yield* ctx.call(store, 'append', { stream, events }, { timeout: ms(50) });
        }
      };
      const world = storeBench({}, [burst], 'in order');
      const reactions: ReactorOptions['reactions'] = {
        *said({ stream, version }, ctx) {
          yield* ctx.sleep(ctx.random.int(ms(10)));
          if (stream === 'a') done.push(version);
          return [];
        },
      };
      const store = world.named('store').ref as Store;
      world.node('service', { actor: reactor({ store, inOrder, reactions }) });
      drive(world, s(2));
      return done;
    };
    const order = Array.from({ length: 10 }, (_, i) => i);
    expect(finished(true)).toEqual(order);
    expect(finished(false)).not.toEqual(order);
    expect(finished(false)).toHaveLength(10);
  });

  test('loses the reactions that a crash interrupts when it checkpoints first', () => {
    const left = [ms(55), ms(155), ms(255), ms(355)].map(
      (at) => ORDERS - shippedOrders(shipping([at, at + ms(37)], { checkpoint: 'first' })).length,
    );
    expect(Math.max(...left)).toBeGreaterThan(0);
    expect(shippedOrders(shipping([], { checkpoint: 'first' }))).toHaveLength(ORDERS);
  });
});
