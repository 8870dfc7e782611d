/** `ORRERY_DESIGNS=2000 npm run validate -- test/design/fields/fault-effects` covers every combination. */
import { expect, test } from '@jest/globals';
import { effectFailures } from './fault-effects.ts';

test('each fault and action on each component type changes a measurement, or causes a warning', () => {
  expect(effectFailures(Number(process.env['ORRERY_DESIGNS'] ?? 400))).toEqual([]);
}, 3_600_000);
