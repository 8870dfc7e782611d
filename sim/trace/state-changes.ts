/** Compares two versions of a part of a node's state, and lists the smallest parts that differ. */
import { copyOf } from '../base/values/copy-of.ts';
import { isObject } from '../base/objects.ts';
import { pathKey } from '../base/values/path-key.ts';
import { isPlainRecord } from '../base/values/kinds.ts';

export type StatePath = readonly (string | number)[];

/** One change to a node's state. `before` is undefined for an addition, and `after` for a removal. */
export interface StateChange {
  readonly path: StatePath;
  readonly before: unknown;
  readonly after: unknown;
  /** Set if the value is an item that a list or a set gains or loses. `path` is then that of the container. */
  readonly isItem: boolean;
  /** For an item of a list: the whole list before and after the step, or its length if it is not short. */
  readonly list?: readonly [before: ListOutline, after: ListOutline];
}

type ListOutline = readonly unknown[] | number;

/** The most items of a short list, and the most fields of each item. */
const SHORT = { items: 8, fields: 3 } as const;

const isFlat = (values: readonly unknown[]): boolean => values.length <= SHORT.fields && !values.some(isObject);

const outlineOf = (list: readonly unknown[]): ListOutline =>
  list.length <= SHORT.items && list.every((item) => !isObject(item) || isFlat(Object.values(item)))
    ? copyOf(list)
    : list.length;

/** Appends the changes from `before` to `after`. Their values are copies, so they do not follow later changes. */
export function addChanges(changes: StateChange[], path: StatePath, before: unknown, after: unknown): void {
  if (Object.is(before, after)) return;
  if (isObject(before) && isObject(after)) {
    if (Array.isArray(before) && Array.isArray(after)) return addListChanges(changes, path, before, after);
    if (before instanceof Set && after instanceof Set) return addSetChanges(changes, path, before, after);
    if (before instanceof Map && after instanceof Map) return addMapChanges(changes, path, before, after);
    if (isPlainRecord(before) && isPlainRecord(after)) return addRecordChanges(changes, path, before, after);
    // A class instance, such as a running program, has no comparable fields.
    if (!isData(before) || !isData(after)) return;
  }
  changes.push({ path, before: copyOf(before), after: copyOf(after), isItem: false });
}

type Fields = Readonly<Record<string, unknown>>;

/** Returns true for the containers of plain data. */
export const isData = (value: object): boolean =>
  Array.isArray(value) || isPlainRecord(value) || value instanceof Map || value instanceof Set;

function addRecordChanges(changes: StateChange[], path: StatePath, before: Fields, after: Fields): void {
  for (const key in before)
    if (before[key] !== after[key]) addChanges(changes, [...path, key], before[key], after[key]);
  for (const key in after) if (!Object.hasOwn(before, key)) addChanges(changes, [...path, key], undefined, after[key]);
}

function addMapChanges(
  changes: StateChange[],
  path: StatePath,
  before: ReadonlyMap<unknown, unknown>,
  after: ReadonlyMap<unknown, unknown>,
): void {
  for (const [key, value] of before)
    if (value !== after.get(key)) addChanges(changes, [...path, pathKey(key)], value, after.get(key));
  for (const [key, value] of after)
    if (!before.has(key)) addChanges(changes, [...path, pathKey(key)], undefined, value);
}

export const gained = (path: StatePath, item: unknown): StateChange => ({
  path,
  before: undefined,
  after: copyOf(item),
  isItem: true,
});

export const lost = (path: StatePath, item: unknown): StateChange => ({
  path,
  before: copyOf(item),
  after: undefined,
  isItem: true,
});

function addSetChanges(
  changes: StateChange[],
  path: StatePath,
  before: ReadonlySet<unknown>,
  after: ReadonlySet<unknown>,
): void {
  for (const item of before) if (!after.has(item)) changes.push(lost(path, item));
  for (const item of after) if (!before.has(item)) changes.push(gained(path, item));
}

function isEqual(a: unknown, b: unknown): boolean {
  if (a === b || Object.is(a, b)) return true;
  if (!isObject(a) || !isObject(b)) return false;
  // Listing the changes of nested lists would compare each level several times, which is exponential in their depth.
  if (Array.isArray(a) && Array.isArray(b)) return a.length === b.length && a.every((item, i) => isEqual(item, b[i]));
  if (isPlainRecord(a) && isPlainRecord(b)) return Object.keys({ ...a, ...b }).every((key) => isEqual(a[key], b[key]));
  if (a instanceof Map && b instanceof Map)
    return [...new Set([...a.keys(), ...b.keys()])].every((key) => isEqual(a.get(key), b.get(key)));
  const changes: StateChange[] = [];
  addChanges(changes, [], a, b);
  return changes.length === 0;
}

/** A list is a table if it keeps its length and none of its items moves. Otherwise it gains and loses items. */
function addListChanges(
  changes: StateChange[],
  path: StatePath,
  before: readonly unknown[],
  after: readonly unknown[],
): void {
  let start = 0;
  let endBefore = before.length;
  let endAfter = after.length;
  while (start < endBefore && start < endAfter && isEqual(before[start], after[start])) start++;
  while (start < endBefore && start < endAfter && isEqual(before[endBefore - 1], after[endAfter - 1])) {
    endBefore--;
    endAfter--;
  }
  const old = before.slice(start, endBefore);
  const fresh = after.slice(start, endAfter);
  const hasMoved =
    old.length > 1 && fresh.some((item, i) => item !== old[i] && (item === old[i + 1] || item === old[i - 1]));
  if (old.length === fresh.length && !hasMoved) {
    for (let i = 0; i < old.length; i++) addChanges(changes, [...path, start + i], old[i], fresh[i]);
    return;
  }
  const items: StateChange[] = [];
  if (old.length === 0 || fresh.length === 0) {
    for (const item of old) items.push(lost(path, item));
    for (const item of fresh) items.push(gained(path, item));
  } else {
    addSetChanges(items, path, new Set(old), new Set(fresh));
  }
  const list = [outlineOf(before), outlineOf(after)] as const;
  for (const item of items) changes.push({ ...item, list });
}
