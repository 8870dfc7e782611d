/**
 * The `Date` of all machines. It is the host's class with the current machine's clock and time zone, so a date of one
 * machine is a date on any other.
 */
import { dateArguments, parseDate } from '../../../sim/base/local-functions.ts';
import { standIns } from '../../../sim/base/stand-ins.ts';
import { currentPlace } from './locale.ts';
import { currentMachine } from './turn.ts';

const HostDate = Date;
const { now: hostNow, parse: hostParse } = HostDate;

export const virtualNow = (): number => currentMachine()?.wallMs() ?? hostNow();

function parse(value: unknown): number {
  const text = `${value as string}`;
  const place = currentPlace();
  return place === undefined ? hostParse(text) : parseDate(place, text, hostParse);
}

function argumentsFor(args: unknown[]): unknown[] {
  const place = currentPlace();
  return place === undefined ? args : dateArguments(place, args, hostParse);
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
