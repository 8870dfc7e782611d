/** What is known of a document whose names are looked up. */
import type { Design, ComponentDesign } from '../language/topology.ts';
import { didYouMean } from '../core/suggestions.ts';

export interface Inconsistency {
  readonly path: string;
  readonly message: string;
}

/** What a document says and its design lacks. */
export interface Unread {
  /** Names of parts of which is unknown what they are. */
  readonly parts: readonly string[];
  /** Whether a field may be there, misspelt or with a value that nobody can read. `path`: '' for the document as a whole. */
  has(path: string, field: string): boolean;
}

export interface Known extends Design {
  readonly unread: Unread;
}

export const partNamed = ({ parts }: Design, name: string): ComponentDesign | undefined =>
  parts.find((part) => part.name === name);
export const namesOf = ({ parts, unread }: Known): readonly string[] => [
  ...parts.map(({ name }) => name),
  ...unread.parts,
];
/** What is wrong with a name that stands where a part should. Nothing is known of parts that could not be read. */
export function noPart(name: string, design: Known): string | undefined {
  const names = namesOf(design);
  if (names.includes(name)) return undefined;
  return `there is no part ${name}${didYouMean(name, names) || `; there are ${names.join(', ')}`}`;
}
export const told = (path: string, message: string | undefined): Inconsistency[] =>
  message === undefined ? [] : [{ path, message }];
