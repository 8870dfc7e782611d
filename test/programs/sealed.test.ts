import { expect, test } from '@jest/globals';
import { runFile } from '../../programs/index.ts';

test("the first and the second run of a thread do not see the host's connection pool", async () => {
  for (const seed of ['1', '2']) {
    const { output } = await runFile('test/programs/sealed/dispatcher.ts', { seed });
    expect(output.lines.map(({ text }) => text)).toEqual(['undefined', 'undefined']);
  }
});
