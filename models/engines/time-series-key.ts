/**
 * Sample keys combine a series and a timestamp in one string, so that a time-series store is a sorted map like the
 * other engines.
 */
import { reject, wholeNumber } from '../../sim/index.ts';

/** The number of digits in the largest safe integer. */
const DIGITS = 16;
const TIME = /^@\d{16}$/;

/**
 * Returns the engine key of a sample, such as `cpu@0000000000001500`. The keys of one series sort by time.
 *
 * @throws ConfigError if `time` is not a non-negative integer.
 */
export const sampleKey = (series: string, time: number): string =>
  `${series}@${String(wholeNumber(time, 'sampleKey.time', { min: 0, max: Number.MAX_SAFE_INTEGER })).padStart(DIGITS, '0')}`;

/** Parses a sample key. Returns undefined if the key is not one. */
export function sampleOf(key: string): readonly [series: string, time: number] | undefined {
  if (!TIME.test(key.slice(-DIGITS - 1))) return undefined;
  const time = Number(key.slice(-DIGITS));
  return time > Number.MAX_SAFE_INTEGER ? undefined : [key.slice(0, -DIGITS - 1), time];
}

/** A change of one sample. An undefined value deletes the sample. */
export interface SampleChange {
  readonly series: string;
  readonly time: number;
  readonly value: number | undefined;
}

/**
 * Parses a row as a sample change.
 * @throws CallError `not-a-sample` if the key or the value is invalid.
 */
export function sampleChange(key: string, value: unknown): SampleChange {
  const sample = sampleOf(key);
  if (sample === undefined)
    throw reject('not-a-sample', `${JSON.stringify(key)} is not a sample key: create one with sampleKey`);
  if (value !== undefined && typeof value !== 'number')
    throw reject('not-a-sample', `${key} cannot hold a value of type ${typeof value}: expected a number`);
  return { series: sample[0], time: sample[1], value };
}
