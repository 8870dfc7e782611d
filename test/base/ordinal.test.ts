import { expect, test } from '@jest/globals';
import { ordinal } from '../../sim/base/ordinal.ts';

test('ordinals have English suffixes', () => {
  const rules = new Intl.PluralRules('en', { type: 'ordinal' });
  const endings = { one: 'st', two: 'nd', few: 'rd', other: 'th' };
  for (let count = 0; count < 1_200; count++) expect(ordinal(count)).toBe(`${count}${endings[rules.select(count)]}`);
});
