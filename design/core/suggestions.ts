/** The endings of error messages about unknown names. */
import { nearest } from '../../sim/internal.ts';
import { namesOf, nearestTerm, type Term } from './terms.ts';

/** Returns `; did you mean api?` for the closest known name, or an empty string if none is close. */
export function didYouMean(given: string, known: readonly string[]): string {
  const name = nearest(given, known);
  return name === undefined || name === given ? '' : `; did you mean ${name}?`;
}

const oneOfNames = (known: readonly string[]): string =>
  known.length === 0 ? '; the design has none' : `; expected one of ${known.join(', ')}`;

/** Suggests the closest known name, or lists all of them if none is close. */
export const suggestName = (given: string, known: readonly string[]): string =>
  didYouMean(given, known) || oneOfNames(known);

/** Suggests the preferred name of the closest term, or lists all preferred names if none is close. */
export function suggestTerm(given: string, terms: readonly Term[]): string {
  const close = nearestTerm(terms, given);
  return close === undefined ? oneOfNames(namesOf(terms)) : `; did you mean ${close.name}?`;
}
