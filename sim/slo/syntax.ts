/** The numbers, durations and phrases of which SLOs and the values of a YAML design consist. */
import { parseDuration } from '../base/time.ts';

export interface Syntax<T = unknown> {
  /** Describes the valid values. It completes the phrase "expected …". */
  readonly expected: string;
  /** The JSON Schema of the value. */
  readonly schema: object;
  /** Replaces `expected` if an invalid value, given normalised, shows which form was meant. */
  expectedFor?(text: string): string | undefined;
  /** Returns the parsed value, or undefined if it is invalid. */
  parse(given: unknown): T | undefined;
}

export const NUMBER = String.raw`\d+(?:[.,]\d+)?`;
export const TIME_UNIT = '(?:(?:second|sec|minute|min|hour|hr|day)s?|[uµm]s|[smhd])';
export const SPAN = `${NUMBER} ?${TIME_UNIT}`;

/** A list of one value stands for that value. Other lists and maps have no text. */
const scalarText = (given: unknown): string =>
  Array.isArray(given) && given.length === 1 ? scalarText(given[0]) : typeof given === 'object' ? '' : String(given);

/** Returns a scalar in lower case, with single spaces and a decimal point. A comma before three digits is kept, because 1,000 is ambiguous. */
export const normalise = (given: unknown): string =>
  scalarText(given)
    .normalize('NFKC')
    .replaceAll(/[\s\u00a0\u202f]+/g, ' ')
    .trim()
    .toLowerCase()
    .replaceAll(/(\d),(\d{1,2})(?!\d)/g, '$1.$2');

/** Creates a type whose values match a pattern. JSON Schema patterns are case-sensitive, so the schema accepts only lower case. */
export function phrase<T>(
  expected: string,
  pattern: string,
  make: (found: readonly string[]) => T | undefined,
): Syntax<T> {
  const whole = new RegExp(`^(?:${pattern})$`, 'i');
  return {
    expected,
    schema: { type: ['string', 'number'], pattern: `^(?:${pattern})$` },
    parse(given) {
      if (typeof given !== 'string' && typeof given !== 'number') return undefined;
      const found = whole.exec(normalise(given));
      return found === null ? undefined : make(found.slice(1));
    },
  };
}

/** Converts text that matches `SPAN` to microseconds. */
export function span(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  try {
    // `normalise` turns the micro sign into a Greek letter. A word stands for its first letter.
    return parseDuration(text.replace('\u03bc', 'u').replace(/(?!ms)([smhd])[a-z]+$/, '$1'), 'duration');
  } catch {
    return undefined;
  }
}
