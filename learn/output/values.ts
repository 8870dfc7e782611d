/** Formats the values of a learned design. */
import type { Micros } from '../../sim/index.ts';
import type { Range } from '../base/estimate.ts';

/** The longest time that a design accepts. */
const MAX_TIME = 3_600_000_000_000;

/** Rounds to significant digits, but to no more decimals than can be written without an exponent. */
const rounded = (value: number, digits: number): number => Number(Number(value.toPrecision(digits)).toFixed(6));

export function timeText(time: Micros, digits = 3): string {
  const micros = Math.round(rounded(Math.min(MAX_TIME, Math.max(0, time)), digits));
  return micros >= 1_000_000 ? `${micros / 1_000_000}s` : `${micros / 1_000}ms`;
}

export const percentText = (fraction: number): string => `${rounded(100 * Math.min(1, fraction), 3)}%`;

export const rateText = (perSecond: number): string => `${rounded(perSecond, 3)}/s`;

const countText = (count: number): string => (count === Infinity ? 'unlimited' : String(count));

export const rangeText = ({ value, low, high }: Range): string =>
  low === high ? countText(value) : `${countText(value)} (${countText(low)} to ${countText(high)})`;
