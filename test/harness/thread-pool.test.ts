import { setImmediate as turn } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { ThreadPool } from '../../harness/threads/thread-pool.ts';

/** Returns a pool of stand-ins for threads, with tasks that end when `finish` names them. */
function poolOf(size) {
  const threads = [];
  const pool = new ThreadPool(size, () => {
    const thread = { id: threads.length, isDead: false, end: async () => void (thread.isDead = true) };
    threads.push(thread);
    return thread;
  });
  const started = [];
  const running = new Map();
  const add = (name, placement) =>
    pool.use((thread) => {
      started.push(`${name} on ${thread.id}`);
      return new Promise((resolve) => running.set(name, resolve));
    }, placement);
  const finish = async (...names) => {
    for (const name of names) {
      running.get(name)();
      running.delete(name);
      await turn();
      await turn();
    }
  };
  return { pool, threads, started, running, add, finish };
}

test('a thread prefers the waiting tasks of the groups that it has run, or that no thread has run', async () => {
  const { started, add, finish } = poolOf(2);
  for (const name of ['raft1', 'log1', 'raft2', 'log2', 'cache1', 'raft3']) add(name, { group: name.slice(0, -1) });
  await finish('log1', 'log2', 'cache1', 'raft1');
  expect(started).toEqual(['raft1 on 0', 'log1 on 1', 'log2 on 1', 'cache1 on 1', 'raft2 on 1', 'raft3 on 0']);
});

test('a task prefers the free thread of its group, and otherwise the one that was used last', async () => {
  const { started, add, finish } = poolOf(3);
  add('a', { group: 'a' });
  add('b');
  await finish('a', 'b');
  add('c');
  await finish('c');
  add('report', { group: 'a' });
  expect(started.slice(2)).toEqual(['c on 1', 'report on 0']);
});

test('a thread takes another group’s task rather than run far ahead', async () => {
  const { started, add, finish } = poolOf(2);
  add('first', { group: 'raft' });
  add('second', { group: 'log' });
  for (let i = 0; i < 100; i++) add(`raft${i}`, { group: 'raft' });
  add('last', { group: 'log' });
  await finish('second');
  expect(started.at(-1)).toBe('raft0 on 1');
});

test('an urgent task goes first, even if the caller adds it in response to a result', async () => {
  const { started, add, finish } = poolOf(1);
  add('batch').then(() => add('investigation', { isUrgent: true }));
  add('next batch');
  await finish('batch', 'investigation');
  expect(started).toEqual(['batch on 0', 'investigation on 0', 'next batch on 0']);
});

test('a dead thread is replaced, and a fresh one serves one task', async () => {
  const { threads, started, add, finish } = poolOf(1);
  add('a');
  add('b', { isFresh: true });
  add('c');
  add('d');
  await finish('a', 'b');
  threads[0].isDead = true;
  await finish('c');
  expect(started).toEqual(['a on 0', 'b on 1', 'c on 0', 'd on 2']);
  expect(threads.map(({ isDead }) => isDead)).toEqual([true, true, false]);
});

test('a thread that has died while it was idle gets no task', async () => {
  const { threads, started, add, finish } = poolOf(1);
  add('a');
  await finish('a');
  threads[0].isDead = true;
  add('b');
  expect(started).toEqual(['a on 0', 'b on 1']);
});

test('the end of a pool ends its threads, and starts no waiting task', async () => {
  const { pool, threads, started, add, finish } = poolOf(1);
  add('a');
  const waiting = add('b').catch((error) => error);
  await pool.end();
  await finish('a');
  expect([await waiting, started, threads[0].isDead]).toEqual([expect.any(Error), ['a on 0'], true]);
});

test('every task runs once, and never more at a time than the pool’s size', async () => {
  const placement = fc.record({ group: fc.constantFrom('a', 'b', undefined), isUrgent: fc.boolean() });
  await fc.assert(
    fc.asyncProperty(fc.integer({ min: 1, max: 4 }), fc.array(placement), fc.nat(), async (size, placements, pick) => {
      const { started, running, add, finish } = poolOf(size);
      for (const [i, one] of placements.entries()) add(i, one);
      for (let left = placements.length; left > 0; left--) {
        expect(running.size).toBe(Math.min(size, left));
        await finish([...running.keys()][pick % running.size]);
      }
      expect(started.map((text) => parseInt(text)).toSorted((a, b) => a - b)).toEqual([...placements.keys()]);
    }),
  );
});
