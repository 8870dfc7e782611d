import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { TaskQueue } from '../../cli/host/task-queue.ts';

test('threads prefer the groups that they have run', () => {
  const queue = new TaskQueue(['raft', 'raft', 'log', 'log', 'cache', 'raft']);
  expect([0, 1, 1, 1, 0, 0].map((thread) => queue.take(thread))).toEqual([0, 2, 3, 4, 1, 5]);
});

test('a thread takes another group’s task rather than run far ahead', () => {
  const queue = new TaskQueue([...Array.from({ length: 100 }, () => 'raft'), 'log']);
  expect([0, 1].map((thread) => queue.take(thread))).toEqual([0, 1]);
});

test('every task is taken once, whichever threads request them', async () => {
  const tasks = fc.array(fc.record({ kin: fc.constantFrom('a', 'b', 'c', 'd'), asker: fc.nat(3) }), {
    maxLength: 200,
    size: 'max',
  });
  await fc.assert(
    fc.property(tasks, (all) => {
      const queue = new TaskQueue(all.map(({ kin }) => kin));
      expect(all.map(({ asker }) => queue.take(asker)).toSorted((a, b) => a - b)).toEqual([...all.keys()]);
      expect(queue.take(0)).toBeUndefined();
    }),
  );
});
