import { expect, test } from '@jest/globals';
import { attempt } from '../support/attempt-command.ts';

test.each([
  ['a parameter that no step has', ['--param', 'visitors.rat=9'], 'did you mean visitors.rate?'],
  ['a spike factor of 1', ['--spike', '1'], 'a number above 1'],
  ['a scenario that is not YAML', ['split-brain'], 'a YAML design'],
])('orrery journey rejects %s', async (_what, words, message) => {
  const { code, err } = await attempt(['journey', ...words]);
  expect(code).toBe(2);
  expect(err).toContain(message);
});
