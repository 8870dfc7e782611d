import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { Journal } from '../../../models/storage/journal.ts';

const journal = new Journal(
  'steps',
  () => ({ steps: [], broken: false }),
  (state, step) => state.steps.push(step),
);

const diskWith = (records) => ({
  log: () => [...records],
  append: (_file, record) => records.push(record),
  truncate: (_file, length) => records.splice(length),
});

test('a journal recovers the records before the first lost one, and continues from there', async () => {
  const law = fc.property(fc.array(fc.boolean()), (survives) => {
    const steps = survives.map((_, step) => step);
    const before = diskWith([]);
    journal.write(journal.initial(), { disk: before }, ...steps);
    const disk = diskWith(before.log().filter((_, at) => survives[at]));
    journal.write(journal.recover(disk, { disk }), { disk }, 'next');
    const prefix = steps.slice(0, [...survives, false].indexOf(false));
    expect(journal.recover(disk, { disk }).steps).toEqual([...prefix, 'next']);
  });
  await fc.assert(law, { seed: 21 });
});
