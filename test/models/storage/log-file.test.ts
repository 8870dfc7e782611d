import { expect, test } from '@jest/globals';
import { constant, defineScenario, fsyncFail, holds, ms, run, s } from '../../../sim/index.ts';
import { requestMix, client, eventStore, openLoop, transactionalStore } from '../../../models/index.ts';
import { numberedFile } from '../../../models/storage/numbered-log.ts';

test.each([
  [[0, 1, 2], 3],
  [[0, 2, 3], 1],
  [[1, 2], 0],
])('of the records %j, the first %d are valid after a crash', (numbers, kept) => {
  const records = numbers.map((n) => ({ n }));
  expect(numberedFile('log').recovered({ log: () => records })).toEqual(records.slice(0, kept));
});

const STORES = Object.entries({ transactionalStore, eventStore });

test.each(STORES)('%s acknowledges no commit after a failed fsync, even if its own fsync succeeds', (_name, store) => {
  const scenario = defineScenario({
    name: 'two-commits',
    question: 'Is a failed sync final?',
    duration: s(2),
    recovery: false,
    build({ world }) {
      const target = world.node('db', { actor: store(), disk: { fsync: constant(ms(100)) } });
      const workload = openLoop({ gap: '10ms', operations: 2 });
      world.node('ann', { actor: client({ ...requestMix({ reads: 0, keys: 100 }), target, workload }) });
      return {};
    },
    faults: () => [fsyncFail({ node: 'db', at: ms(50), for: ms(100) })],
    checks: () => [],
    expect: holds(),
  });
  expect(run(scenario, { seed: '1' }).operations.map(({ outcome }) => outcome)).toEqual(['info', 'info']);
});
