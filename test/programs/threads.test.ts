import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { Queue } from '../../programs/node/threads/queue.ts';
import { inPlainNode, simulate } from './simulate.ts';

const FOLDER = 'test/programs/threads';

test.each(['messages.cjs', 'workers.cjs'])('%s prints the same as in Node and ends by itself @slow', async (main) => {
  const { lines, states } = await simulate(FOLDER, { a: { main }, b: { main } });
  const expected = await inPlainNode(`${FOLDER}/${main}`);
  expect([lines('a'), lines('b')]).toEqual([expected, expected]);
  expect(states.a.exitCode).toBe(0);
});

test('a blocking wait that nothing can end is refused', async () => {
  const { lines } = await simulate(FOLDER, { app: { main: 'blocked.cjs' } });
  expect(lines()).toEqual(['ERR_ORRERY_UNSUPPORTED']);
});

test('an endless loop of blocking waits ends the run @slow', async () => {
  await expect(simulate(FOLDER, { app: { main: 'blocked.cjs', env: { LOOP: '1' } } })).rejects.toThrow('busy-waits');
});

test('the queue of messages behaves like an array', () =>
  fc.assert(
    fc.property(
      fc.array(fc.constantFrom('push', 'push', 'push', 'shift', 'shift', 'drain'), { size: 'medium' }),
      (steps) => {
        const queue = new Queue();
        const array = [];
        for (const [i, step] of steps.entries()) {
          if (step === 'push') for (const one of [queue, array]) one.push(i);
          else expect(queue[step]()).toEqual(step === 'shift' ? array.shift() : array.splice(0));
          expect([queue.length, queue.first]).toEqual([array.length, array[0]]);
        }
      },
    ),
  ));
