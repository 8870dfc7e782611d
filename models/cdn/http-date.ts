/**
 * HTTP dates such as `Sun, 06 Nov 1994 08:49:37 GMT` (RFC 9110, 5.6.7), in whole seconds. Time 0 on a node's wall clock
 * is 1 January 1970.
 *
 * The day arithmetic follows Howard Hinnant's "chrono-compatible low-level date algorithms".
 */
import type { Micros } from '../../sim/index.ts';

const WEEKDAYS = ['Thu', 'Fri', 'Sat', 'Sun', 'Mon', 'Tue', 'Wed'];
const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
const SECOND = 1_000_000;
const DAY = 86_400;
/** The number of days in 400 years, after which the calendar repeats. */
const ERA = 146_097;
/** The number of days from 1 March of the year 0 to 1 January 1970. */
const TO_1970 = 719_468;

const twoDigits = (n: number): string => String(n).padStart(2, '0');
const below = (n: number, modulus: number): number => ((n % modulus) + modulus) % modulus;

/** Returns the days since 1970. Years start on 1 March here, so that a leap day is the last day of its year. */
function daysOf(year: number, month: number, day: number): number {
  const shifted = month < 2 ? year - 1 : year;
  const era = Math.floor(shifted / 400);
  const ofEra = shifted - era * 400;
  const ofYear = Math.floor((153 * below(month - 2, 12) + 2) / 5) + day - 1;
  return era * ERA + ofEra * 365 + Math.floor(ofEra / 4) - Math.floor(ofEra / 100) + ofYear - TO_1970;
}

export function httpDate(wall: Micros): string {
  const seconds = Math.floor(wall / SECOND);
  const days = Math.floor(seconds / DAY);
  const since = days + TO_1970;
  const era = Math.floor(since / ERA);
  const ofEra = since - era * ERA;
  const years = Math.floor(
    (ofEra - Math.floor(ofEra / 1_460) + Math.floor(ofEra / 36_524) - Math.floor(ofEra / 146_096)) / 365,
  );
  const ofYear = ofEra - (365 * years + Math.floor(years / 4) - Math.floor(years / 100));
  const fromMarch = Math.floor((5 * ofYear + 2) / 153);
  const day = ofYear - Math.floor((153 * fromMarch + 2) / 5) + 1;
  const month = below(fromMarch + 2, 12);
  const year = era * 400 + years + (month < 2 ? 1 : 0);
  const time = below(seconds, DAY);
  const clock = [Math.floor(time / 3_600), Math.floor(time / 60) % 60, time % 60].map(twoDigits).join(':');
  const weekday = WEEKDAYS[below(days, 7)] as string;
  return `${weekday}, ${twoDigits(day)} ${MONTHS[month] as string} ${String(year).padStart(4, '0')} ${clock} GMT`;
}

/** The current date format, and the two obsolete formats that recipients must still accept. */
const FORMS = [
  /^[A-Z][a-z]{2}, (?<day>\d{2}) (?<month>[A-Z][a-z]{2}) (?<year>\d{4}) (?<time>\d{2}:\d{2}:\d{2}) GMT$/,
  /^[A-Z][a-z]{5,8}, (?<day>\d{2})-(?<month>[A-Z][a-z]{2})-(?<year>\d{2}) (?<time>\d{2}:\d{2}:\d{2}) GMT$/,
  /^[A-Z][a-z]{2} (?<month>[A-Z][a-z]{2}) (?<day>[ \d]\d) (?<time>\d{2}:\d{2}:\d{2}) (?<year>\d{4})$/,
];

/** Parses an HTTP date. Returns undefined if it is invalid. */
export function parseHttpDate(text = ''): Micros | undefined {
  let fields: Readonly<Record<string, string>> | undefined;
  for (const form of FORMS) fields ??= form.exec(text.trim())?.groups;
  if (fields === undefined) return undefined;
  const { day, month: name = '', year = '', time = '' } = fields;
  const month = MONTHS.indexOf(name);
  if (month < 0 || Number(day) < 1 || Number(day) > 31) return undefined;
  const [hours = 0, minutes = 0, seconds = 0] = time.split(':').map(Number);
  if (hours > 23 || minutes > 59 || seconds > 60) return undefined;
  const days = daysOf(inFull(year), month, Number(day));
  return (days * DAY + hours * 3_600 + minutes * 60 + seconds) * SECOND;
}

/** Expands a two-digit year to the range 1970 to 2069. */
const inFull = (year: string): number => Number(year) + (year.length === 4 ? 0 : Number(year) < 70 ? 2_000 : 1_900);
