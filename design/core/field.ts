/** One field of a YAML design: how its value is parsed, and its documentation. */
import type { Word } from './value-types.ts';

export interface Field {
  readonly word: Word;
  /** What it means, with its default. */
  readonly doc: string;
  readonly isRequired?: true;
  /** It names a part of this kind. */
  readonly names?: string;
}
export type Fields = Readonly<Record<string, Field>>;

export const field = (word: Word, doc: string): Field => ({ word, doc });
export const needed = (word: Word, doc: string): Field => ({ word, doc, isRequired: true });

/** A field together with the table that it is in. */
export interface FieldKey {
  /** A component type, or `call`, `faults`, `promises`, `network` or `document`. */
  readonly kind: string;
  readonly name: string;
  readonly field: Field;
}
