import { expect, test } from '@jest/globals';
import { pageData } from '../../reports/html/page-data.ts';
import { staleRead } from '../support/register-result.ts';

test.each([
  ['connection-reset', true],
  ['restart', true],
  ['crash', false],
])('a %s without an end is drawn as an instant: %s', (kind, isInstant) => {
  const { result } = staleRead();
  const faults = [{ id: 'F1', text: kind, at: 1, nodes: ['n1'], effects: 1 }];
  const [drawn] = pageData({ ...result, faults, schedule: [{ id: 'F1', kind }] }).faults;
  expect(drawn).toMatchObject({ until: isInstant ? 1 : result.engine.reached, inForce: !isInstant });
});
