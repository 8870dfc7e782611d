/** Finds the first place at which values differ, so that a message need not truncate them before that place. */
import { canonicalJson } from '../../base/values/json.ts';
import { isRecord } from '../../base/objects.ts';
import { truncate } from '../../base/text.ts';
import { valueText } from '../../base/values/comparable.ts';

export interface ValueDifference {
  /** A path such as `items[3].total`. It is empty if the values differ as a whole. */
  readonly path: string;
  /** What each value has there, such as `40` or `missing`. */
  readonly texts: readonly string[];
}

type Fields = Readonly<Record<string, unknown>>;

/** The number of characters that are shown before and after the first difference between long strings. */
const CONTEXT = 16;

/** JSON has no undefined, so it stands for a missing part. */
const textOf = (value: unknown): string => (value === undefined ? 'missing' : valueText(value));

const differ = (values: readonly unknown[]): boolean =>
  new Set(values.map((value) => (value === undefined ? '' : canonicalJson(value)))).size > 1;

/** Returns the entries of each value, by the JSON of their keys, if all are the canonical JSON of a Map or a Set. */
function entriesOf(values: readonly Fields[], type: 'Map' | 'Set'): ReadonlyMap<string, unknown>[] | undefined {
  const lists = values.map((value) => (Object.keys(value).length === 1 ? value[type] : undefined));
  if (!lists.every((list) => Array.isArray(list) && (type === 'Set' || list.every(Array.isArray)))) return undefined;
  const entry = (item: unknown[]): [string, unknown] =>
    type === 'Set' ? [canonicalJson(item), item] : [canonicalJson(item[0]), item[1]];
  return (lists as unknown[][][]).map((list) => new Map(list.map(entry)));
}

function inCollections(
  all: readonly ReadonlyMap<string, unknown>[],
  isSet: boolean,
  path: string,
): ValueDifference | undefined {
  const keys = all.map((entries) => [...entries.keys()]);
  const at = (key: string): unknown[] => all.map((entries) => entries.get(key));
  const key = [...new Set(keys.flat())].find((one) => differ(at(one)));
  if (key === undefined) return undefined;
  const member = `${path}${path && '.'}${isSet ? 'has' : 'get'}(${truncate(key, 200, 200)})`;
  return differenceAt(isSet ? all.map((entries) => entries.has(key)) : at(key), member);
}

function inRecords(values: readonly Fields[], path: string): ValueDifference | undefined {
  const sets = entriesOf(values, 'Set');
  const entries = sets ?? entriesOf(values, 'Map');
  const inEntries = entries && inCollections(entries, sets !== undefined, path);
  if (inEntries !== undefined) return inEntries;
  const at = (key: string): unknown[] => values.map((value) => (Object.hasOwn(value, key) ? value[key] : undefined));
  const key = [...new Set(values.flatMap(Object.keys))].sort().find((one) => differ(at(one)));
  if (key === undefined) return undefined;
  return differenceAt(
    at(key),
    /^[A-Za-z_$][\w$]*$/.test(key) ? `${path}${path && '.'}${key}` : `${path}[${valueText(key)}]`,
  );
}

function inArrays(values: readonly (readonly unknown[])[], path: string): ValueDifference {
  let index = 0;
  while (!differ(values.map((items) => items[index]))) index++;
  const found = differenceAt(
    values.map((items) => items[index]),
    `${path}[${index}]`,
  );
  if (!differ(values.map(({ length }) => length))) return found;
  // An element that one array lacks shifts all later ones, so the lengths matter too.
  return { ...found, texts: found.texts.map((text, i) => `${text} (length ${values[i]?.length})`) };
}

function inStrings(values: readonly string[], path: string): ValueDifference {
  const characters = values.map((value) => [...value]);
  let index = 0;
  while (characters.every((one) => one[index] === characters[0]?.[index])) index++;
  const start = Math.max(0, index - CONTEXT);
  const end = index + CONTEXT;
  const texts = characters.map((one) =>
    JSON.stringify(`${start > 0 ? '…' : ''}${one.slice(start, end).join('')}${one.length > end ? '…' : ''}`),
  );
  return { path, texts };
}

/** The values must differ. */
function differenceAt(values: readonly unknown[], path: string): ValueDifference {
  if (values.every(Array.isArray)) return inArrays(values, path);
  const texts = values.map(textOf);
  if (values.every((value) => typeof value === 'string') && texts.some((text) => text.endsWith('…')))
    return inStrings(values, path);
  return (values.every(isRecord) ? inRecords(values, path) : undefined) ?? { path, texts };
}

function parsed(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch {
    return json;
  }
}

/** Compares the canonical JSON of some values, with object keys in sorted order. Any other text counts as a string. */
export function firstValueDifference(jsons: readonly string[]): ValueDifference {
  const values = jsons.map(parsed);
  return differ(values) ? differenceAt(values, '') : { path: '', texts: jsons };
}
