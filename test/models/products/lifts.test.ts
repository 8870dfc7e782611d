import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { crash, defineScenario, holds, run, s } from '../../../sim/index.ts';
import { requestMix, client, floorsInOrder, liftDispatch, openLoop } from '../../../models/index.ts';

const FLOORS = 10;

/** Returns the number of floors that one lift passes to serve all the calls, with no new calls. */
function way(order, start, calls) {
  const waiting = new Set(calls);
  let { floor, isGoingUp } = start;
  let passed = 0;
  while (waiting.size > 0) {
    const next = floorsInOrder(order, { floor, isGoingUp }, FLOORS).find((one) => waiting.has(one));
    passed += Math.abs(next - floor);
    if (next !== floor) isGoingUp = next > floor;
    floor = next;
    waiting.delete(next);
  }
  return passed;
}

test('look reverses once, so it travels at most one round trip', async () => {
  const start = fc.record({ floor: fc.nat(FLOORS - 1), isGoingUp: fc.boolean() });
  await fc.assert(
    fc.property(start, fc.uniqueArray(fc.nat(FLOORS - 1), { minLength: 1 }), (from, calls) => {
      const low = Math.min(from.floor, ...calls);
      const high = Math.max(from.floor, ...calls);
      const [ahead, behind] = from.isGoingUp ? [high, low] : [low, high];
      const turns = calls.some((call) => call !== from.floor && call > from.floor !== from.isGoingUp);
      expect(way('look', from, calls)).toBe(Math.abs(ahead - from.floor) + (turns ? Math.abs(ahead - behind) : 0));
    }),
  );
});

test('each order lists every floor once, starting with the current floor', () => {
  for (const order of ['nearest', 'scan', 'look'])
    for (let floor = 0; floor < FLOORS; floor++) {
      const floors = floorsInOrder(order, { floor, isGoingUp: true }, FLOORS);
      expect([floors[0], floors.toSorted((a, b) => a - b)]).toEqual([
        floor,
        Array.from({ length: FLOORS }, (_, i) => i),
      ]);
    }
});

/** Returns the floors at which a single lift stops, in order, when these are called together. */
function stops(order, floors, faults = [], options = {}) {
  const scenario = defineScenario({
    name: 'building',
    question: 'Where does the lift stop?',
    duration: s(200),
    recovery: false,
    build({ world }) {
      const { calls } = liftDispatch(world, { order, lifts: 1, floors: FLOORS, ...options });
      const operation = (_ctx, n) => ({
        message: 'ask',
        payload: { op: 'do', key: String(floors[n]), operation: `call-${n}` },
      });
      const workload = openLoop({ gap: '1ms', operations: floors.length });
      world.node('people', { actor: client({ ...requestMix(), operation, target: calls, workload }) });
    },
    faults: () => faults,
    checks: () => [],
    expect: holds(),
  });
  const { operations, metrics } = run(scenario, { seed: '1' });
  const passed = metrics.counters.find(({ name }) => name === 'floors').value;
  return {
    at: operations.filter(({ f, outcome }) => f === 'stop' && outcome === 'ok').map(({ key }) => Number(key)),
    passed,
  };
}

test('a lift serves calls in its order, and scan continues to the last floor', () => {
  // The lift is on its way to floor 4 when the other calls arrive.
  const calls = [4, 3, 7, 1];
  expect(stops('nearest', calls)).toEqual({ at: [4, 3, 1, 7], passed: 4 + 1 + 2 + 6 });
  expect(stops('look', calls)).toEqual({ at: [4, 7, 3, 1], passed: 4 + 3 + 4 + 2 });
  expect(stops('scan', calls)).toEqual({ at: [4, 7, 3, 1], passed: 4 + 3 + 2 + 6 + 2 });
});

test('the call of a lift that lost power is redelivered', () => {
  expect(stops('look', [4, 7], [crash({ node: 'lift1', at: s(3), for: s(1) })]).at).toEqual([7, 4]);
});

test('a call is served by one lift, however long that takes', () => {
  const slowly = { lifts: 3, perFloor: '15s', stop: '12s' };
  expect(stops('look', [2, 1], [], slowly).at.toSorted()).toEqual([1, 2]);
});

test('rejects invalid options', () => {
  const made = (options) => () => liftDispatch({ refs: () => ['l'], node: () => ({ id: 'calls' }) }, options);
  expect(made({ order: 'fifo' })).toThrow('lift.order');
  expect(made({ floors: 1 })).toThrow('lift.floors');
  expect(made({ lifts: 0 })).toThrow('liftDispatch.lifts');
  expect(made({ lift: 2 })).toThrow('did you mean "lifts"?');
});
