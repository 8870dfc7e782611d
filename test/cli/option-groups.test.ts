import { expect, test } from '@jest/globals';
import { optionGroupsOf } from '../../cli/args/known-options.ts';
import { COMMANDS } from '../../cli/commands/registry.ts';

test('the five usual options of search are its first group', () => {
  const [first] = Object.values(optionGroupsOf(COMMANDS.find(({ name }) => name === 'search')));
  expect(first).toEqual(['seed', 'time', 'schedules', 'bail', 'strict']);
});
