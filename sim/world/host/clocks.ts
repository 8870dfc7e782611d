/** The host's clocks, which show virtual time during a run. */
import { valueAt } from '../../base/collections.ts';
import { withUtcMark } from '../../base/local-time.ts';
import { isObject } from '../../base/objects.ts';
import { callingStub, type HostFunction, type Owner, type Replacement, type Substitute } from './functions.ts';
import type { SimulatedHost } from './simulated-host.ts';

const clock = (name: string, call: Substitute): Replacement => ({ call, stubbed: callingStub('host-time', name) });

/** Code takes no virtual time, so it uses no CPU and no other resource. */
const unused: Replacement = {
  call: (_host, args, original, self) =>
    Object.fromEntries(Object.keys(Reflect.apply(original, self, args) as object).map((field) => [field, 0])),
};

const eventLoopUtilization: Substitute = (host, args) => {
  const [last, first] = args as ({ readonly idle: number } | undefined)[];
  const now = host.monotonic / 1_000;
  const idle = last === undefined ? now : first === undefined ? now - last.idle : last.idle - first.idle;
  return { idle, active: 0, utilization: 0 };
};

const hrtime: Substitute = (host, args, original) => {
  if (args[0] !== undefined) original(...args);
  const [seconds, nanoseconds] = (args[0] ?? [0, 0]) as [number, number];
  const { monotonic } = host;
  const rest = (monotonic % 1e6) * 1e3 - nanoseconds;
  const whole = Math.floor(monotonic / 1e6) - seconds;
  return rest < 0 ? [whole - 1, rest + 1e9] : [whole, rest];
};

/**
 * In Node the result is never 0, which libraries such as lru-cache take for a missing time. The smallest positive number
 * leaves every difference exact.
 */
const performanceNow: Substitute = (host) => host.monotonic / 1_000 || Number.MIN_VALUE;

const inUtc = (text: string): string => withUtcMark(text) ?? text;

function dateArguments(host: SimulatedHost, args: unknown[], original: HostFunction): unknown[] {
  if (args.length === 0) return [host.unixMs];
  if (args.length > 1) return [Reflect.apply(Reflect.get(original, 'UTC'), original, args)];
  return typeof args[0] === 'string' ? [inUtc(args[0])] : args;
}

const mark: Substitute = (host, [name, options], original, self) => {
  const { startTime = host.monotonic / 1_000, ...others } = (options ?? {}) as { startTime?: number };
  return original.call(self, name, { ...others, startTime });
};

/** A measure without an end lasts until now. */
const measure: Substitute = (host, [name, given, endMark], original, self) => {
  const options = (isObject(given) ? given : { start: given }) as Record<'start' | 'end' | 'duration', unknown>;
  const hasEnd =
    (options.end ?? endMark) !== undefined || (options.start !== undefined && options.duration !== undefined);
  if (hasEnd) return original.call(self, name, given, endMark);
  return original.call(self, name, { ...options, end: host.monotonic / 1_000 });
};

/** The time at which each event of a run was created. Node's own events get theirs when it is first read. */
const eventTimes = new WeakMap<object, unknown>();

const timeStamp: Substitute = (host, _args, _original, event) =>
  valueAt(eventTimes, event as object, () => host.monotonic / 1_000);

const eventClass: Replacement = {
  call: (_host, args, original, self) => Reflect.apply(original, self, args),
  create(host, instance) {
    const event = instance();
    eventTimes.set(event, host.monotonic / 1_000);
    return event;
  },
};

/** `Intl.DateTimeFormat` formats the current time if it gets no date. */
const FORMATTING: Owner['replacements'] = {
  format: {
    isGetter: true,
    call(host, _, original, self) {
      const format = original.call(self) as HostFunction;
      return (date: unknown) => format(date === undefined ? host.unixMs : date);
    },
  },
  formatToParts: { call: (host, [date = host.unixMs], original, self) => original.call(self, date) },
};

type TemporalValue = Readonly<Record<string, HostFunction>>;

/** The class `Temporal.Instant` is reached through the real reading, because this folder uses no global clock. */
function instantOf(host: SimulatedHost, real: unknown): unknown {
  const type = (real as object).constructor as unknown as TemporalValue;
  return type['fromEpochMilliseconds']?.(host.unixMs);
}

const zoned: Substitute = (_host, [zone = 'UTC'], _original, now) =>
  ((now as TemporalValue)['instant'] as () => TemporalValue)()['toZonedDateTimeISO']?.(zone);

const plain = (method: string): Replacement => ({ call: (...call) => (zoned(...call) as TemporalValue)[method]?.() });

export const CLOCKS: readonly Owner[] = [
  {
    path: ['Date'],
    isNative: true,
    replacements: {
      now: clock('Date.now', (host) => host.unixMs),
      parse: { call: (_, [text], original) => original(inUtc(`${text as string}`)) },
    },
  },
  {
    path: [],
    isNative: true,
    replacements: {
      Date: {
        ...clock('Date', (host, _, original) => String(Reflect.construct(original, [host.unixMs]))),
        construct: dateArguments,
      },
    },
  },
  {
    path: ['performance'],
    replacements: {
      now: clock('performance.now', performanceNow),
      timeOrigin: { isGetter: true, call: (host) => host.timeOrigin },
      mark: { call: mark },
      measure: { call: measure },
      eventLoopUtilization: { call: eventLoopUtilization },
    },
  },
  {
    path: ['process', 'hrtime'],
    replacements: { bigint: clock('process.hrtime.bigint', (host) => BigInt(host.monotonic) * 1_000n) },
  },
  {
    path: ['process'],
    replacements: {
      hrtime: clock('process.hrtime', hrtime),
      uptime: clock('process.uptime', (host) => host.monotonic / 1e6),
      cpuUsage: unused,
      resourceUsage: unused,
    },
  },
  { path: ['node:os'], replacements: { uptime: clock('os.uptime', (host) => host.monotonic / 1e6) } },
  { path: ['Event', 'prototype'], replacements: { timeStamp: { call: timeStamp, isGetter: true } } },
  { path: [], replacements: { Event: eventClass, CustomEvent: eventClass } },
  { path: ['Intl', 'DateTimeFormat', 'prototype'], isNative: true, replacements: FORMATTING },
  {
    path: ['Temporal', 'Now'],
    replacements: {
      instant: clock('Temporal.Now.instant', (host, _, original) => instantOf(host, original())),
      timeZoneId: { call: () => 'UTC' },
      zonedDateTimeISO: { call: zoned },
      plainDateTimeISO: plain('toPlainDateTime'),
      plainDateISO: plain('toPlainDate'),
      plainTimeISO: plain('toPlainTime'),
    },
  },
];
