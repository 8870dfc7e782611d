/** The host's clocks, which show virtual time during a run. */
import { dateArguments, parseDate } from '../../base/local-functions.ts';
import { callingStub, notConstructed, type Owner, type Replacement, type Substitute } from './functions.ts';

const clock = (name: string, call: Substitute): Replacement => ({ call, stubbed: callingStub('host-time', name) });

/** Code takes no virtual time, so it uses no CPU and no other resource. */
const unused: Replacement = {
  call: (_host, args, original, self) =>
    Object.fromEntries(Object.keys(Reflect.apply(original, self, args) as object).map((field) => [field, 0])),
};

const ofRealProcess =
  (name: string): Substitute =>
  (host, args, original, self) => {
    host.noteGap(
      'host-time',
      name,
      `${name} describes the real process, so the run may not repeat: use performance.now()`,
    );
    return Reflect.apply(original, self, args);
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

type Parse = (text: string) => number;

/** The replaced `Date.parse` leaves a text with a zone alone. */
const dateOfRun: Replacement['construct'] = (host, args, original) =>
  dateArguments(host, args, Reflect.get(original, 'parse') as Parse);

/** A new file is as old as the node's wall clock says. */
const fileClass: Replacement = {
  call: notConstructed,
  construct(host, args) {
    const [parts, name, options] = args;
    const { type, endings, lastModified = host.unixMs } = Object(options) as Record<string, unknown>;
    return args.length < 2 ? args : [parts, name, { type, endings, lastModified }];
  },
};

const markClass: Replacement = {
  call: notConstructed,
  construct: (host, [name, options]) => [name, { startTime: host.monotonic / 1_000, ...(options as object) }],
};

/** The time at which each event of a run was created. Node's own events get theirs when it is first read. */
const eventTimes = new WeakMap<object, unknown>();

const timeStamp: Substitute = (host, _args, _original, event) =>
  eventTimes.getOrInsertComputed(event as object, () => host.monotonic / 1_000);

const eventClass: Replacement = {
  call: notConstructed,
  create(host, instance) {
    const event = instance();
    eventTimes.set(event, host.monotonic / 1_000);
    return event;
  },
};

export const CLOCKS: readonly Owner[] = [
  {
    path: ['Date'],
    isNative: true,
    replacements: {
      now: clock('Date.now', (host) => host.unixMs),
      parse: { call: (host, [text], original) => parseDate(host, `${text as string}`, original as Parse) },
    },
  },
  {
    path: [],
    isNative: true,
    replacements: {
      Date: {
        ...clock('Date', (host, _, original) => String(Reflect.construct(original, [host.unixMs]))),
        construct: dateOfRun,
      },
    },
  },
  {
    path: ['performance'],
    replacements: {
      now: clock('performance.now', performanceNow),
      timeOrigin: { isGetter: true, call: (host) => host.timeOrigin },
      eventLoopUtilization: { call: eventLoopUtilization },
      timerify: { call: (_host, [timed]) => timed },
      nodeTiming: { isGetter: true, call: ofRealProcess('performance.nodeTiming') },
      toJSON: { call: ofRealProcess('performance.toJSON') },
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
      threadCpuUsage: unused,
      resourceUsage: unused,
    },
  },
  { path: ['node:os'], replacements: { uptime: clock('os.uptime', (host) => host.monotonic / 1e6) } },
  { path: ['Event', 'prototype'], replacements: { timeStamp: { call: timeStamp, isGetter: true } } },
  {
    path: [],
    replacements: { Event: eventClass, CustomEvent: eventClass, File: fileClass, PerformanceMark: markClass },
  },
  { path: ['node:buffer'], replacements: { File: fileClass } },
];
