/** Records and describes the values that the user's code returns and throws. It calls none of their methods. */
import { isObject } from '../base/objects.ts';
import { oneLine, truncate } from '../base/text.ts';

const MAX_FIELDS = 1_000;
const DEEPEST = 6;
const LONGEST_VALUE = 60;
const LONGEST_ERROR = 160;

function isPlain(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  // A test runner has its own `Object`.
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** Returns a copy as plain data. An instance, such as a connection, becomes the name of its class. */
export function plainCopy(value: unknown, budget = { fields: MAX_FIELDS }, depth = 0): unknown {
  if (typeof value === 'function') return '[function]';
  if (typeof value === 'symbol' || typeof value === 'bigint') return String(value);
  if (!isObject(value)) return value;
  if (depth >= DEEPEST || budget.fields <= 0) return '[…]';
  const copy = (field: unknown): unknown => {
    budget.fields--;
    return plainCopy(field, budget, depth + 1);
  };
  if (Array.isArray(value)) return Array.from(value.slice(0, MAX_FIELDS), copy);
  if (!isPlain(value)) return `[${value.constructor?.name || 'object'}]`;
  const fields = Object.entries(Object.getOwnPropertyDescriptors(value)).filter(([, { enumerable }]) => enumerable);
  return Object.fromEntries(fields.map(([name, field]) => [name, copy(field.value)]));
}

export function describeValue(value: unknown): string {
  const copy = plainCopy(value);
  const isBare = !isObject(copy) && (typeof copy !== 'string' || /^[\w.:/[\]-]+$/.test(copy));
  return truncate(isBare ? String(copy) : JSON.stringify(copy), LONGEST_VALUE);
}

export function describeError(error: unknown): string {
  const { name = 'Error', message } = Object(error) as Partial<Error>;
  if (typeof message !== 'string') return describeValue(error);
  return truncate(oneLine(message === '' ? String(name) : `${String(name)}: ${message}`), LONGEST_ERROR);
}
