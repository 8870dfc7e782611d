import { expect, test } from '@jest/globals';
import { attempt } from '../support/attempt-command.ts';

test.each([
  ['a parameter that no step has', ['--param', 'visitors.rat=9'], 'did you mean visitors.rate?'],
  ['a crowd that is none', ['--crowd', '1'], 'a number above 1'],
  ['a scenario that is no document', ['split-brain'], 'a YAML document'],
])('orrery journey rejects %s', async (_what, words, message) => {
  const { code, err } = await attempt(['journey', ...words]);
  expect(code).toBe(2);
  expect(err).toContain(message);
});
