/** The alias mechanism of the YAML language. Every key, component type, fault type and enum value is a `Term`, and is looked up here. */
import { nearest } from '../../sim/internal.ts';
import { currentYamlNames } from '../../sim/migration/index.ts';

/** A word of the language, with all its accepted spellings. Spellings are in the form that `plainName` returns. */
export interface Term<K extends string = string> {
  /** The preferred spelling. Messages, the schema and the manual show only this one. */
  readonly name: string;
  /** The key under which a `Design` stores it. It never changes, because repros hold a digest of the design. */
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

export const namesOf = (terms: readonly Term[]): readonly string[] => terms.map(({ name }) => name);

/** The ending of a product's setting whose value is in milliseconds, as in `session.timeout.ms`. */
export const IN_MILLISECONDS = /[ ._-](?:in[ ._-])?ms$/i;

const joined = (spelling: string): string => spelling.replaceAll(/ |\.(?!\d)/g, '');

/** Finds a term by any of its spellings. The words may also be joined, as in `readQuorum` or `min.insync.replicas`. */
export function findTerm<T extends Term>(terms: readonly T[], written: string): T | undefined {
  const spelling = plainName(written);
  const exact = terms.find(({ name, synonyms }) => name === spelling || synonyms.includes(spelling));
  if (exact !== undefined) return exact;
  const forms = [spelling, spelling.replace(IN_MILLISECONDS, '')].map(joined);
  const matches = (one: string): boolean => one[0] === spelling[0] && forms.includes(joined(one));
  const current = terms.find(({ name, synonyms }) => matches(name) || synonyms.some(matches));
  if (current !== undefined) return current;
  // Only a term that has been renamed has an old spelling, although other terms have the same name.
  const names = currentYamlNames(matches);
  return terms.find(({ name, key }) => key !== name && names.includes(name));
}

/** Finds the term that has the spelling closest to a misspelt word. Earlier terms win a tie. */
export function nearestTerm<T extends Term>(terms: readonly T[], written: string): T | undefined {
  const spelling = nearest(
    plainName(written),
    terms.flatMap((one) => [one.name, ...one.synonyms]),
  );
  return terms.find((one) => one.name === spelling || one.synonyms.some((alias) => alias === spelling));
}
