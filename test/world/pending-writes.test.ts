import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { PendingWrites } from '../../sim/world/disk/pending-writes.ts';

test('pending writes behave like a list that each flush filters', async () => {
  const step = fc.record({
    added: fc.array(fc.constantFrom('a', 'b', 'c'), { maxLength: 5 }),
    files: fc.option(fc.shuffledSubarray(['a', 'b', 'c'])),
    newer: fc.nat(3),
    staying: fc.nat(4),
  });
  await fc.assert(
    fc.property(fc.array(step), (steps) => {
      const pending = new PendingWrites();
      let list = [];
      let serial = 0;
      for (const { added, files, newer, staying } of steps) {
        for (const file of added) {
          list.push({ file, serial: serial++ });
          pending.add(list.at(-1));
        }
        const before = serial - newer;
        const stays = (write) => write.serial % 3 === staying;
        const isTaken = (write) => write.serial < before && (!files || (files.includes(write.file) && !stays(write)));
        expect(files ? pending.take(files, before, stays) : pending.takeAll(before)).toEqual(list.filter(isTaken));
        list = list.filter((write) => !isTaken(write));
        expect(pending.size).toBe(list.length);
      }
      expect(pending.list()).toEqual(list);
    }),
    { numRuns: 50 },
  );
});
