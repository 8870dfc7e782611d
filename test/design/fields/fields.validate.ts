/** `ORRERY_DESIGNS=2000 npm run validate -- test/design/fields` runs the full proof, which includes every pair of caller and callee. */
import { expect, test } from '@jest/globals';
import { examineCombination, examinePosition, failuresOf } from './field-properties.ts';
import { POSITIONS } from './positions.ts';

const designs = Number(process.env['ORRERY_DESIGNS'] ?? 60);
const HOUR = 3_600_000;

/** The short proof has each caller and each callee, mostly paired with a server. */
const positions = POSITIONS.filter(
  ({ owner }) => designs >= 2_000 || !owner.includes('->') || /server|with|^outbox|^card/.test(owner),
);

test(
  `each of ${positions.length} fields in their positions changes a measurement, is rejected or has a true warning`,
  () => {
    expect(failuresOf(positions.map(examinePosition))).toEqual([]);
  },
  HOUR,
);

test(
  `in ${designs} generated designs, no field is dropped and every warning is true`,
  () => {
    expect(failuresOf(Array.from({ length: designs }, (_, i) => examineCombination(`fields-${i}`)))).toEqual([]);
  },
  HOUR,
);
