import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { resetIndex, waitingMessage } from '../../../models/queue/queue-index.ts';
import { enqueue, mostPreferred } from '../../../models/queue/queue-state.ts';

const STEP = fc.oneof(
  fc.constantFrom('g', 'g', 'h', 'h', 'i', '').map((group) => ({ group, priority: 0 })),
  fc.constantFrom(-1, 1).map((priority) => ({ group: '', priority })),
  fc.constant('deliver'),
  fc.constant('deliver'),
  fc.record({ removes: fc.nat(20) }),
  fc.record({ ends: fc.nat(3), isRequeued: fc.boolean() }),
);

test('the index finds the same messages as a scan of the queue', async () => {
  const agree = (steps) => {
    const index = resetIndex({});
    const ready = [];
    const inFlight = [];
    const isFree = ({ group }) => group === '' || !inFlight.some((one) => one.group === group);
    return steps.every((step, i) => {
      if (step.group !== undefined) enqueue(ready, { ...step, id: `${i}`, sequence: i + 1 });
      if (step.removes !== undefined) ready.splice(step.removes, 1);
      const [ended] = step.ends === undefined ? [] : inFlight.splice(step.ends, 1);
      if (ended !== undefined) index[step.isRequeued ? 'requeued' : 'ended'](ended);
      if (ended !== undefined && step.isRequeued) enqueue(ready, ended);
      const found = index.firstFree(ready);
      if (ready[found] !== ready.find(isFree)) return false;
      if (step === 'deliver' && found < ready.length) {
        inFlight.push(...ready.splice(found, 1));
        index.delivered(inFlight.at(-1));
      }
      const sequence = (i * 7) % steps.length;
      return waitingMessage(ready, sequence) === ready.find((one) => one.sequence === sequence);
    });
  };
  await fc.assert(fc.property(fc.array(fc.noBias(STEP), { maxLength: 60, size: 'max' }), agree), { numRuns: 200 });
});

test('the first preferred key wins, except in a group', () => {
  const ready = ['a', 'b', 'c'].map((key) => ({ group: key === 'c' ? 'g' : '', body: { key } }));
  expect([['b', 'a'], ['c', 'a'], ['c']].map((keys) => mostPreferred(ready, keys))).toEqual([1, 0, undefined]);
});
