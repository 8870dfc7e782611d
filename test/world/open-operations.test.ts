import { expect, test } from '@jest/globals';
import { OpenOperations } from '../../sim/world/clients/open-operations.ts';

test.each([3, 64, 200])('%i open operations are listed in the order of invocation, like a Set', (count) => {
  const open = new OpenOperations();
  const reference = new Set<number>();
  for (let id = 0; id < 2 * count; id++) {
    for (const ids of [open, reference]) {
      ids.add(id);
      if (id >= count) ids.delete((id * 7) % (id + 3));
    }
    expect(open.sorted()).toEqual([...reference]);
  }
});
