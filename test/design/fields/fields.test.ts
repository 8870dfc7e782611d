import { describe, expect, test } from '@jest/globals';
import seedrandom from 'seedrandom';
import { examineCombination, examinePosition, failuresOf } from './field-properties.ts';
import { INTERACTIONS, POSITIONS } from './positions.ts';

describe('every field matters', () => {
  test('each field of the language has an entry in witnesses.ts', () => {
    const missing = POSITIONS.filter(({ witness }) => witness === undefined);
    expect(missing.map(({ owner, field }) => `${owner}: ${field}`)).toEqual([]);
  });

  test('in a sample of positions, a field changes a measurement or has a true warning @slow', () => {
    // Each position has its own seed, so that a new field does not change the rest of the sample.
    const findings = POSITIONS.filter(({ owner, field }) => seedrandom(owner + field)() < 0.012).map(examinePosition);
    expect(failuresOf(findings)).toEqual([]);
    expect(findings.map(({ outcome }) => outcome)).toEqual(expect.arrayContaining(['effective', 'warned']));
  }, 120_000);

  test('no other field or component hides the effect of a field without a warning', () => {
    expect(failuresOf(INTERACTIONS.map(examinePosition))).toEqual([]);
  }, 120_000);

  test('in a sample of combinations, no field is dropped and every warning is true @slow', () => {
    expect(failuresOf(Array.from({ length: 15 }, (_, i) => examineCombination(`fields-${i}`)))).toEqual([]);
  }, 120_000);
});
