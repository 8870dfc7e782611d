/** Durations in Prometheus syntax, such as `5m`, `1h30m` or `250ms`. */
import type { Micros } from '../../../sim/index.ts';

/** The units in ms, from longest to shortest, which is the order in which they must appear. */
const UNITS = { y: 365 * 86_400_000, w: 7 * 86_400_000, d: 86_400_000, h: 3_600_000, m: 60_000, s: 1_000, ms: 1 };
const FORM = /^(?:(\d+)y)?(?:(\d+)w)?(?:(\d+)d)?(?:(\d+)h)?(?:(\d+)m)?(?:(\d+)s)?(?:(\d+)ms)?$/;

export const DURATION = 'a duration such as 30s, 5m or 1h30m';

/** Parses a duration. Returns undefined if it is invalid. */
export function prometheusDuration(text: string): Micros | undefined {
  if (text === '0') return 0;
  const found = FORM.exec(text);
  if (found === null || text === '') return undefined;
  const milliseconds = Object.values(UNITS).reduce((sum, unit, i) => sum + Number(found[i + 1] ?? 0) * unit, 0);
  return milliseconds * 1_000 <= 2 ** 52 ? milliseconds * 1_000 : undefined;
}
