import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { constant, crash, defineScenario, holds, linkDelay, ms, run, s, uniform } from '../../../sim/index.ts';
import { requestMix, cardProvider, checkout, client, eventStore, openLoop, warehouse } from '../../../models/index.ts';

/** Returns the number of items sold when the customers each order one at about the same time. */
function sold(goods, { stock: pieces, customers, seed }) {
  let count = 0;
  run(
    defineScenario({
      name: 'rush',
      question: 'How many are sold?',
      duration: s(4),
      recovery: false,
      build({ world }) {
        world.links({ latency: uniform(ms(1), ms(5)) });
        const stock = world.node('stock', { actor: warehouse({ stock: pieces }) });
        const provider = world.node('provider', { actor: cardProvider() });
        const target = world.node('shop', { actor: checkout({ warehouse: stock, provider, goods }) });
        const workload = openLoop({ gap: constant(s(1)), until: s(1.5) });
        for (const ref of world.refs('c', customers))
          world.node(ref, { actor: client({ ...requestMix({ sideEffects: true }), target, workload }) });
        return {};
      },
      checks: () => [
        {
          name: 'end',
          kind: 'history',
          promise: 'none',
          begin: (view) => ({
            finish() {
              count = view.state('stock').sold.size;
              return { check: 'end', kind: 'history', status: 'held', message: '' };
            },
          }),
        },
      ],
      expect: holds(),
    }),
    { seed: String(seed) },
  );
  return count;
}

test('[I3a] check-then-take sells at most S + c - 1 and sometimes more than S, and reserving never oversells', async () => {
  let most = 0;
  const rush = fc.record({
    stock: fc.integer({ min: 1, max: 5 }),
    customers: fc.integer({ min: 2, max: 9 }),
    seed: fc.nat(),
  });
  await fc.assert(
    fc.property(rush, (drawn) => {
      const { stock, customers } = drawn;
      const looked = sold('look-first', drawn);
      most = Math.max(most, looked - stock);
      expect(looked).toBeLessThanOrEqual(stock + customers - 1);
      expect(sold('reserve', drawn)).toBe(Math.min(stock, customers));
    }),
    { seed: 11, numRuns: 40 },
  );
  expect(most).toBeGreaterThan(0);
});

test('an order keeps its published outcome, even if it could succeed after a crash', () => {
  const end = {};
  run(
    defineScenario({
      name: 'second-thoughts',
      question: 'Is the last item sold to an order that was reported as sold out?',
      duration: s(6),
      recovery: false,
      build({ world }) {
        const stock = world.node('stock', { actor: warehouse({ stock: 1, expiresAfter: s(1) }) });
        const provider = world.node('provider', { actor: cardProvider() });
        const events = world.node('events', { actor: eventStore() });
        const till = world.node('till', { actor: checkout({ warehouse: stock, provider, events }) });
        const reserve = () => ({ message: 'reserve', payload: { order: 'other' }, f: 'reserve' });
        const once = (from) => openLoop({ gap: constant(ms(1)), from, operations: 1 });
        world.node('other', { actor: client({ operation: reserve, target: stock, workload: once(0) }) });
        world.node('ann', {
          actor: client({ ...requestMix({ sideEffects: true }), target: till, workload: once(ms(500)) }),
        });
      },
      // The event is stored, the checkout crashes before the acknowledgement, and the item is free again when it
      // restarts.
      faults: () => [
        linkDelay({ from: 'events', to: 'till', at: 0, for: s(1), extra: constant(ms(150)) }),
        crash({ node: 'till', at: ms(600), for: s(1) }),
      ],
      checks: () => [
        {
          name: 'end',
          kind: 'history',
          promise: 'none',
          begin: (view) => ({
            finish() {
              end.told = [...view.state('events').events.values()].map(({ type }) => type);
              end.over = [...view.state('till').over.values()];
              end.sold = view.state('stock').sold.size;
              return { check: 'end', kind: 'history', status: 'held', message: '' };
            },
          }),
        },
      ],
      expect: holds(),
    }),
    { seed: '1' },
  );
  expect(end).toEqual({ told: ['refused'], over: ['sold-out'], sold: 0 });
});
