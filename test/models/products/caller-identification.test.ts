import { expect, test } from '@jest/globals';
import { defineScenario, holds, ms, run, s } from '../../../sim/index.ts';
import { callerIdentification, client, openLoop } from '../../../models/index.ts';

/** What callers hear who ask the front one after the other, 100 ms apart. */
function heard(asked, options) {
  const scenario = defineScenario({
    name: 'phones',
    question: 'Who is calling?',
    duration: s(8),
    recovery: false,
    build({ world }) {
      const { front } = callerIdentification(world, options);
      const operation = (_ctx, n) => ({ message: 'ask', payload: asked[n], f: asked[n].op });
      const workload = openLoop({ gap: ms(400), operations: asked.length });
      world.node('phones', { actor: client({ target: front, workload, operation }) });
    },
    checks: () => [],
    expect: holds(),
  });
  return run(scenario, { seed: '1' }).operations.map(({ output }) => output.value);
}

const mark = (by) => ({ op: 'write', key: '+1', operation: by, value: by });
const look = { op: 'read', key: '+1' };

test('a number is known by all who have marked it, each counted once however often he sends it', () => {
  const answers = heard([look, mark('ann'), mark('ann'), mark('bob'), look, look, look], { shownFor: '1ms' });
  expect(answers[0] ?? []).toEqual([]);
  expect(answers.slice(4)).toEqual([
    ['ann', 'bob'],
    ['ann', 'bob'],
    ['ann', 'bob'],
  ]);
});

test('bad options are refused by name', () => {
  expect(() => heard([look], { marks: 'counted' })).toThrow('callerIdentification.marks');
  expect(() => heard([look], { regions: 0 })).toThrow('callerIdentification.regions');
  expect(() => heard([look], { region: 2 })).toThrow('did you mean "regions"?');
});
