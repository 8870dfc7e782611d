/** A constant that `init` returns to several nodes behaves as if each incarnation had created its own. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { crash, restart } from '../../sim/world/nodes/lifecycle.ts';
import { signal } from '../../sim/world/nodes/process.ts';
import { drive, newWorld } from '../support/bare-world.ts';

const indexed = (create, view = (cell) => cell) => ({
  create,
  read: (cell) => [view(cell)[0], view(cell)[1]],
  write: (cell, n) => (view(cell)[1] = n),
});

/** Each kind of object holds a number that is 1 at first. */
const CELLS = {
  array: indexed(() => [7, 1]),
  record: indexed(() => ({ 0: 7, 1: 1 })),
  'nested array': indexed(
    () => ({ inner: [7, 1] }),
    (cell) => cell.inner,
  ),
  'typed array': indexed(() => new Uint16Array([9, 7, 1]).subarray(1)),
  Buffer: indexed(() => Buffer.from([7, 1])),
  ArrayBuffer: indexed(
    () => new Uint8Array([7, 1]).buffer,
    (cell) => new Uint8Array(cell),
  ),
  Date: { create: () => new Date(1), read: (cell) => cell.getTime(), write: (cell, n) => cell.setTime(n) },
  Map: {
    create: () => new Map(Object.entries({ other: 7, n: 1 })),
    read: (cell) => [...cell],
    write: (cell, n) => cell.set('n', n),
  },
  Set: { create: () => new Set([7, 1]), read: (cell) => [...cell], write: (cell, n) => cell.delete(n) || cell.add(n) },
};

/** Returns what every node reads after each step, and the codes of the mistakes. */
function play({ read, write }, cellOf, steps, count = 3) {
  const world = newWorld();
  const actor = {
    role: 'holder',
    init: () => ({ cell: cellOf() }),
    timers: { write: (state, _, n) => void write(state.cell, n) },
    process: { start() {}, signal: (state) => void write(state.cell, 3) },
  };
  for (const ref of world.refs('n', count)) world.node(ref, { actor });
  world.start();
  const reads = steps.map(([index, step]) => {
    const node = world.nodes[index];
    if (step === 'restart') {
      crash(world, node);
      restart(world, node);
    } else if (step === 'signal') signal(world, node, 'SIGTERM');
    else node.ctx.setTimer('write', 1, step);
    drive(world, world.now + 1_000_000);
    return world.nodes.map(({ state }) => read(state.cell));
  });
  const codes = world.guards.sharedState.mistakes().map(({ code }) => code);
  for (const cleanUp of world.cleanUps) cleanUp();
  return { reads, codes };
}

test.each(Object.keys(CELLS))('a shared %s passes no write to another node, incarnation or run', async (name) => {
  const kind = CELLS[name];
  const scripts = fc.array(fc.tuple(fc.nat(2), fc.constantFrom(1, 2, 'restart', 'signal')));
  // The constant has its initial contents again when the second node restarts, but the first still uses it.
  const reverted = [2, name === 'Set' ? 2 : 1, 'restart', 2].map((step) => [step === 'restart' ? 1 : 0, step]);
  await fc.assert(
    fc.property(scripts, (steps) => {
      const constant = kind.create();
      const own = play(kind, kind.create, steps);
      expect(own.codes).toEqual([]);
      for (let run = 0; run < 2; run++) expect(play(kind, () => constant, steps).reads).toEqual(own.reads);
    }),
    { numRuns: 12, examples: [[reverted]] },
  );
});

const large = indexed(() => Array(129).fill(1));

test.each([
  [1, []],
  [2, ['shared-state']],
])('a large shared array is reported only if it changes: writing %d', (n, codes) => {
  const constant = large.create();
  expect(play(large, () => constant, [[0, n]]).codes).toEqual(codes);
});

test('a large constant does not carry a write across a crash', () => {
  const constant = large.create();
  const steps = [2, 'restart'].map((step) => [0, step]);
  expect(play(large, () => constant, steps, 1)).toEqual({ reads: [[[1, 2]], [[1, 1]]], codes: [] });
});

test('a shared instance with private fields keeps working after a public field changes', () => {
  class Counter {
    #step = 10;
    n = 1;
    next() {
      return this.n + this.#step;
    }
  }
  const constant = new Counter();
  const kind = { read: (cell) => cell.next(), write: (cell, n) => (cell.n = n) };
  expect(play(kind, () => constant, [[0, 2]], 2)).toEqual({ reads: [[12, 12]], codes: ['shared-state'] });
});

test('a buffer of the initial state may be transferred', () => {
  const constant = new ArrayBuffer(2);
  const kind = { read: (cell) => cell.byteLength, write: (cell) => structuredClone(cell, { transfer: [cell] }) };
  expect(play(kind, () => constant, [[0, 2]], 1)).toEqual({ reads: [[0]], codes: [] });
  expect(play(kind, () => constant, [], 1).codes).toEqual([]);
});
