/** Applies the SLO grammar to all checks of the language. YAML designs and `--slo` share it. */
import { ConfigError } from '../../sim/index.ts';
import { splitSentence, type SplitSentence } from '../../sim/slo/sentence.ts';
import { findTerm } from '../core/terms.ts';
import { CHECK_TYPES, type CheckType } from './check-types.ts';

const SPELLINGS = CHECK_TYPES.map((type) => [type.name, ...type.synonyms]);

export const splitCheckSentence = (variants: readonly string[]): SplitSentence | undefined =>
  splitSentence(variants, SPELLINGS);

export interface CheckSentence {
  readonly type: CheckType;
  /** The target with its scopes, as written and parsed. */
  readonly text: string;
  readonly value: unknown;
}

/**
 * Returns undefined if the sentence names no check.
 * @throws ConfigError for `field` if its target is invalid.
 */
export function parseCheckSentence(sentence: string, field: string): CheckSentence | undefined {
  const { name = '', targets: [text = ''] = [] } = splitCheckSentence([sentence]) ?? {};
  const type = findTerm(CHECK_TYPES, name);
  if (type === undefined) return undefined;
  const value = type.type.parse(text);
  if (value === undefined)
    throw new ConfigError(field, sentence, `for ${type.name}: ${type.type.expectedFor?.(text) ?? type.type.expected}`);
  return { type, text, value };
}
