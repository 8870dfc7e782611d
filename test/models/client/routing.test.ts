import { expect, test } from '@jest/globals';
import { chooseTarget } from '../../../models/client/routing.ts';

test('in-order routing starts each operation at the first target, whichever responded last', () => {
  const chosen = (attempt) => chooseTarget('in-order', ['edge', 'origin'], { state: { preferred: 1 } }, 7, attempt);
  expect([1, 2, 3].map(chosen)).toEqual(['edge', 'origin', 'edge']);
});
