/** Parses and formats integers and doubles as Redis does. */
import { fail } from './reply.ts';

export const MAX_LONG = 0x7fff_ffff_ffff_ffffn;
export const MIN_LONG = -0x8000_0000_0000_0000n;

const NOT_AN_INTEGER = 'ERR value is not an integer or out of range';
export const NOT_A_FLOAT = 'ERR value is not a valid float';

export const fitsLong = (value: bigint): boolean => value >= MIN_LONG && value <= MAX_LONG;

/** Whether the text is a signed 64-bit integer in its canonical form. */
export const isInteger = (text: string): boolean =>
  /^(?:0|-?[1-9]\d{0,18})$/.test(text) && (text.length < 19 || fitsLong(BigInt(text)));

export const integerOrUndefined = (text: string): number | undefined => (isInteger(text) ? Number(text) : undefined);

/** Parses an index or a count. It is rounded beyond 2^53. */
export const integer = (text: string, error = NOT_AN_INTEGER): number => integerOrUndefined(text) ?? fail(error);

export const long = (text: string, error = NOT_AN_INTEGER): bigint => (isInteger(text) ? BigInt(text) : fail(error));

export function integerIn(text: string, min: number | bigint, max: number | bigint, error?: string): number {
  const value = long(text, error);
  if (value < min || value > max) fail(error ?? `ERR value is out of range, value must between ${min} and ${max}`);
  return Number(value);
}

export const nonNegative = (text: string, error = 'ERR value is out of range, must be positive'): number =>
  integerIn(text, 0, MAX_LONG, error);

/** A finite number as C's `strtod` reads it: `digits` times `base` to the power of `exponent`. */
export interface Scientific {
  readonly digits: bigint;
  readonly base: 2 | 10;
  readonly exponent: number;
}

const DECIMAL = /^([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i;
const HEXADECIMAL = /^([+-]?)0x(?=\.?[\da-f])([\da-f]*)(?:\.([\da-f]*))?(?:p([+-]?\d+))?$/i;

export const isInfinity = (text: string): boolean => /^[+-]?inf(?:inity)?$/i.test(text);

export function scientific(text: string): Scientific | undefined {
  const decimal = DECIMAL.exec(text);
  const [, sign, whole = '', fraction = '', exponent = '0'] = decimal ?? HEXADECIMAL.exec(text) ?? [];
  if (sign === undefined) return undefined;
  const digits = BigInt(`${decimal ? '' : '0x'}${whole}${fraction}`) * (sign === '-' ? -1n : 1n);
  return { digits, base: decimal ? 10 : 2, exponent: Number(exponent) - fraction.length * (decimal ? 1 : 4) };
}

/** Reads a whole text as `strtod` does, where overflow gives infinity. Returns NaN if it is not a number. */
export function strtod(text: string): number {
  if (DECIMAL.test(text)) return Number(text);
  if (isInfinity(text)) return text[0] === '-' ? -Infinity : Infinity;
  const parsed = scientific(text);
  return parsed === undefined ? NaN : Number(parsed.digits) * 2 ** parsed.exponent;
}

export function double(text: string, error = NOT_A_FLOAT): number {
  const value = strtod(text);
  const isOutOfRange = Number.isFinite(value) ? value === 0 && /^[^ep]*[1-9]/i.test(text) : !isInfinity(text);
  return isOutOfRange ? fail(error) : value;
}

function formatSpecial(value: number): string | undefined {
  if (Number.isSafeInteger(value)) return Object.is(value, -0) ? '-0' : String(value);
  if (Number.isNaN(value)) return 'nan';
  return Number.isFinite(value) ? undefined : value > 0 ? 'inf' : '-inf';
}

function digitsOf(exponential: string): readonly [digits: string, exponent: number] {
  const [mantissa = '', exponent] = exponential.split('e');
  return [mantissa.replace(/[-.]/g, '').replace(/0+$/, ''), Number(exponent)];
}

function layOut(value: number, digits: string, exponent: number, exponentWidth: number | undefined): string {
  const sign = value < 0 ? '-' : '';
  const withPoint = (at: number): string =>
    digits.length > at ? `${digits.slice(0, at)}.${digits.slice(at)}` : digits.padEnd(at, '0');
  if (exponentWidth !== undefined)
    return `${sign}${withPoint(1)}e${exponent < 0 ? '-' : '+'}${String(Math.abs(exponent)).padStart(exponentWidth, '0')}`;
  return sign + (exponent < 0 ? `0.${'0'.repeat(-exponent - 1)}${digits}` : withPoint(exponent + 1));
}

/** Enough digits to tell a tie from a value near it. */
const EXACT_DIGITS = 60;

/** C's `%.17g`, in which Redis 7.0 writes doubles. */
export function formatG17(value: number): string {
  const special = formatSpecial(value);
  if (special !== undefined) return special;
  const [exact] = digitsOf(value.toExponential(EXACT_DIGITS));
  const [rounded, exponent] = digitsOf(value.toExponential(16));
  // C rounds a tie to the even digit, and JavaScript rounds it up.
  const digits = /^\d{16}[02468]5$/.test(exact) ? exact.slice(0, 17).replace(/0+$/, '') : rounded;
  return layOut(value, digits, exponent, exponent < -4 || exponent >= 17 ? 2 : undefined);
}

/** The shortest text that reads back as the same double, in which Redis 7.2 writes doubles. */
export function formatShortest(value: number): string {
  const special = formatSpecial(value);
  if (special !== undefined) return special;
  if (Number.isInteger(value) && Math.abs(value) <= 2 ** 62) return String(BigInt(value));
  const [digits, exponent] = digitsOf(value.toExponential());
  const zeros = exponent - digits.length + 1;
  const isPlain = zeros >= 0 ? zeros < 8 : zeros > -7 || Math.abs(exponent) < 4;
  return layOut(value, digits, exponent, isPlain ? undefined : 1);
}
