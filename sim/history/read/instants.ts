/**
 * Exact timestamps for recorded histories. Nanoseconds since 1970 exceed the safe integer range of a JavaScript number,
 * and rounding would turn "before" into "at the same time".
 */
import type { Micros } from '../../base/time.ts';

/** A timestamp in billionths of a nanosecond, so that fractional seconds also keep all their digits. */
export type Instant = bigint;
export const NANOSECOND = 1_000_000_000n;

/** The number of decimal places between each unit and an Instant. */
export const PLACES = { seconds: 18, micros: 12, nanos: 9 } as const;

const DECIMAL = /^([+-]?)(\d+)(?:\.(\d*))?(?:[eE]([+-]?\d{1,3}))?$/;
const RATIO = /^([+-]?\d{1,40})\/(\d{1,40})$/;

const DATE =
  /^(\d{4})-(\d\d)-(\d\d)(?:[T ]|, ?)(\d\d):(\d\d):(\d\d)(?:[.,](\d{1,18}))?\s?(?:Z|UTC|GMT|([+-])(\d\d):?(\d\d)?)?$/i;

/** Parses a date and time in ISO 8601 or a common log format. Without a time zone, it is treated as UTC. */
function dateOf(text: string): Instant | undefined {
  const [found, year, month, day, hours, minutes, seconds, fraction = '', sign, zoneHours, zoneMinutes] =
    DATE.exec(text) ?? [];
  if (found === undefined) return undefined;
  const zone = (sign === '-' ? -1 : 1) * (Number(zoneHours ?? 0) * 60 + Number(zoneMinutes ?? 0));
  const days = daysSince1970(Number(year), Number(month), Number(day));
  const whole = ((days * 24 + Number(hours)) * 60 + Number(minutes) - zone) * 60 + Number(seconds);
  return BigInt(whole) * 1_000_000_000n * NANOSECOND + BigInt(fraction.padEnd(18, '0'));
}

/** Returns the days since 1970. The calculation starts years in March, so that the leap day comes last. */
function daysSince1970(year: number, month: number, day: number): number {
  const [years, months] = month > 2 ? [year, month - 3] : [year - 1, month + 9];
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400);
  return 365 * years + leapDays + Math.floor((153 * months + 2) / 5) + day - 719_469;
}

/**
 * Parses a number, a numeric string or a date. Returns undefined for anything else. Precision beyond an Instant is
 * truncated.
 */
export function instantOf(value: unknown, places: number): Instant | undefined {
  if (typeof value !== 'number' && typeof value !== 'string') return undefined;
  const text = String(value).trim();
  const ratio = RATIO.exec(text);
  if (ratio !== null) {
    const below = BigInt(ratio[2] as string);
    return below === 0n ? undefined : BigInt(`${ratio[1]}${'0'.repeat(places)}`) / below;
  }
  const [, sign, whole = '', fraction = '', exponent = '0'] = DECIMAL.exec(text) ?? [];
  if (sign === undefined) return dateOf(text);
  if (whole.length > 400) return undefined;
  const shift = places + Number(exponent);
  const point = whole.length + shift;
  const digits = (whole + fraction).padEnd(Math.max(point, 0), '0').slice(0, Math.max(point, 0));
  const size = BigInt(digits === '' ? '0' : digits);
  return sign === '-' ? -size : size;
}

export const microsOf = (instant: Instant): Micros => Number(instant) / 1e12;

interface Interval {
  readonly from: Instant;
  /** The end of the interval, or undefined if it is not known to have ended. */
  readonly to: Instant | undefined;
}

export interface Numbered {
  readonly invoked: number;
  readonly completed: number | undefined;
}

/**
 * Assigns sequence numbers to the starts and ends of intervals, which must be sorted by start. At equal times, starts
 * come first, so that the intervals are concurrent.
 */
export function numberEvents(intervals: readonly Interval[]): Numbered[] {
  const ends = intervals.flatMap(({ to }, id) => (to === undefined ? [] : [{ id, to }]));
  ends.sort((a, b) => compareInstants(a.to, b.to));
  const invoked: number[] = [];
  const completed = new Map<number, number>();
  let sequence = 0;
  for (const end of ends) {
    while (invoked.length < intervals.length && (intervals[invoked.length] as Interval).from <= end.to)
      invoked.push(sequence++);
    completed.set(end.id, sequence++);
  }
  while (invoked.length < intervals.length) invoked.push(sequence++);
  return invoked.map((number, id) => ({ invoked: number, completed: completed.get(id) }));
}

export const compareInstants = (a: Instant, b: Instant): number => (a < b ? -1 : a > b ? 1 : 0);
