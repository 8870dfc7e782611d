/** Reads and writes the text forms of a `Date` in a time zone other than the host's. */

const ISO_DATE = /^([+-]\d{6}|\d{4})(-\d\d){0,2}$/;
const ISO_LOCAL = /^[+-]?\d+(-\d\d){0,2}T\d\d:\d\d(:\d\d(\.\d+)?)?$/i;
const NAMES_ZONE = /(?<![a-z])(z|utc?|gmt|[ecmp][sd]t)(?![a-z])|:\d+(\.\d+)?\s*([ap]m\s*)?[+-]\d/i;

/** Marks a local time as UTC. Returns undefined if `Date.parse` reads the text in the same way in every zone. */
export function withUtcMark(text: string): string | undefined {
  if (ISO_DATE.test(text)) return undefined;
  const bare = text.replace(/\(.*?(\)|$)/g, ' ');
  if (NAMES_ZONE.test(bare)) return undefined;
  return ISO_LOCAL.test(text) ? `${text}Z` : `${bare} 00:00 Z`.replace(/(:.*) 00:00 Z$/, '$1 Z');
}

const twoDigits = (value: number): string => String(Math.floor(value)).padStart(2, '0');

/**
 * Returns the results of `toDateString` and `toTimeString`. `fields` is the result of `toUTCString` for a date whose UTC
 * fields are the local ones, and `minutes` is the zone's offset.
 */
export function localTexts(fields: string, minutes: number, zoneName: string): readonly [date: string, time: string] {
  const [weekday = '', day, month, year, clock] = fields.split(' ');
  const offset = `${minutes < 0 ? '-' : '+'}${twoDigits(Math.abs(minutes) / 60)}${twoDigits(Math.abs(minutes) % 60)}`;
  return [`${weekday.slice(0, 3)} ${month} ${day} ${year}`, `${clock} GMT${offset} (${zoneName})`];
}
