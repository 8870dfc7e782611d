/**
 * Content-based message filters for subscribers, in the form of Amazon SNS filter policies. A message matches if each
 * named field has one of the listed values. Brokers know nothing about filters, so the subscriber fetches every message
 * and skips those that do not match.
 */
import { ConfigError } from '../../sim/index.ts';
import type { LogMessage } from './log-record.ts';

/**
 * One condition on a field: an exact value, a prefix, a numeric range, a list of excluded values, or the field's
 * existence.
 */
export type Criterion =
  | string
  | number
  | boolean
  | null
  | { readonly prefix: string }
  /** Matches numbers from `from` (inclusive) to `below` (exclusive). */
  | { readonly from?: number; readonly below?: number }
  | { readonly not: readonly (string | number | boolean | null)[] }
  | { readonly exists: boolean };

/**
 * A message filter, with the allowed values for each field of the message body. The field `key` refers to the message's
 * key.
 */
export type Criteria = Readonly<Record<string, readonly Criterion[]>>;

type Fits = (message: Pick<LogMessage, 'key' | 'body'>) => boolean;

const isPlain = (value: unknown): value is string | number | boolean | null =>
  value === null || ['string', 'boolean'].includes(typeof value) || Number.isFinite(value);

/** The validation rule for each field of a criterion. */
const FORMS: Readonly<Record<string, readonly [is: (value: unknown) => boolean, expected: string]>> = {
  prefix: [(value) => typeof value === 'string', 'a string'],
  from: [Number.isFinite, 'a number'],
  below: [Number.isFinite, 'a number'],
  not: [(value) => Array.isArray(value) && value.every(isPlain), 'a list of strings, numbers, booleans or null'],
  exists: [(value) => typeof value === 'boolean', 'true or false'],
};

/**
 * Compiles a filter to a predicate on messages.
 * @throws ConfigError if the filter is invalid.
 */
export function criteriaOf(criteria: Criteria | undefined, where: string): Fits {
  if (criteria === undefined) return () => true;
  if (typeof criteria !== 'object' || criteria === null || Array.isArray(criteria))
    throw new ConfigError(where, criteria, "lists of values by field, such as { country: ['de'] }");
  const fields = Object.entries(criteria);
  for (const [field, values] of fields) {
    if (!Array.isArray(values) || values.length === 0)
      throw new ConfigError(`${where}.${field}`, values, 'a list of at least one value');
    for (const value of values) check(value as Criterion, `${where}.${field}`);
  }
  return ({ key, body }) => {
    const content = { ...(typeof body === 'object' ? body : {}), key } as Readonly<Record<string, unknown>>;
    return fields.every(([field, values]) => {
      const given = Object.hasOwn(content, field) ? content[field] : undefined;
      return values.some((one) => fits(one, given));
    });
  };
}

function check(value: Criterion, where: string): void {
  if (isPlain(value)) return;
  if (typeof value !== 'object') throw new ConfigError(where, value, 'strings, numbers, booleans, null or objects');
  const fields = Object.entries(value);
  // Only `from` and `below` can be combined in one criterion.
  const isOne = fields.length === 1 || (fields.length === 2 && 'from' in value && 'below' in value);
  if (!isOne || fields.some(([field]) => !Object.hasOwn(FORMS, field)))
    throw new ConfigError(where, value, `an object with one of ${Object.keys(FORMS).join(', ')}, or from and below`);
  for (const [field, given] of fields) {
    const [is, expected] = FORMS[field] as (typeof FORMS)[string];
    if (!is(given)) throw new ConfigError(`${where}.${field}`, given, expected);
  }
  const { from = -Infinity, below = Infinity } = value as { readonly from?: number; readonly below?: number };
  if (from >= below) throw new ConfigError(`${where}.below`, below, `a number greater than from (${from})`);
}

/** Returns whether a field matches a criterion. `given` is undefined if the message has no such field. */
function fits(one: Criterion, given: unknown): boolean {
  if (typeof one !== 'object' || one === null) return given === one;
  if ('exists' in one) return one.exists === (given !== undefined);
  if ('prefix' in one) return typeof given === 'string' && given.startsWith(one.prefix);
  if ('not' in one) return given !== undefined && !(one.not as readonly unknown[]).includes(given);
  const { from = -Infinity, below = Infinity } = one as { readonly from?: number; readonly below?: number };
  return typeof given === 'number' && given >= from && given < below;
}
