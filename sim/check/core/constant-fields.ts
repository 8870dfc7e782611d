/** Follows which top-level fields of a node's state keep the value that they had after the first boot. */
import { isObject } from '../../base/objects.ts';
import { isPlainRecord } from '../../base/values/kinds.ts';

type Fields = Record<string, unknown>;

/** A field with more values counts as changed, because comparing it after every event would be slow. */
const MAX_VALUES = 16;
const UNKNOWN = Symbol('unknown');

/** Getters, methods and class instances can hide data, and reading them runs the user's code. */
const isTransparent = (value: unknown): value is Fields =>
  isObject(value) &&
  isPlainRecord(value) &&
  Object.values(Object.getOwnPropertyDescriptors(value)).every((field) => 'value' in field && field.enumerable);

/** Returns `UNKNOWN` unless the value is small, plain data. */
function smallCopy(root: unknown): unknown {
  let left = MAX_VALUES;
  const copy = (value: unknown): unknown => {
    if (--left < 0 || (!isObject(value) && typeof value !== 'function')) return value;
    const prototype: unknown = Object.getPrototypeOf(value);
    if (prototype === Array.prototype) return (value as unknown[]).slice(0, MAX_VALUES).map(copy);
    if (prototype === Map.prototype && (value as Map<unknown, unknown>).size === 0) return new Map();
    if (prototype === Set.prototype && (value as Set<unknown>).size === 0) return new Set();
    if (isTransparent(value)) return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, copy(one)]));
    left = -1;
    return undefined;
  };
  const result = copy(root);
  return left < 0 ? UNKNOWN : result;
}

function equalsCopy(copy: unknown, value: unknown): boolean {
  if (!isObject(copy) || !isObject(value)) return copy === value;
  if (Array.isArray(copy))
    return Array.isArray(value) && value.length === copy.length && copy.every((one, i) => equalsCopy(one, value[i]));
  if (copy instanceof Map || copy instanceof Set) return (value as Set<unknown>).size === 0;
  for (const key in value) if (!(key in copy)) return false;
  for (const key in copy) if (!equalsCopy((copy as Fields)[key], (value as Fields)[key])) return false;
  return isPlainRecord(value);
}

export class ConstantFields {
  /** False once the state has been anything but a plain object. */
  isVisible: boolean;
  /** The fields that have changed, have been added, or cannot be compared. They are not read again. */
  readonly changed = new Set<string>();
  private constant: { readonly key: string; readonly copy: unknown }[];
  /** The keys of the latest state, in order. */
  private readonly keys: string[];

  constructor(state: unknown) {
    this.isVisible = isTransparent(state);
    this.keys = this.isVisible ? Object.keys(state as Fields) : [];
    this.constant = this.keys.map((key) => ({ key, copy: smallCopy((state as Fields)[key]) }));
  }

  /** Returns a copy of a field that is not in `changed`. */
  get(field: string): unknown {
    return smallCopy(this.constant.find(({ key }) => key === field)?.copy);
  }

  compare(state: unknown): void {
    this.isVisible &&= isObject(state) && isPlainRecord(state);
    if (!this.isVisible) return;
    for (const { key, copy } of this.constant) if (!equalsCopy(copy, (state as Fields)[key])) this.drop(key);
    let count = 0;
    for (const key in state as Fields) {
      if (this.keys[count] !== key) this.drop((this.keys[count] = key));
      count++;
    }
    // Such a state is a table, and listing its keys after every event would be slow.
    if (count > 2 * MAX_VALUES) this.isVisible = false;
  }

  private drop(field: string): void {
    this.changed.add(field);
    this.constant = this.constant.filter(({ key }) => key !== field);
  }
}
