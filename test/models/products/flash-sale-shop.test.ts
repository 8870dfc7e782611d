import { expect, test } from '@jest/globals';
import { defineScenario, holds, run, s } from '../../../sim/index.ts';
import { requestMix, client, flashSaleShop, openLoop, warehouse } from '../../../models/index.ts';

const counted = ({ metrics }, node, name) =>
  metrics.counters.find((counter) => counter.scope === node && counter.name === name)?.value ?? 0;

/** Runs one second in which the given number of users try to buy. */
const rush = (people, options) =>
  run(
    defineScenario({
      name: 'rush',
      question: 'Who gets in?',
      duration: s(6),
      recovery: false,
      build({ world }) {
        const { gate } = flashSaleShop(world, { pieces: 1_000, ...options });
        const workload = openLoop({ gap: '5ms', operations: 200 });
        const buyers = client({
          ...requestMix({ sideEffects: true, users: people }),
          target: gate,
          workload,
          timeout: '5s',
        });
        world.node('buyers', { actor: buyers });
      },
      checks: () => [],
      expect: holds(),
    }),
    { seed: '1' },
  );

test('the waiting room admits only what the checkout can sustain, and rejects requests that would wait too long', () => {
  const result = rush(100_000, { ordersPerSecond: 50 });
  // One is admitted immediately, then 50 per second during the second of arrivals and the second that the last one
  // waits.
  const admitted = counted(result, 'waiting-room', 'admitted');
  expect(admitted).toBeGreaterThan(90);
  expect(admitted).toBeLessThanOrEqual(1 + 50 * 2);
  expect(counted(result, 'waiting-room', 'limited')).toBe(200 - admitted);
});

test('the gate rate-limits each user', () => {
  const result = rush(1, {});
  expect(counted(result, 'gate', 'admitted')).toBeLessThanOrEqual(5 + 5);
  expect(counted(result, 'gate', 'limited')).toBeGreaterThan(180);
});

test('through generic requests, a warehouse reports its free stock and never oversells', () => {
  const { operations } = run(
    defineScenario({
      name: 'stock',
      question: 'What is left?',
      duration: s(2),
      recovery: false,
      build({ world }) {
        const target = world.node('stock', { actor: warehouse({ stock: 2 }) });
        const asked = ['read', 'do ann', 'do ann', 'do bob', 'do eve', 'read'].map((text) => text.split(' '));
        const operation = (_ctx, n) => ({ message: 'ask', payload: { op: asked[n][0], operation: asked[n][1] } });
        const workload = openLoop({ gap: '100ms', operations: asked.length });
        world.node('people', { actor: client({ target, workload, operation }) });
      },
      checks: () => [],
      expect: holds(),
    }),
    { seed: '1' },
  );
  expect(operations.map(({ outcome }) => outcome)).toEqual(['ok', 'ok', 'ok', 'ok', 'fail', 'ok']);
  expect([operations[0].output.value, operations[5].output.value]).toEqual([2, 0]);
});

test('rejects invalid options', () => {
  expect(() => rush(1, { stock: 'guessed' })).toThrow('flashSaleShop.stock');
  expect(() => rush(1, { pieces: -1 })).toThrow('flashSaleShop.pieces');
  expect(() => rush(1, { ordersPerSecnd: 1 })).toThrow('did you mean "ordersPerSecond"?');
});
