/** Reads and writes JSON without rounding integers above 2^53, such as 64-bit ids. */

/** Unlike a `bigint`, it does not make `JSON.stringify` throw. */
export class LargeInteger {
  readonly digits: string;

  constructor(digits: string) {
    this.digits = digits;
  }

  toString(): string {
    return this.digits;
  }

  toJSON(): string {
    return this.digits;
  }
}

export const isLargeInteger = (text: string): boolean =>
  /^-?[1-9]\d{15,}$/.test(text) && !Number.isSafeInteger(Number(text));

/** Node 20 gives no access to the text of a number, so it passes through a string that starts with a noncharacter. */
const MARK = '\uFDD0';
const MARKED = /"\uFDD0(-?\d+)"/g;
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"?|-?\d[\d.eE+-]*/g;

/** @throws SyntaxError if the text is not JSON. */
export function parseExactly(text: string): unknown {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  const marked = text.replace(STRING_OR_NUMBER, (token) => (isLargeInteger(token) ? `"${MARK}${token}"` : token));
  return JSON.parse(marked, (_key, value: unknown) =>
    typeof value === 'string' && value.startsWith(MARK) && isLargeInteger(value.slice(1))
      ? new LargeInteger(value.slice(1))
      : value,
  );
}

function mark(this: Record<string, unknown>, key: string, value: unknown): unknown {
  const original = this[key];
  return original instanceof LargeInteger ? MARK + original.digits : value;
}

export function stringifyExactly(data: unknown): string {
  const text = JSON.stringify(data) ?? '';
  return /\d{16}"/.test(text) ? JSON.stringify(data, mark).replace(MARKED, '$1') : text;
}
