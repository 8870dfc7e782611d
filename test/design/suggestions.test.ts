import { expect, test } from '@jest/globals';
import { suggestName } from '../../design/core/suggestions.ts';

test('an unknown name gets the closest name, or all names if none is close', () => {
  const suggested = (given) => suggestName(given, ['orders', 'billing']).match(/orders|billing/g);
  expect(suggested('ordres')).toEqual(['orders']);
  expect(suggested('warehouse')).toEqual(['orders', 'billing']);
});
