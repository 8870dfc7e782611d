/** The alias mechanism of the YAML language. Every key, component type, fault type and enum value is a `Term`, and is looked up here. */
import { nearest } from '../../sim/internal.ts';

/** A word of the language, with all its accepted spellings. Spellings are in the form that `plainName` returns. */
export interface Term<K extends string = string> {
  /** The preferred spelling. Messages, the schema and the manual show only this one. */
  readonly name: string;
  /** The spelling that a `Design` stores. It never changes, because programs read it. If it differs from `name`, it is deprecated in YAML. */
  readonly key: K;
  /** Other accepted spellings. */
  readonly synonyms: readonly string[];
}

export interface Aliases<K extends string = string> {
  readonly key?: K;
  readonly synonyms?: readonly string[];
}

export const term = <const N extends string, const K extends string = N>(
  name: N,
  { key, synonyms = [] }: Aliases<K> = {},
): Term<NoInfer<K>> => ({ name, key: (key ?? name) as K, synonyms });

/** Normalises letter case, dashes and underscores: `Service-Time` becomes `service time`. */
export const plainName = (name: string): string =>
  name
    .normalize('NFKC')
    .trim()
    .toLowerCase()
    .replaceAll(/[\s_-]+/g, ' ');

/** Returns the accepted spellings other than the preferred one. */
export const aliasesOf = ({ name, key, synonyms }: Term): readonly string[] =>
  key === name ? synonyms : [key, ...synonyms];

export const namesOf = (terms: readonly Term[]): readonly string[] => terms.map(({ name }) => name);

/** The ending of a product's setting whose value is in milliseconds, as in `session.timeout.ms`. */
export const IN_MILLISECONDS = /[ ._-](?:in[ ._-])?ms$/i;

const joined = (spelling: string): string => spelling.replaceAll(/ |\.(?!\d)/g, '');

/** Finds a term by any of its spellings. The words may also be joined, as in `readQuorum` or `min.insync.replicas`. */
export function findTerm<T extends Term>(terms: readonly T[], written: string): T | undefined {
  const spelling = plainName(written);
  const exact = terms.find(
    ({ name, key, synonyms }) => name === spelling || key === spelling || synonyms.includes(spelling),
  );
  if (exact !== undefined) return exact;
  const forms = [spelling, spelling.replace(IN_MILLISECONDS, '')].map(joined);
  const matches = (one: string): boolean => one[0] === spelling[0] && forms.includes(joined(one));
  return terms.find(({ name, key, synonyms }) => matches(name) || matches(key) || synonyms.some(matches));
}

/** Finds the term that has the spelling closest to a misspelt word. Earlier terms win a tie. */
export function nearestTerm<T extends Term>(terms: readonly T[], written: string): T | undefined {
  const spelling = nearest(
    plainName(written),
    terms.flatMap((one) => [one.name, ...aliasesOf(one)]),
  );
  return terms.find((one) => one.name === spelling || aliasesOf(one).some((alias) => alias === spelling));
}
