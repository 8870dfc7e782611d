import { expect, test } from '@jest/globals';
import { ConfigError, ms, s } from '../../../sim/index.ts';
import {
  projection,
  upcasting,
  type Fold,
  type ProjectionState,
  type StoredEvent,
  type Upcasts,
} from '../../../models/index.ts';
import { drive } from '../../support/bare-world.ts';
import { storeBench, type Store } from './store-bench.ts';

interface Sale {
  readonly pieces: number;
  readonly cents: number;
}

const takings: Fold<{ pieces: number; cents: number }> = {
  initial: () => ({ pieces: 0, cents: 0 }),
  apply(sum, { type, data }) {
    if (type !== 'sold') return;
    const { pieces, cents } = data as Sale;
    sum.pieces += pieces;
    sum.cents += cents;
  },
};

const upcasts: Upcasts = {
  sold: [
    // In revision 0, every sale was for one piece.
    (data) => ({ ...(data as { euros: number }), pieces: 1 }),
    (data) => {
      const { euros, pieces } = data as { euros: number; pieces: number };
      return { pieces, cents: euros * 100 };
    },
  ],
};

test('a view upcasts events of every revision, and the log is unchanged', () => {
  const written = [
    { id: 'a', type: 'sold', data: { euros: 3 } },
    { id: 'b', type: 'sold', revision: 1, data: { euros: 4, pieces: 2 } },
    { id: 'c', type: 'sold', revision: 2, data: { cents: 50, pieces: 5 } },
    { id: 'd', type: 'closed' },
  ];
  const world = storeBench({}, [
    function* (store, ctx) {
      yield* ctx.call(store, 'append', { stream: 'till', events: written });
    },
  ]);
  const store = world.named('store').ref as Store;
  const look = () => undefined;
  world.node('view', { actor: projection({ ...upcasting(upcasts, takings), store, query: look }) });
  drive(world, s(2));
  expect((world.named('view').state as ProjectionState<unknown>).view).toEqual({ pieces: 8, cents: 750 });
  const kept = [...(world.named('store').state as { events: Map<number, StoredEvent> }).events.values()];
  expect(kept).toMatchObject(written);
});

test('an event with a newer revision than the reader knows is an error', () => {
  const event = { id: 'e', type: 'sold', revision: 3, stream: 'till', version: 0, position: 1, at: ms(1) };
  expect(() => upcasting(upcasts, takings).apply(takings.initial(), event)).toThrow(
    "event e (sold) has revision 3, but the reader's upcasts only reach revision 2",
  );
});

test('an upcaster that is not a function is rejected with its index', () => {
  expect(() => upcasting({ sold: [1] } as never, takings)).toThrow(ConfigError);
  expect(() => upcasting({ sold: [1] } as never, takings)).toThrow('upcasting.sold[0]');
});
