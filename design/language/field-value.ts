/** Parses the value of one field. The file, its variants and parameters all use this module, so they accept the same values. */
import { fieldLimit, type Field } from '../core/field.ts';
import { isScoped } from '../../sim/slo/scoped-target.ts';
import { specialValues, takesAnyText } from '../core/special-values.ts';
import { IN_MILLISECONDS } from '../core/terms.ts';
import { countBounds } from '../core/uncertainty.ts';
import { normalise } from '../core/value-types.ts';
import { parseValue } from '../core/yaml-tree.ts';

/** The separator of variants, as in `3 | 2`. */
export const VARIANT_SEPARATOR = / \| /;

export interface FieldContext {
  readonly field: Field;
  /** The names of all components. If one is named `none`, that word refers to it. */
  readonly componentNames: readonly string[];
  /** The value is the target of a check for one scope, so it cannot name scopes itself. */
  readonly isInScope: boolean;
}

export interface FieldValue {
  /** `null` if the field is to be treated as absent, and undefined if the value is invalid. */
  readonly value?: unknown;
  /** If the value is invalid, a description of the valid ones. */
  readonly expected?: string;
}

/** Parses a value that the YAML library has read. */
export function parseFieldValue(context: FieldContext, given: unknown): FieldValue {
  const { field: definition, componentNames, isInScope } = context;
  if (definition.isCapacity === true && normalise(given).includes('(')) return parseCountRange(context, given);
  const value = definition.type.parse(given);
  if (value === undefined || (takesAnyText(definition) && !componentNames.includes(given as string))) {
    const special = specialValues(definition);
    const text = normalise(given);
    const found = [text, text.replaceAll(/[-_]/g, ' ')].find((one) => special.has(one));
    if (found !== undefined) return { value: special.get(found) };
    const expected = definition.type.expectedFor?.(text) ?? definition.type.expected;
    if (value === undefined) return { expected: `${expected}${alternatives(special, text)}` };
  }
  if (isInScope && isScoped(value)) return { expected: 'a target without `for <name>`' };
  const limit = fieldLimit(definition);
  return limit !== undefined && limit.amountOf(value) > limit.max ? { expected: `at most ${limit.text}` } : { value };
}

/** Parses `4 (3 to 6)` to its estimate. */
function parseCountRange(context: FieldContext, given: unknown): FieldValue {
  const bounds = countBounds(given);
  const texts = bounds === undefined ? [] : [bounds.pessimistic, bounds.value, bounds.optimistic];
  const parsed = texts.map((text) => parseFieldValue(context, text));
  const [least = NaN, value = NaN, most = NaN] = parsed.map((one) => Number(one.value ?? Infinity));
  const expected = 'a count with a range that includes it, such as `4 (3 to 6)` or `2 (2 to unlimited)`';
  return (
    parsed.find((one) => one.value === undefined) ??
    (least <= value && value <= most ? (parsed[1] as FieldValue) : { expected })
  );
}

const KEYWORDS = ['none', 'off', 'never', 'unlimited', 'no limit', 'forever'];

/** Lists the keywords that a field accepts, if the user has tried a different one. */
function alternatives(special: ReadonlyMap<string, unknown>, text: string): string {
  const accepted = KEYWORDS.filter((keyword) => special.has(keyword));
  return accepted.length > 0 && KEYWORDS.includes(text) ? `, or one of ${accepted.join(', ')}` : '';
}

/** Parses a variant or the value of a parameter. Lists and maps are written as in YAML: `[east, west]`. */
export function parseFieldText(context: FieldContext, text: string): FieldValue {
  if (/^[[{"']/.test(text)) return parseFieldValue(context, parseValue(text));
  const hasCommas = text.includes(',');
  const list = text.split(',').map((item) => item.trim());
  const first = parseFieldValue(context, hasCommas && context.field.type.isList === true ? list : text);
  if (first.value !== undefined) return first;
  const other = hasCommas ? list : /^[+-]?\d+(?:\.\d+)?(?:e[+-]?\d+)?$/i.test(text) ? Number(text) : undefined;
  const second = other === undefined ? first : parseFieldValue(context, other);
  return second.value === undefined ? first : second;
}

/** Keys such as `rps` and `timeout ms` imply a unit. Adds it to a bare number, and to each variant that is one. */
export function withImpliedUnit(spelling: string, given: unknown): unknown {
  const unit = IN_MILLISECONDS.test(spelling) ? 'ms' : /^[rq]ps$/i.test(spelling) ? '/s' : undefined;
  if (unit === undefined || (typeof given !== 'number' && typeof given !== 'string')) return given;
  const texts = String(given).split(VARIANT_SEPARATOR);
  return texts.map((text) => (/^\d[\d.,_]*[kKM]?$/.test(text.trim()) ? `${text.trim()}${unit}` : text)).join(' | ');
}
