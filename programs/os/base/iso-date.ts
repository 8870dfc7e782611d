/** Parses the dates in options, independently of the host's time zone. */

const ISO_DATE = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?)(Z|[+-]\d\d:\d\d)?)?$/;

/** Returns milliseconds since 1970, or NaN if the text is not an ISO 8601 date. Without an offset it is UTC. */
export function parseIsoDate(text: unknown): number {
  const [, day = '', time = '00:00', offset = 'Z'] = (typeof text === 'string' ? ISO_DATE.exec(text) : null) ?? [];
  const ms = Date.parse(`${day}T${time}${offset}`);
  // Date.parse accepts 30 February.
  return day !== '' && !Number.isNaN(ms) && new Date(day).toISOString().startsWith(day) ? ms : Number.NaN;
}
