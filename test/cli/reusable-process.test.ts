import { expect, test } from '@jest/globals';
import { ReusableProcess } from '../../cli/load/reusable-process.ts';

test('a process runs a hundred searches, so that their modules cannot pile up', () => {
  const reusable = new ReusableProcess();
  const resets = Array.from({ length: 100 }, () => reusable.reset());
  expect(resets.indexOf(false)).toBe(99);
});
