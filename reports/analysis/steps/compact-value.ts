/** Formats a payload or a part of a state in few characters: `{key: x, cell: {at: 3722869, value: c1.18}}`. */

/** Returns a positive number if a value has what the reader is looking for. Higher ones survive shortening longer. */
export type Wanted = (value: unknown) => number;

const BARE = /^[\w.:/@+~-]+$/;
const LONGEST_STRING = 48;

const isEmpty = (value: unknown): boolean =>
  value === undefined || value === '' || (typeof value === 'object' && value !== null && entriesOf(value).length === 0);

function entriesOf(value: object): (readonly [string, unknown])[] {
  if (value instanceof Map) return [...value].map(([key, item]) => [String(key), item]);
  return Object.entries(value instanceof Set ? [...value] : value);
}

function scalarText(value: unknown): string {
  if (value === undefined) return 'nothing';
  if (typeof value === 'number')
    return String(Number.isInteger(value) ? value : Number(value.toFixed(Math.abs(value) < 100 ? 3 : 0)));
  if (typeof value !== 'string') return String(value);
  const text = value.length > LONGEST_STRING ? `${value.slice(0, LONGEST_STRING - 1)}…` : value;
  return BARE.test(text) ? text : JSON.stringify(text);
}

/** Returns about `width` characters. Wanted parts are kept first, then short ones. */
export function compactValue(value: unknown, width: number, isWanted: Wanted): string {
  if (typeof value !== 'object' || value === null) return scalarText(value);
  if (Array.isArray(value) || value instanceof Set || ArrayBuffer.isView(value))
    return listText([...(value as Iterable<unknown>)], width, isWanted);
  const entries = entriesOf(value).filter(([, item]) => !isEmpty(item));
  const parts = entries.map(([key, item], place) => {
    const wanted = Math.max(isWanted(key), isWanted(item));
    return { place, wanted, text: `${key}: ${compactValue(item, wanted > 0 ? width * 0.8 : width / 2, isWanted)}` };
  });
  let room = width;
  const kept = parts
    .toSorted((a, b) => b.wanted - a.wanted || a.text.length - b.text.length)
    .filter(({ text }, i) => (room -= text.length + 2) >= 0 || i === 0)
    .toSorted((a, b) => b.wanted - a.wanted || a.place - b.place);
  return `{${[...kept.map(({ text }) => text), ...(kept.length < parts.length ? ['…'] : [])].join(', ')}}`;
}

function listText(items: readonly unknown[], width: number, isWanted: Wanted): string {
  if (items.length * 2 <= width) {
    const whole = `[${items.map((item) => compactValue(item, width / Math.min(2, items.length), isWanted)).join(', ')}]`;
    if (whole.length <= width || items.length <= 1) return whole;
  }
  const wanted = items.filter((item) => isWanted(item) > 1).slice(0, 2);
  const among = wanted.map((item) => compactValue(item, (width * 0.75) / wanted.length, isWanted)).join(', ');
  return `[${items.length} items${among === '' ? '' : ` with ${among}`}]`;
}
