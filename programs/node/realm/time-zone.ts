/**
 * Converts between UTC and the local time of the current machine. V8 has one time zone for the whole process, so the
 * offsets come from `Intl`.
 */
import { currentView } from './turn.ts';
import { UTC, type Zone } from '../../../sim/base/local-functions.ts';

const HostFormat = Intl.DateTimeFormat;
const DAY = 86_400_000;
const MAX_TIME = 8.64e15;
const MAX_CACHED = 4_096;

class TimeZone implements Zone {
  readonly name: string;
  private readonly offsets: Intl.DateTimeFormat;
  private names: Intl.DateTimeFormat | undefined;
  /** The offset at the start of each day, by its number. */
  private readonly daily = new Map<number, number>();

  /** Throws a RangeError for an unknown name. */
  constructor(name: string) {
    this.name = name;
    this.offsets = new HostFormat('en-US', { timeZone: name, timeZoneName: 'longOffset' });
  }

  offsetAt(time: number): number {
    if (Number.isNaN(time)) return 0;
    const day = Math.floor(time / DAY);
    const first = this.offsetOnDay(day);
    return first === this.offsetOnDay(day + 1) ? first : this.lookUp(time);
  }

  /** Converts local time to UTC. A skipped or repeated time uses the offset before the transition, as in ECMAScript. */
  toUtc(local: number): number {
    const before = this.offsetAt(local - DAY);
    const after = this.offsetAt(local + DAY);
    if (before === after || this.offsetAt(local - before) === before) return local - before;
    return local - (this.offsetAt(local - after) === after ? after : before);
  }

  longName(time: number): string {
    this.names ??= new HostFormat('en-US', { timeZone: this.name, timeZoneName: 'long' });
    return this.names.formatToParts(time).find(({ type }) => type === 'timeZoneName')?.value ?? '';
  }

  private offsetOnDay(day: number): number {
    if (this.daily.size > MAX_CACHED) this.daily.clear();
    return this.daily.getOrInsertComputed(day, () => this.lookUp(day * DAY));
  }

  private lookUp(time: number): number {
    const text = this.offsets.format(Math.max(-MAX_TIME, Math.min(MAX_TIME, time)));
    const [, sign, hours = 0, minutes = 0, seconds = 0] = /GMT([+−-])(\d+):(\d+)(?::(\d+))?/.exec(text) ?? [];
    return (sign === '+' ? 1_000 : -1_000) * (Number(hours) * 3_600 + Number(minutes) * 60 + Number(seconds)) + 0;
  }
}

/** Returns the environment of the current machine, or undefined for host code. */
export const currentEnvironment = (): Readonly<Record<string, string | undefined>> | undefined => {
  const process = currentView()?.process as { readonly env?: Record<string, string> } | undefined;
  return process === undefined ? undefined : (process.env ?? {});
};

const zones = new Map<string, Zone>();

/** Returns the time zone that a value of `TZ` names. As in Node, an unknown name means UTC. */
export function zoneNamed(name = 'UTC'): Zone {
  if (name === 'UTC') return UTC;
  let zone = zones.get(name);
  if (zone !== undefined) return zone;
  try {
    zone = new TimeZone(name.replace(/^:?(.*\/zoneinfo\/)?/, ''));
  } catch {
    zone = UTC;
  }
  zones.set(name, zone);
  return zone;
}
