/**
 * Virtual time, in integer microseconds since the start of the run.
 *
 * A run cannot exceed 2^52 µs (about 142 years), so sums and comparisons are exact in a double.
 */
import { ConfigError, unlessInvalid } from './errors.ts';

/** An instant or a duration in integer microseconds of virtual time. */
export type Micros = number & { readonly __unit?: 'µs' };

/** A duration: integer microseconds, or a string such as `"250ms"`, `"1.5s"`, `"10us"`, `"2m"`, `"1h"` or `"1d"`. */
export type Duration = Micros | string;

/** The latest instant that a run can reach, 2^52 µs. It also stands for "never". */
export const NEVER: Micros = 2 ** 52;

/** Returns a duration of `n` microseconds, rounded to an integer. */
export const us = (n: number): Micros => Math.round(n);
/** Converts milliseconds to microseconds. */
export const ms = (n: number): Micros => Math.round(n * 1_000);
/** Converts seconds to microseconds. */
export const s = (n: number): Micros => Math.round(n * 1_000_000);
/** Converts minutes to microseconds. */
export const minutes = (n: number): Micros => Math.round(n * 60_000_000);
/** Converts hours to microseconds. */
export const hours = (n: number): Micros => Math.round(n * 3_600_000_000);

const UNITS: Readonly<Record<string, number>> = {
  us: 1,
  µs: 1,
  ms: 1_000,
  s: 1_000_000,
  m: 60_000_000,
  min: 60_000_000,
  h: 3_600_000_000,
  d: 86_400_000_000,
};

/**
 * Parses a duration and returns it in microseconds.
 * @throws ConfigError for `field` unless the value is an integer number of microseconds from 0 to 2^52.
 */
export function parseDuration(value: unknown, field: string): Micros {
  const expected = 'a duration such as 250000 (microseconds), "250ms", "1.5s" or "2m"';
  if (typeof value === 'number') {
    if (Number.isInteger(value) && value >= 0 && value <= NEVER) return value;
    throw new ConfigError(field, value, `${expected}: an integer number of microseconds from 0 to 2^52`);
  }
  if (typeof value !== 'string') throw new ConfigError(field, value, expected);
  const match = /^(\d+(?:\.\d+)?)\s*(us|µs|ms|s|min|m|h|d)$/.exec(value.trim());
  // A string needs a unit, so the error does not suggest a bare number.
  if (match === null) throw new ConfigError(field, value, 'a duration with its unit, such as "250ms", "1.5s" or "2m"');
  const exact = Number(match[1]) * (UNITS[match[2] as string] as number);
  const whole = Math.round(exact);
  if (Math.abs(exact - whole) > 1e-6 * Math.max(1, exact) || whole > NEVER) {
    throw new ConfigError(field, value, `${expected}: an integer number of microseconds up to 2^52`);
  }
  return whole;
}

/**
 * Parses a duration that must be positive.
 * @throws ConfigError for `field` if the value is 0 or not a duration.
 */
export function parsePeriod(value: unknown, field: string): Micros {
  const period = parseDuration(value, field);
  if (period === 0) throw new ConfigError(field, value, 'a duration above 0');
  return period;
}

/**
 * Parses an amount of time that may be negative or, as a number of microseconds, fractional.
 * @throws ConfigError for `field` if the value is neither a finite number nor a duration with an optional sign.
 */
export function parseOffset(value: unknown, field: string): number {
  if (Number.isFinite(value)) return value as number;
  const [, sign, text] = (typeof value === 'string' && /^\s*([+-]?)(.*)$/s.exec(value)) || [];
  const size = unlessInvalid(() => parseDuration(text, field));
  if (size === undefined) throw new ConfigError(field, value, 'microseconds, or a duration such as "2s" or "-250ms"');
  return sign === '-' ? 0 - size : size;
}

/** Formats a duration as the shortest string that `parseDuration` reads back exactly: `250ms`, `1.5s`, `17us`. */
export function durationText(t: Micros): string {
  if (t === 0) return '0s';
  if (t % 1_000 !== 0) return `${t}us`;
  if (t % 60_000_000 === 0 && t >= 120_000_000) return `${t / 60_000_000}m`;
  if (t >= 1_000_000) return `${t / 1_000_000}s`;
  return `${t / 1_000}ms`;
}

/** Formats an instant in seconds with four decimals: `6.4224 s`. */
export const instantText = (t: Micros): string => `${(t / 1_000_000).toFixed(4)} s`;
