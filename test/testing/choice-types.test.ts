/** The inferred type of a `choice` parameter. These are mainly compile-time tests, which `npm run types` checks. */
import { describe, expect, test } from '@jest/globals';
import {
  always,
  choice,
  count,
  defineScenario,
  flag,
  holds,
  ms,
  readParams,
  run,
  type Param,
} from '../../sim/index.ts';

describe('a choice parameter', () => {
  type Mode = 'fast' | 'slow';

  test('has the union type of its values in every function of a scenario', () => {
    const scenario = defineScenario({
      name: 'choosy',
      question: 'Is the mode a word of the choice?',
      params: { mode: choice('fast', ['fast', 'slow']), on: flag(true), n: count(1) },
      duration: ({ mode }) => ({ fast: ms(1), slow: ms(2) })[mode],
      build({ params }) {
        const mode: Mode = params.mode;
        // @ts-expect-error -- it may be the other word
        const fast: 'fast' = params.mode;
        return { words: [mode, fast] };
      },
      checks: ({ params, words }) => {
        const mode: Mode = params.mode;
        return [always('both are the mode', () => words.every((word) => word === mode))];
      },
      expect: ({ mode }) => ({ fast: holds(), slow: holds() })[mode],
    });
    expect(run(scenario, { seed: 'a', params: { mode: 'slow' } }).status).toBe('held');
  });

  test('has the union type in readParams, on its own, and where a wider type is expected', () => {
    const mode: Mode = readParams({ mode: choice('fast', ['fast', 'slow']) }).mode;
    const alone: Param<Mode> = choice('fast', ['fast', 'slow']);
    const wider: Param<Mode | 'off'> = choice<Mode | 'off'>('fast', ['fast', 'slow']);
    expect([mode, alone.default, wider.default]).toEqual(['fast', 'fast', 'fast']);
  });

  test('is a string if its values are not known at compile time', () => {
    const words: readonly string[] = ['fast', 'slow'];
    const { mode } = readParams({ mode: choice('fast', words) });
    // @ts-expect-error -- any text
    const known: Mode = mode;
    expect(known).toBe('fast');
  });
});

test.each([[[['x', 'y']]], [[['x', 'y'], 'x']], [['x', 'y']]])(
  'choice with the arguments %j shows the right call',
  (args) => {
    expect(() => Reflect.apply(choice, undefined, args)).toThrow("choice('a', ['a', 'b'])");
  },
);
