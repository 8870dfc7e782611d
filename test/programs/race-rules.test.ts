import { expect, test } from '@jest/globals';
import { Comparison, NOTHING } from '../../programs/differential/outcomes.ts';
import { isCreatedOnDemand } from '../../programs/differential/race-rules.ts';

const inserted = (...tables) => ({
  ...NOTHING,
  changes: tables.map((table) => ({ kind: 'tables', table, after: {} })),
});

test.each([
  [['baskets'], true],
  [['baskets', 'baskets'], false],
  [['baskets', 'lines'], false],
])('a rejected request may leave new rows in %j: %s', (tables, isHarmless) => {
  const actual = inserted(...tables);
  const left = new Comparison(() => false).differenceOf(actual, NOTHING);
  expect(isCreatedOnDemand({ onDemand: ['baskets'] }, actual, left, [inserted('baskets', 'lines')])).toBe(isHarmless);
});
