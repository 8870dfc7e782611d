import { expect, test } from '@jest/globals';
import { defineScenario, holds, ms, run, s } from '../../../sim/index.ts';
import { callerIdentification, client, openLoop } from '../../../models/index.ts';

/** Sends requests to the front 100 ms apart and returns the responses. */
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

test('a lookup returns every user who reported the number, once each despite retries', () => {
  const answers = heard([look, mark('ann'), mark('ann'), mark('bob'), look, look, look], { shownFor: '1ms' });
  expect(answers[0] ?? []).toEqual([]);
  expect(answers.slice(4)).toEqual([
    ['ann', 'bob'],
    ['ann', 'bob'],
    ['ann', 'bob'],
  ]);
});

test('rejects invalid options', () => {
  expect(() => heard([look], { marks: 'counted' })).toThrow('callerIdentification.marks');
  expect(() => heard([look], { regions: 0 })).toThrow('callerIdentification.regions');
  expect(() => heard([look], { region: 2 })).toThrow('did you mean "regions"?');
});
