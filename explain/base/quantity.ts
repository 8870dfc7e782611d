/** Formats numbers and times. The output does not depend on the locale, so it is the same on every machine. */
import { counted, grouped } from '../../sim/base/text.ts';
import { NEVER, type Micros } from '../../sim/base/time.ts';

export { counted, grouped };

/** Formats a point in time as seconds with four decimals: `6.4224 s`. */
export const instant = (at: Micros): string => (at >= NEVER ? 'never' : `${(at / 1_000_000).toFixed(4)} s`);

const trimmed = (n: number, digits: number): string => n.toFixed(digits).replace(/\.?0+$/, '');

/** Formats a duration in a suitable unit: `30 µs`, `1.25 ms`, `2.5 s`, `4 min`. */
export function length(us: Micros): string {
  if (us >= NEVER) return 'forever';
  if (us < 1_000) return `${us} µs`;
  if (us < 1_000_000) return `${trimmed(us / 1_000, us < 10_000 ? 2 : 1)} ms`;
  if (us < 120_000_000) return `${trimmed(us / 1_000_000, us < 10_000_000 ? 2 : 1)} s`;
  return us < 7_200_000_000 ? `${trimmed(us / 60_000_000, 1)} min` : `${trimmed(us / 3_600_000_000, 1)} h`;
}

/**
 * Rewrites the exact durations in a check's message (`797508us`, `5s`) in readable units (`797.5 ms`, `5 s`). Quoted
 * text is a value or code, and is left unchanged.
 */
export const withUnits = (sentence: string): string =>
  sentence.replace(
    /"[^"]*"|`[^`]*`|(?<![\w.])(\d{1,15})us\b|(?<![\w.])([\d.]+)(ms|s)\b/g,
    (found, us?: string, n?: string, unit?: string) =>
      us !== undefined ? length(Number(us)) : n !== undefined ? `${n} ${unit}` : found,
  );

/** Makes a duration of a schedule readable, and keeps it exact: `1661265us` becomes `1.661265s`. */
export function exactTime(text: string): string {
  const [, sign, digits] = /^([+-]?)(\d{4,15})us$/.exec(text) ?? [];
  const us = Number(digits);
  if (Number.isNaN(us)) return text;
  return us < 1_000_000 ? `${sign}${trimmed(us / 1_000, 3)}ms` : `${sign}${trimmed(us / 1_000_000, 6)}s`;
}

/** Formats the time window of a fault: `4.800–8.200 s`, `4.800 s to the end`, `at 4.800 s`. */
export function window(at: Micros, until: Micros | undefined, isInstantaneous = false): string {
  const seconds = (t: Micros): string => (t / 1_000_000).toFixed(3);
  if (at >= NEVER) return 'never started';
  if (until !== undefined) return `${seconds(at)}–${seconds(until)} s`;
  return isInstantaneous ? `at ${seconds(at)} s` : `${seconds(at)} s to the end`;
}

export const roundedPercent = (share: number): string => `${Math.round(share * 100)} %`;
