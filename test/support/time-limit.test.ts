import { expect, test } from '@jest/globals';
import { withinLimit } from './time-limit.ts';

test.each([
  [
    'an endless loop',
    () => {
      for (;;);
    },
  ],
  ['a promise that never settles', () => new Promise(() => {})],
])('%s fails at the limit', (_, body) => expect(withinLimit(body, 50)).rejects.toThrow('0.05 s'));

test('a result and an error pass through', async () => {
  expect(await withinLimit(async () => 1, 60_000)).toBe(1);
  await expect(withinLimit(() => JSON.parse(''), 60_000)).rejects.toThrow(SyntaxError);
});
