/** The property that no verdict depends on the names in an application. */
import { expect } from '@jest/globals';
import * as fc from 'fast-check';
import { NAMES, search, searchRenamed } from './applications.ts';

/** Words from which a reader would guess a meaning. */
const SUGGESTIVE = `log audit events history stats metrics attempts retries error worker status failed cancelled refund
  at date id code version type stock limit login logout sign_off register auth password`.split(/\s+/);

const letters = (number) => String.fromCharCode(97 + Math.floor(number / 26), 97 + (number % 26));

const newNames = fc
  .array(fc.constantFrom(...SUGGESTIVE), { minLength: NAMES.length, maxLength: NAMES.length })
  .map((words) => words.map((word, at) => `${letters(NAMES.length - at)}_${word}`));

const replacing = (from, to) => (text) => text.replace(/\w+/g, (word) => to[from.indexOf(word)] ?? word);

function verdictsOf({ failures, suspects, tested, untested, survey }, restore = (text) => text) {
  const sorted = (texts) => [...new Set(texts.map(restore))].sort();
  return {
    failures: sorted(failures.flatMap(({ oracle, route, data }) => data.map((name) => `${oracle} ${route} ${name}`))),
    rules: sorted(suspects.flatMap(({ code }) => code ?? [])),
    tested: sorted(tested),
    untested: sorted([...survey.untested, ...untested].map(({ code, subject }) => `${code} ${subject}`)),
  };
}

export async function expectSameVerdicts(setup, options) {
  const expected = verdictsOf(await search(setup));
  const property = fc.asyncProperty(newNames, async (names) => {
    expect(verdictsOf(await searchRenamed(setup, replacing(NAMES, names)), replacing(names, NAMES))).toEqual(expected);
  });
  await fc.assert(property, { ...options, endOnFailure: true });
}
