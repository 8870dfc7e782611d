/** A seeded sample of generated systems. generated.validate.ts runs more, and larger ones. */
import { describe, test } from '@jest/globals';
import { expectToHold, graphOf, testImportedDesigns, upTo } from './import-properties.ts';

describe('imported designs @slow', () => testImportedDesigns(10, '6s'));

test('a system in which every service depends on every other holds', () => {
  expectToHold(
    graphOf(25, () => upTo(25)),
    '6s',
  );
});
