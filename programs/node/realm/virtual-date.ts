/**
 * The `Date` of all machines. It is the host's class with the current machine's clock and time zone, so a date of one
 * machine is a date on any other.
 */
import { localTexts, withUtcMark } from '../../../sim/base/local-time.ts';
import { standIns } from '../../../sim/base/stand-ins.ts';
import { replaceMethod, type Method } from './replace.ts';
import { currentZone, type TimeZone } from './time-zone.ts';
import { currentMachine } from './turn.ts';

const HostDate = Date;
const { now: hostNow, parse: hostParse, UTC } = HostDate;
const { getTime, setTime, toUTCString } = HostDate.prototype;
const MINUTE = 60_000;

export const virtualNow = (): number => currentMachine()?.wallMs() ?? hostNow();

function parse(value: unknown): number {
  const text = `${value as string}`;
  const zone = currentZone();
  const marked = zone && withUtcMark(text);
  return zone === undefined || marked === undefined ? hostParse(text) : zone.toUtc(hostParse(marked));
}

function argumentsFor(args: unknown[]): unknown[] {
  if (args.length === 0) return [virtualNow()];
  if (args.length === 1) return typeof args[0] === 'string' ? [parse(args[0])] : args;
  const zone = currentZone();
  return zone === undefined ? args : [zone.toUtc(UTC(...(args as [number, number])))];
}

/** Returns the replacement for the `Date` of a context. */
export function virtualDateOf(Original: DateConstructor): DateConstructor {
  function Virtual(this: unknown, ...args: unknown[]): unknown {
    if (new.target === undefined) return new Original(virtualNow()).toString();
    return Reflect.construct(Original, argumentsFor(args), new.target);
  }
  const method = (value: unknown): PropertyDescriptor => ({ value, writable: true, configurable: true });
  const now = (): number => virtualNow();
  standIns.add(Virtual).add(now).add(parse);
  return Object.defineProperties(Virtual, {
    prototype: { value: Original.prototype },
    name: { value: 'Date' },
    length: { value: 7 },
    now: method(now),
    parse: method(parse),
    UTC: method(Original.UTC),
  }) as unknown as DateConstructor;
}

export const VirtualDate: DateConstructor = virtualDateOf(HostDate);

/** Returns a date whose UTC fields are the local fields of `time`. */
const shifted = (zone: TimeZone, time: number): Date => new HostDate(time + zone.offsetAt(time));

const describe = (zone: TimeZone, time: number): readonly [date: string, time: string] =>
  localTexts(toUTCString.call(shifted(zone, time)), zone.offsetAt(time) / MINUTE, zone.longName(time));

const FIELDS = ['FullYear', 'Month', 'Date', 'Day', 'Hours', 'Minutes', 'Seconds'];

/** Makes the methods of a `Date.prototype` that use local time use that of the current machine. */
export function localizeDates(prototype: Date): void {
  const utc = { ...Object.getOwnPropertyDescriptors(prototype) } as Record<string, PropertyDescriptor>;
  const methodOf = (name: string): Method => utc[name]?.value as Method;
  const replace = (name: string, local: (zone: TimeZone, time: number, args: unknown[], date: Date) => unknown): void =>
    replaceMethod(
      prototype,
      name,
      (original) =>
        function (this: Date, ...args: unknown[]) {
          const zone = currentZone();
          if (zone === undefined) return original.apply(this, args);
          const time = getTime.call(this);
          const isInvalid = Number.isNaN(time) && !name.endsWith('Year');
          return isInvalid ? original.apply(this, args) : local(zone, time, args, this);
        },
    );
  const set = (field: string, zone: TimeZone, time: number, args: unknown[], date: Date): number =>
    setTime.call(date, zone.toUtc(methodOf(`setUTC${field}`).apply(shifted(zone, time), args) as number));
  for (const field of [...FIELDS, 'Milliseconds']) {
    const get = methodOf(`getUTC${field}`);
    replace(`get${field}`, (zone, time) => get.call(shifted(zone, time)));
    replace(`set${field}`, (...all) => set(field, ...all));
  }
  replace('getYear', (zone, time) => shifted(zone, time).getUTCFullYear() - 1900);
  replace('setYear', (zone, time, [year], date) =>
    set('FullYear', zone, time, [new HostDate(UTC(year as number, 0)).getUTCFullYear()], date),
  );
  replace('getTimezoneOffset', (zone, time) => Math.trunc(-zone.offsetAt(time) / MINUTE) + 0);
  replace('toDateString', (zone, time) => describe(zone, time)[0]);
  replace('toTimeString', (zone, time) => describe(zone, time)[1]);
  replace('toString', (zone, time) => describe(zone, time).join(' '));
}
