/**
 * Parses and formats human-readable quantities such as `300M`, `2.5 million`, `140 B`, `1.5 GB`, `500/min`, `90 %` and
 * `5 years`.
 */
import { ConfigError, nearest, numberWithin } from '../../sim/internal.ts';

/** Prefixes are powers of 1,000. Only KiB, MiB and so on are powers of 1,024. */
const COUNTS: Readonly<Record<string, number>> = {
  '': 1,
  k: 1e3,
  thousand: 1e3,
  m: 1e6,
  million: 1e6,
  g: 1e9,
  b: 1e9,
  bn: 1e9,
  billion: 1e9,
  t: 1e12,
  trillion: 1e12,
};
const SIZES: Readonly<Record<string, number>> = {
  '': 1,
  b: 1,
  byte: 1,
  bytes: 1,
  kb: 1e3,
  mb: 1e6,
  gb: 1e9,
  tb: 1e12,
  pb: 1e15,
  eb: 1e18,
  kib: 2 ** 10,
  mib: 2 ** 20,
  gib: 2 ** 30,
  tib: 2 ** 40,
  pib: 2 ** 50,
};
/** Times are in seconds. A year has 365 days. */
export const DAY = 86_400;
export const YEAR = 365 * DAY;
const TIMES: Readonly<Record<string, number>> = {
  s: 1,
  sec: 1,
  second: 1,
  seconds: 1,
  min: 60,
  minute: 60,
  minutes: 60,
  h: 3_600,
  hour: 3_600,
  hours: 3_600,
  d: DAY,
  day: DAY,
  days: DAY,
  month: YEAR / 12,
  months: YEAR / 12,
  y: YEAR,
  year: YEAR,
  years: YEAR,
};

export type Quantity = number | string;

/** The limit of any count, size in bytes or time in seconds. */
const MAX_QUANTITY = 1e24;

/**
 * Converts a value to a string. A YAML list or map in place of a quantity becomes the empty string, which matches no
 * pattern.
 */
const textOf = (value: unknown): string => (typeof value === 'object' ? '' : String(value));

/** Parses the name of an item, a component or a cause. YAML reads a name such as 2024 as a number. */
export function readName(value: unknown, field: string, fallback: string): string {
  if (value === undefined || value === null) return fallback;
  if (typeof value === 'object') throw new ConfigError(field, value, 'a name such as web');
  return String(value);
}

function read(value: Quantity, field: string, units: Readonly<Record<string, number>>, expected: string): number {
  const limited = (amount: number): number => {
    if (amount <= MAX_QUANTITY) return amount;
    throw new ConfigError(field, value, `${expected}, at most ${MAX_QUANTITY}`);
  };
  if (typeof value === 'number') return limited(numberWithin(value, field, { min: 0 }));
  const [, digits, unit] =
    /^\s*(\d{1,3}(?:[, _]\d{3})+(?:\.\d+)?|\d*\.?\d+(?:e\d+)?)\s*(.*?)\s*$/i.exec(textOf(value)) ?? [];
  const word = unit?.toLowerCase() ?? '';
  const factor = Object.hasOwn(units, word) ? units[word] : undefined;
  if (digits === undefined || factor === undefined) {
    // Suggest nothing for a one-letter unit, because every letter is one edit away from every other.
    const near =
      digits === undefined || word.length < 2
        ? undefined
        : nearest(
            word,
            Object.keys(units).filter((name) => name !== ''),
          );
    throw new ConfigError(field, value, near === undefined ? expected : `${expected}; did you mean ${near}?`);
  }
  return limited(Number(digits.replaceAll(/[, _]/g, '')) * factor);
}

export const readCount = (value: Quantity, field: string): number =>
  read(value, field, COUNTS, 'a number such as 300M or 1.5 billion');

/** Parses a size and returns it in bytes. */
export function readSize(value: Quantity, field: string): number {
  const [bits] = /[KMGTPE]b(?=\s*$)/.exec(textOf(value)) ?? [];
  if (bits !== undefined)
    throw new ConfigError(field, value, `a size in bytes, but ${bits} means bits; did you mean ${bits.toUpperCase()}?`);
  return read(value, field, SIZES, 'a size such as 140 B, 1.5 GB or 64 KiB');
}

/** Parses a time and returns it in seconds. */
export const readTime = (value: Quantity, field: string): number =>
  read(value, field, TIMES, 'a time such as 30 min, 90 days, 6 months or 5 years');

/** Parses a fraction, written as `0.9` or `90 %`. */
export function readShare(value: Quantity, field: string, most = 1): number {
  const isPercent = typeof value === 'string' && value.trim().endsWith('%');
  const number = isPercent ? Number(value.trim().slice(0, -1)) / 100 : Number(textOf(value));
  // A bare 30 is rejected: it could mean either 30 % or a factor of 30.
  if (textOf(value).trim() !== '' && number >= 0 && number <= (isPercent ? most : 1)) return number;
  throw new ConfigError(field, value, `a fraction such as 0.9 or 90 %`);
}

/** Parses a rate such as `500/min` or `3.5k/s` and returns it per second. */
export function readRate(value: Quantity, field: string): number {
  const [count = '', per = ''] = textOf(value).split('/');
  const unit = per.trim().toLowerCase();
  if (Object.hasOwn(TIMES, unit)) return readCount(count, field) / (TIMES[unit] as number);
  throw new ConfigError(field, value, `a rate such as 500/min or 2k/s`);
}

/** Rounds to about three significant digits, but keeps all digits of the integer part. */
function rounded(value: number): string {
  if (value >= 100) return String(Math.round(value)).replaceAll(/\B(?=(\d{3})+$)/g, ',');
  return String(Number(value >= 1 ? value.toFixed(value >= 10 ? 1 : 2) : value.toPrecision(2)));
}

function scaled(value: number, units: readonly (readonly [factor: number, unit: string])[]): string {
  const [factor, unit] = units.find(([least]) => value >= least) ?? (units.at(-1) as readonly [number, string]);
  return `${rounded(value / factor)}${unit === '' ? '' : ` ${unit}`}`;
}

export const countText = (value: number): string =>
  scaled(value, [[1e12, 'trillion'], [1e9, 'billion'], [1e6, 'million'], [1, '']]); // prettier-ignore

export const sizeText = (bytes: number): string =>
  scaled(bytes, [[1e18, 'EB'], [1e15, 'PB'], [1e12, 'TB'], [1e9, 'GB'], [1e6, 'MB'], [1e3, 'kB'], [1, 'B']]); // prettier-ignore

export const timeText = (seconds: number): string =>
  seconds === 0 ? '0 s' : scaled(seconds, [[YEAR, 'years'], [DAY, 'days'], [3_600, 'h'], [60, 'min'], [1, 's'], [1e-3, 'ms'], [1e-6, 'µs'], [1e-9, 'ns']]).replace(/^(1 (?:year|day))s$/, '$1'); // prettier-ignore

export const rateText = (perSecond: number): string => `${countText(perSecond)}/s`;

/** Formats a fraction as a percentage with all its leading nines and two more digits. */
export function shareText(share: number): string {
  let digits = 2;
  for (let missing = 1 - share; missing > 0 && missing < 0.1 && digits < 12; missing *= 10) digits++;
  return `${Number((share * 100).toFixed(digits - 1))} %`;
}
