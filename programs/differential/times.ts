/** Recognises times in data, and compares them across executions that took place at different times. */
import { textOf } from '../clients/sessions/template.ts';

/** Stands for a time of the execution or of its preparation. */
export const NOW = '(now)';

const ISO_TIME = /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d(:[\d.]+)?(Z|[+-]\d\d(:?\d\d)?)?$/;

const DAY_MS = 86_400_000;

/** Days are cut at this odd distance from a whole day, where no usual lifetime ends. */
const MARGIN_MS = 5_000_000;

/** Returns milliseconds since 1970. A number is a time if it is within about ten years of `near`. */
export function timeOf(value: unknown, near: number): number | undefined {
  const text = textOf(value);
  const match = ISO_TIME.exec(text);
  if (match !== null)
    return Date.parse(`${text.replace(' ', 'T').replace(/[+-]\d\d$/, '$&:00')}${match[2] ? '' : 'Z'}`);
  return [Number(text), Number(text) * 1000].find((one) => Math.abs(one - near) < 3650 * DAY_MS);
}

export const isTimeText = (value: unknown): boolean => typeof value === 'string' && ISO_TIME.test(value);

/** A program that saves a whole row again rounds its times to milliseconds. */
export const isSame = (a: unknown, b: unknown): boolean =>
  a === b || ([a, b].every(isTimeText) && timeOf(a, 0) === timeOf(b, 0));

export const isRecent = (time: number, [start, end]: Dates): boolean => time >= start - MARGIN_MS && time <= end + 1000;

export function distanceInDays(time: number, [start]: Dates): string {
  const days = Math.floor((time - start + MARGIN_MS) / DAY_MS);
  return days === 0 ? NOW : `(now ${days < 0 ? '-' : '+'} ${Math.abs(days)} days)`;
}

/** The wall-clock times of an execution's start and end, in milliseconds. */
export type Dates = readonly [number, number];

/** A time in a cell, with the times from which a program may have calculated it. All are in milliseconds. */
export interface Deadline {
  readonly time: number;
  readonly dates: Dates;
  /** Such as the cell's old value, and the time of the preparation. One that is unknown is NaN. */
  readonly origins: readonly number[];
}

const UNITS = [
  [DAY_MS, 'days'],
  [3_600_000, 'h'],
  [60_000, 'min'],
  [1000, 's'],
] as const;

/** Whether two times have the same distance from their executions, or from another origin. Both may be rounded. */
function areAlike(a: Deadline, b: Deadline): boolean {
  const [rounding = 0] = UNITS.find(([unit]) => a.time % unit === 0 && b.time % unit === 0) ?? [];
  const slack = Math.max(2000, rounding);
  const shift = a.time - b.time;
  if (shift === 0) return true;
  if (shift > a.dates[0] - b.dates[1] - slack && shift < a.dates[1] - b.dates[0] + slack) return true;
  return a.origins.some((origin, at) => Math.abs(origin - (b.origins[at] as number) - shift) < slack);
}

function formatDistance({ time, dates: [start] }: Deadline): string {
  const distance = Math.abs(time - start);
  const [unit, name] = UNITS.find(([one]) => distance >= one && (distance + 2000) % one < 4000) ?? UNITS[3];
  return `(now ${time < start ? '-' : '+'} ${Math.round(distance / unit)} ${name})`;
}

/** Gives the times of one column the same text if they were calculated in the same way, such as `(now + 2 h)`. */
export class Deadlines {
  private readonly known: Deadline[] = [];

  textOf(deadline: Deadline): string {
    const alike = this.known.find((one) => areAlike(one, deadline));
    if (alike !== undefined) return formatDistance(alike);
    if (isRecent(deadline.time, deadline.dates)) return NOW;
    this.known.push(deadline);
    return formatDistance(deadline);
  }
}
