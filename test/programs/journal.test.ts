import { expect, test } from '@jest/globals';
import { runFile } from '../../entries/programs.ts';

test('what a program syncs after a crash has torn a write survives the next crash', async () => {
  const { output } = await runFile('test/programs/journal/journal.ts');
  expect(output.lines.map(({ text }) => text)).toEqual(['0', '1', '2', '3']);
});
