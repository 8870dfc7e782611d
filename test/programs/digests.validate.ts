/** Each example gives one digest for a seed, however often it runs in one process. */
import { expect, test } from '@jest/globals';
import { runFile } from '../../entries/programs.ts';

test.each([
  ['redis-counter/counter', 100],
  ['leader-election/election', 100],
  // A start of PostgreSQL takes seconds.
  ['double-charge/charge', Number(process.env['ORRERY_RUNS'] ?? 10)],
])('examples/%s gives one digest in %i runs', async (name, runs) => {
  const digests = new Set<string>();
  for (let i = 0; i < runs; i++) digests.add((await runFile(`examples/${name}.scenario.ts`, { seed: '1' })).digest);
  expect(digests.size).toBe(1);
});
