/** Reads the time of a recorded event from its fields. */
import { instantOf, NANOSECOND, PLACES, type Instant } from './instants.ts';
import type { RecordedEvent } from './recorded.ts';

/** Alternative names for Jepsen's `time` field. They imply no unit. */
const NAMES = ['timestamp', 'ts'];

/**
 * Reads an event's time and index. An integer `time` is in nanoseconds, as in Jepsen. A fractional one, or a field with
 * another name, has an unknown unit.
 */
export function clockOf(
  fields: Readonly<Record<string, unknown>>,
): Pick<RecordedEvent, 'time' | 'isUnitless' | 'isVague' | 'index'> {
  const { index } = fields;
  const number = Number.isSafeInteger(index) ? { index: index as number } : {};
  const name = ['time', ...NAMES].find((one) => fields[one] !== undefined && fields[one] !== null);
  if (name === undefined) return number;
  const value = fields[name];
  const isDate = typeof value === 'string' && value.includes(':');
  const time = instantOf(value, PLACES.nanos);
  if (time === undefined) return { ...number, isVague: true };
  const isUnitless = !isDate && (name !== 'time' || time % NANOSECOND !== 0n);
  return { ...number, time, ...(isUnitless ? { isUnitless } : {}) };
}

/**
 * Returns the multiplier that converts unitless times to nanoseconds. It is inferred from their size if they are Unix
 * times; otherwise they are treated as seconds.
 */
export function unitOf(times: readonly Instant[]): bigint {
  const latest = times.reduce((last, time) => (time > last ? time : last), 0n) / NANOSECOND;
  let unit = 1n;
  while (unit < NANOSECOND && latest * unit < 100_000_000_000_000_000n) unit *= 1_000n;
  return unit;
}
