/** The 80-bit arithmetic of x86, in which Redis computes INCRBYFLOAT. In doubles, 0.1 + 0.2 would not give 0.3. */
import { isInfinity, NOT_A_FLOAT, scientific } from './numbers.ts';
import { fail } from './reply.ts';

/** The value is `mantissa` times 2 to the power of `exponent`. */
export type LongDouble = { readonly mantissa: bigint; readonly exponent: number } | 'infinite';

const MAX_TEXT = 5 * 1024 - 1;
const MAX_BITS = 16_384;
const MIN_BITS = -16_445;

const abs = (value: bigint): bigint => (value < 0n ? -value : value);
const bitsOf = (value: bigint): number => abs(value).toString(2).length;

/** Rounds `numerator / denominator * 2 ** shift` to an integer, a tie to the even one. */
function divide(numerator: bigint, denominator: bigint, shift: number): bigint {
  const top = abs(numerator) << BigInt(Math.max(shift, 0));
  const bottom = denominator << BigInt(Math.max(-shift, 0));
  const quotient = top / bottom;
  const excess = 2n * (top % bottom) - bottom;
  const rounded = excess > 0n || (excess === 0n && quotient % 2n === 1n) ? quotient + 1n : quotient;
  return numerator < 0n ? -rounded : rounded;
}

/** Rounds `numerator / denominator * 2 ** exponent` to 64 significant bits. */
function round(numerator: bigint, denominator: bigint, exponent: number): LongDouble {
  let shift = 64 - bitsOf(numerator) + bitsOf(denominator);
  if (abs(divide(numerator, denominator, shift)) > 2n ** 64n) shift--;
  const mantissa = divide(numerator, denominator, shift);
  if (mantissa === 0n) return { mantissa, exponent: 0 };
  return bitsOf(mantissa) + exponent - shift > MAX_BITS ? 'infinite' : { mantissa, exponent: exponent - shift };
}

export function longDouble(text: string, error = NOT_A_FLOAT): LongDouble {
  if (isInfinity(text)) return 'infinite';
  const { digits, base, exponent } = (text.length <= MAX_TEXT ? scientific(text) : undefined) ?? fail(error);
  if (digits === 0n) return { mantissa: 0n, exponent: 0 };
  if (Math.abs(exponent) > (base === 2 ? 3 * MAX_BITS : 2 * MAX_TEXT)) fail(error);
  const power = base === 2 ? 1n : 10n ** BigInt(Math.abs(exponent));
  const value = round(exponent > 0 ? digits * power : digits, exponent < 0 ? power : 1n, base === 2 ? exponent : 0);
  return value === 'infinite' || bitsOf(value.mantissa) + value.exponent < MIN_BITS ? fail(error) : value;
}

/** Returns the sum with at most 17 decimals. */
export function formatSum(a: LongDouble, b: LongDouble): string {
  const overflow = (): never => fail('ERR increment would produce NaN or Infinity');
  if (a === 'infinite' || b === 'infinite') return overflow();
  const low = Math.min(a.exponent, b.exponent);
  const sum = round((a.mantissa << BigInt(a.exponent - low)) + (b.mantissa << BigInt(b.exponent - low)), 1n, low);
  if (sum === 'infinite') return overflow();
  const scaled = divide(sum.mantissa * 10n ** 17n, 1n, sum.exponent);
  const digits = String(abs(scaled)).padStart(18, '0');
  return `${scaled < 0n ? '-' : ''}${digits.slice(0, -17)}${`.${digits.slice(-17)}`.replace(/\.?0*$/, '')}`;
}
