import { nearest } from '../../sim/index.ts';

/** `; did you mean api?`, or nothing. */
export function didYouMean(given: string, known: readonly string[]): string {
  const name = nearest(given, known);
  return name === undefined || name === given ? '' : `; did you mean ${name}?`;
}
