/** Small functions on strings. */

/**
 * Replaces a string that is longer than `most` by its first `kept` characters and an ellipsis. The result is a copy,
 * because a slice would keep the whole string in memory.
 */
export const truncate = (text: string, most: number, kept: number = most - 1): string =>
  text.length <= most ? text : [text.slice(0, kept), '…'].join('');

/** The source of a regular expression for a UUID. */
export const UUID_PATTERN = '[\\da-fA-F]{8}(?:-[\\da-fA-F]{4}){3}-[\\da-fA-F]{12}';

/** Returns whether a name matches a pattern in which `*` stands for any text. */
export function matchesWildcards(name: string, pattern: string): boolean {
  if (!pattern.includes('*')) return name === pattern;
  const [first = '', ...rest] = pattern.split('*');
  const last = rest.pop() as string;
  if (!name.startsWith(first)) return false;
  let from = first.length;
  for (const part of rest) {
    const at = name.indexOf(part, from);
    if (at < 0) return false;
    from = at + part.length;
  }
  return name.length - last.length >= from && name.endsWith(last);
}

/** Precedes the error that ends a Node program, in its stderr. */
export const UNCAUGHT_PREFIX = 'Uncaught ';

export const oneLine = (text: string): string => text.replaceAll(/[\s\p{C}]+/gu, ' ').trim();

/** Formats a count with its noun: `1 epoch`, `2 epochs`. */
export const plural = (count: number, one: string, many = `${one}s`): string => `${count} ${count === 1 ? one : many}`;

/** Adds thousands separators: `21,150`. */
export const grouped = (n: number): string => String(n).replace(/\B(?=(\d{3})+(?!\d))/g, ',');

/** Like `plural`, with thousands separators: `1 message`, `21,150 messages`. */
export const counted = (n: number, one: string, many = `${one}s`): string => `${grouped(n)} ${n === 1 ? one : many}`;

/** Converts `userID`, `user-id` and `UserId` to `user_id`. */
export const snakeCase = (name: string): string =>
  name
    .replace(/([a-z\d])([A-Z])/g, '$1_$2')
    .toLowerCase()
    .replace(/[^\p{L}\d]+/gu, '_')
    .replace(/^_|_$/g, '');
