/** Formats a payload or a part of a state in few characters: `{key: x, cell: {at: 3722869, value: c1.18}}`. */
import { builtInTypeOf } from '../../sim/base/values/kinds.ts';
import { truncate } from '../../sim/base/text.ts';
import { NEVER } from '../../sim/base/time.ts';

/** Returns 2 for a value that has what the reader is looking for, 1 for a related one, and otherwise 0. */
export type Wanted = (value: unknown, field?: string) => number;

const BARE = /^[\w.:/@+~-]+$/;
const LONGEST_STRING = 48;
/** The room that a wanted part gets even if the rest is full. */
const LEAST_WIDTH = 30;

const isDate = (value: unknown): value is Date => builtInTypeOf(value as object) === 'Date';

const isScalar = (value: unknown): boolean =>
  typeof value !== 'object' || value === null || isDate(value) || builtInTypeOf(value) === 'RegExp';

function entriesOf(value: object): (readonly [string, unknown])[] {
  if (value instanceof Map) return [...value].map(([key, item]) => [String(key), item]);
  return Object.entries(value instanceof Set ? [...value] : value);
}

/** A short tuple of numbers, such as a ballot or a timestamp, is one value. */
const isPair = (value: unknown): boolean =>
  !isScalar(value) &&
  entriesOf(value as object).length <= 3 &&
  entriesOf(value as object).every(([, item]) => typeof item === 'number');

const isEmpty = (value: unknown): boolean =>
  value === undefined ||
  value === '' ||
  (!isScalar(value) && !Array.isArray(value) && entriesOf(value as object).length === 0);

function scalarText(value: unknown): string {
  if (value === undefined) return 'nothing';
  if (value === NEVER) return 'never';
  if (value === Number.MAX_SAFE_INTEGER) return 'max';
  if (typeof value === 'number') return String(Number(value.toFixed(Math.abs(value) < 100 ? 3 : 0)));
  if (isDate(value)) return value.toJSON() ?? 'invalid date';
  if (typeof value !== 'string') return String(value);
  const text = truncate(value, LONGEST_STRING);
  return BARE.test(text) ? text : JSON.stringify(text);
}

/** Returns about `width` characters. If wanted values are nested too deeply for that, it omits the levels above them. */
export function compactValue(value: unknown, width: number, isWanted: Wanted): string {
  const text = nestedText(value, width, isWanted);
  if (isScalar(value) || text.length <= width + LEAST_WIDTH / 2) return text;
  const wantedIn = (part: unknown, field: string): (readonly [string, unknown])[] => {
    if (isScalar(part)) return isWanted(part, field) === 2 ? [[`…${field}`, part]] : [];
    return entriesOf(part as object).flatMap(([key, item]) => wantedIn(item, Array.isArray(part) ? field : key));
  };
  const fields = entriesOf(value as object);
  const nested = fields.flatMap(([key, item]) => (isScalar(item) ? [] : wantedIn(item, key))).slice(-1);
  if (Array.isArray(value) || nested.length === 0) return truncate(text, width + LEAST_WIDTH / 2);
  return nestedText(Object.fromEntries([...nested, ...fields.filter(([, item]) => isScalar(item))]), width, isWanted);
}

/** Scalars come before nested values, because decisions depend on them. */
function nestedText(value: unknown, width: number, isWanted: Wanted): string {
  if (isScalar(value)) return scalarText(value);
  if (Array.isArray(value) || value instanceof Set || ArrayBuffer.isView(value))
    return listText([...(value as Iterable<unknown>)], width, isWanted);
  const fields = entriesOf(value as object)
    .filter(([, item]) => !isEmpty(item))
    .map(([key, item]) => ({ key, item, wanted: Math.max(isWanted(key), isWanted(item, key)) }));
  const urgency = ({ item, wanted }: (typeof fields)[number]): number =>
    isScalar(item) || isPair(item) ? 3 + wanted : wanted;
  let room = width;
  const kept = fields
    .toSorted((a, b) => urgency(b) - urgency(a) || (a.key < b.key ? -1 : 1))
    .flatMap((field, i) => {
      const text = `${field.key}: ${nestedText(field.item, Math.max(room - field.key.length - 2, LEAST_WIDTH), isWanted)}`;
      if (text.length > room && i > 0 && !(field.wanted === 2 && room > -LEAST_WIDTH)) return [];
      room -= text.length + 2;
      return [{ ...field, text }];
    })
    .toSorted((a, b) => b.wanted - a.wanted || (a.key < b.key ? -1 : 1));
  return `{${[...kept.map(({ text }) => text), ...(kept.length < fields.length ? ['…'] : [])].join(', ')}}`;
}

function listText(items: readonly unknown[], width: number, isWanted: Wanted): string {
  if (items.length * 2 <= width) {
    const whole = `[${items.map((item) => nestedText(item, width / Math.min(2, items.length), isWanted)).join(', ')}]`;
    if (whole.length <= width || items.length <= 1) return whole;
  }
  const wanted = items.filter((item) => isWanted(item) === 2).slice(0, 2);
  const among = wanted.map((item) => nestedText(item, (width - 20) / wanted.length, isWanted)).join(', ');
  // The first items of a tuple, such as a message of some protocols, say what it is.
  if (among === '' && typeof items[0] === 'string' && !items.every(isScalar))
    return `[${items.slice(0, 2).filter(isScalar).map(scalarText).join(', ')}, …]`;
  const last = nestedText(items.at(-1), width - 16, isWanted);
  const end = isScalar(items.at(-1)) || last.length <= width - 8 ? ` up to ${last}` : '';
  return `[${items.length} items${among === '' ? end : ` with ${among}`}]`;
}
