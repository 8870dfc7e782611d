/** Describes the values that the user's code returns and throws. */
import { isObject } from '../base/objects.ts';
import { oneLine, truncate } from '../base/text.ts';
import { orderedJson } from '../base/values/comparable.ts';
import { Snapshots } from '../base/values/snapshots.ts';

const LONGEST_VALUE = 60;
const LONGEST_ERROR = 160;

/** Returns a copy as plain data. An instance, such as a connection, becomes the name of its class. */
export function plainCopy(value: unknown): unknown {
  if (typeof value === 'function') return '[function]';
  if (!isObject(value)) return typeof value === 'symbol' ? String(value) : value;
  return new Snapshots({ guards: { isObserving: false }, namesInstances: true, isOmitted: () => false }).take(value);
}

/** Returns a text that is equal for equal data. */
export const identityOf = (value: unknown): string => orderedJson([plainCopy(value)]);

export function describeValue(value: unknown): string {
  const copy = plainCopy(value);
  const isBare = !isObject(copy) && (typeof copy !== 'string' || /^[\w.:/[\]-]+$/.test(copy));
  return truncate(isBare ? String(copy) : orderedJson(copy), LONGEST_VALUE);
}

/** Returns a value itself, or the contents of its elements and fields, because a class may wrap a result. No getter runs. */
export function partsOf(value: unknown, depth = 3): unknown[] {
  if (!isObject(value) || depth === 0) return [value];
  const fields = Object.values(Object.getOwnPropertyDescriptors(value));
  return fields.flatMap((field) => partsOf(field.value, depth - 1));
}

export function describeError(error: unknown): string {
  const { name = 'Error', message } = Object(error) as Partial<Error>;
  if (typeof message !== 'string') return describeValue(error);
  return truncate(oneLine(message === '' ? String(name) : `${String(name)}: ${message}`), LONGEST_ERROR);
}
