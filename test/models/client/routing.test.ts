import { expect, test } from '@jest/globals';
import { chooseTarget } from '../../../models/client/routing.ts';

test('in order, each operation begins with the first target, whoever has answered meanwhile', () => {
  const chosen = (attempt) => chooseTarget('in-order', ['edge', 'origin'], { state: { preferred: 1 } }, 7, attempt);
  expect([1, 2, 3].map(chosen)).toEqual(['edge', 'origin', 'edge']);
});
