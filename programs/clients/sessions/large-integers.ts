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

/** The third argument of a reviver, and the function for raw output, which TypeScript's library lacks. */
interface SourceJson {
  parse(text: string, revive: (key: string, value: unknown, context: { readonly source: string }) => unknown): unknown;
  rawJSON(text: string): unknown;
}

/** @throws SyntaxError if the text is not JSON. */
export function parseExactly(text: string): unknown {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  return (JSON as unknown as SourceJson).parse(text, (_key, value, { source }) =>
    typeof value === 'number' && isLargeInteger(source) ? new LargeInteger(source) : value,
  );
}

function unquoted(this: Record<string, unknown>, key: string, value: unknown): unknown {
  const original = this[key];
  return original instanceof LargeInteger ? (JSON as unknown as SourceJson).rawJSON(original.digits) : value;
}

export function stringifyExactly(data: unknown): string {
  const text = JSON.stringify(data) ?? '';
  return /\d{16}"/.test(text) ? JSON.stringify(data, unquoted) : text;
}
