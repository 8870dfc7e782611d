/** Reads the value of one field. The file, its variants and parameters all go through here, so they accept the same values. */
import { storedValue } from '../aliases.ts';
import { isScoped } from '../core/scoped-target.ts';
import type { FieldKey } from '../core/field.ts';
import { fieldLimit } from '../core/limits.ts';
import { specialValues, takesAnyText } from '../core/special-values.ts';
import { after, period, tidy } from '../core/value-types.ts';
import { parseValue } from '../core/yaml-tree.ts';

/** The separator of variants, as in `3 | 2`. */
export const VARIANTS = / \| /;

export interface FieldSite extends FieldKey {
  /** A component may be named `none`: then that word refers to it. */
  readonly partNames: readonly string[];
  /** The value is the target of a check for one scope, so it cannot name scopes itself. */
  readonly isScoped: boolean;
}

export interface FieldValue {
  /** `null` if the field is to be treated as absent; undefined if the value is invalid. */
  readonly value?: unknown;
  /** Present if the value is invalid: what was expected. */
  readonly expected?: string;
}

/** `given`: as parsed from YAML. */
export function readFieldValue(site: FieldSite, given: unknown): FieldValue {
  const { word } = site.field;
  const value =
    word.read(given) ??
    word.read(storedValue(site.name, tidy(given))) ??
    (word === period && site.name === 'expires' ? after.read(given) : undefined);
  if (value === undefined || (takesAnyText(site) && !site.partNames.includes(given as string))) {
    const special = specialValues(site);
    const text = tidy(given);
    const found = [text, text.replaceAll(/[-_]/g, ' ')].find((one) => special.has(one));
    if (found !== undefined) return { value: special.get(found) };
    if (value === undefined) return { expected: `${word.says}${alternatives(special, text)}` };
  }
  if (site.isScoped && isScoped(value)) return { expected: 'a target without further names' };
  const limit = fieldLimit(site);
  return limit !== undefined && limit.amountOf(value) > limit.most ? { expected: `at most ${limit.text}` } : { value };
}

const KEYWORDS = ['none', 'off', 'never', 'unlimited', 'no limit', 'forever'];

/** Names the keywords that a field accepts, for a user who has tried another one. */
function alternatives(special: ReadonlyMap<string, unknown>, text: string): string {
  const accepted = KEYWORDS.filter((keyword) => special.has(keyword));
  return accepted.length > 0 && KEYWORDS.includes(text) ? `, or one of ${accepted.join(', ')}` : '';
}

/** `text`: a variant or the value of a parameter. Lists and maps are written as in YAML: `[east, west]`. */
export function readFieldText(site: FieldSite, text: string): FieldValue {
  if (/^[[{"']/.test(text)) return readFieldValue(site, parseValue(text));
  const hasCommas = text.includes(',');
  const list = text.split(',').map((item) => item.trim());
  const read = readFieldValue(site, hasCommas && site.field.word.isList === true ? list : text);
  if (read.value !== undefined) return read;
  const other = hasCommas ? list : /^[+-]?\d+(?:\.\d+)?(?:e[+-]?\d+)?$/i.test(text) ? Number(text) : undefined;
  const second = other === undefined ? read : readFieldValue(site, other);
  return second.value === undefined ? read : second;
}
