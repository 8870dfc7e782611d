/**
 * The one table of the functions that depend on the host's time zone, locale or current time. Actors, async nodes and programs
 * apply it with their own `Place`.
 */

export interface Zone {
  readonly name: string;
  /** Returns local time minus UTC at an instant, in milliseconds. */
  offsetAt(time: number): number;
  toUtc(local: number): number;
  /** Returns a name such as "Central European Summer Time". */
  longName(time: number): string;
}

export interface Place {
  readonly zone: Zone;
  readonly locale: string;
  /** Reading it is a read of the wall clock. */
  readonly unixMs: number;
}

export const DEFAULT_LOCALE = 'en-US';

export const UTC: Zone = {
  name: 'UTC',
  offsetAt: () => 0,
  toUtc: (local) => local,
  longName: () => 'Coordinated Universal Time',
};

type Method = (...args: unknown[]) => unknown;
type Methods = Readonly<Record<string, Method>>;

export interface LocalFunction {
  /** `original` is the function that has been replaced, and `self` is the `this` of the call. */
  call(place: Place, args: unknown[], original: Method, self: unknown): unknown;
  /** Returns the arguments of a call with `new`. */
  construct?(place: Place, args: unknown[]): unknown[];
  readonly isGetter?: true;
}

const HostDate = Date;
const HostFormat = Intl.DateTimeFormat;
const DATE = Date.prototype as unknown as Methods;
const MINUTE = 60_000;

const ISO_DATE = /^([+-]\d{6}|\d{4})(-\d\d){0,2}$/;
const ISO_LOCAL = /^[+-]?\d+(-\d\d){0,2}T\d\d:\d\d(:\d\d(\.\d+)?)?$/i;
const NAMES_ZONE = /(?<![a-z])(z|utc?|gmt|[ecmp][sd]t)(?![a-z])|:\d+(\.\d+)?\s*([ap]m\s*)?[+-]\d/i;

/** Marks a local time as UTC. Returns undefined if `Date.parse` reads the text in the same way in every zone. */
function withUtcMark(text: string): string | undefined {
  if (ISO_DATE.test(text)) return undefined;
  const bare = text.replace(/\(.*?(\)|$)/g, ' ');
  if (NAMES_ZONE.test(bare)) return undefined;
  return ISO_LOCAL.test(text) ? `${text}Z` : `${bare} 00:00 Z`.replace(/(:.*) 00:00 Z$/, '$1 Z');
}

/** Returns the time of a text. `parse` is the host's `Date.parse`. */
export function parseDate({ zone }: Place, text: string, parse: (text: string) => number): number {
  const marked = withUtcMark(text);
  return marked === undefined ? parse(text) : zone.toUtc(parse(marked));
}

/** Returns the arguments with which the host's `Date` creates the date of a place. */
export function dateArguments(place: Place, args: unknown[], parse: (text: string) => number): unknown[] {
  if (args.length === 0) return [place.unixMs];
  if (args.length > 1) return [place.zone.toUtc(HostDate.UTC(...(args as [number, number])))];
  return typeof args[0] === 'string' ? [parseDate(place, args[0], parse)] : args;
}

const callOn = (date: unknown, method: string, ...args: unknown[]): number =>
  Reflect.apply(DATE[method] as Method, date, args) as number;

/** Returns a date whose UTC fields are the local fields of `time`. */
const shifted = (zone: Zone, time: number): Date => new HostDate(time + zone.offsetAt(time));

const reading = (read: (zone: Zone, time: number) => unknown): LocalFunction => ({
  call({ zone }, args, original, date) {
    const time = callOn(date, 'getTime');
    return Number.isNaN(time) ? Reflect.apply(original, date, args) : read(zone, time);
  },
});

function setField(field: string, { zone }: Place, args: unknown[], date: unknown): number {
  const local = callOn(shifted(zone, callOn(date, 'getTime')), `setUTC${field}`, ...args);
  return callOn(date, 'setTime', zone.toUtc(local));
}

const twoDigits = (value: number): string => String(Math.floor(value)).padStart(2, '0');

/** Returns the results of `toDateString` and `toTimeString`. */
function textsOf(zone: Zone, time: number): readonly [date: string, time: string] {
  const [weekday = '', day, month, year, clock] = shifted(zone, time).toUTCString().split(' ');
  const minutes = zone.offsetAt(time) / MINUTE;
  const offset = `${minutes < 0 ? '-' : '+'}${twoDigits(Math.abs(minutes) / 60)}${twoDigits(Math.abs(minutes) % 60)}`;
  return [`${weekday.slice(0, 3)} ${month} ${day} ${year}`, `${clock} GMT${offset} (${zone.longName(time)})`];
}

const supported = new Map<string, boolean>();

const isSupported = (locale: string): boolean =>
  supported.getOrInsertComputed(
    locale,
    () => HostFormat.supportedLocalesOf(Intl.Collator.supportedLocalesOf(locale)).length > 0,
  );

/** Appends the locale of the place, so that the host's is never the fallback. V8 caches formatters only for a single string. */
function withLocale({ locale }: Place, requested: unknown): unknown {
  if (requested === undefined && locale === DEFAULT_LOCALE) return locale;
  if (typeof requested === 'string' && isSupported(requested)) return requested;
  return [...Intl.getCanonicalLocales(requested as string[]), locale, DEFAULT_LOCALE];
}

function withZone({ zone }: Place, options: unknown): unknown {
  if (options === null || (options as { timeZone?: unknown } | undefined)?.timeZone !== undefined) return options;
  return Object.create(Object(options), { timeZone: { value: zone.name } });
}

type Adjust = (place: Place, args: unknown[]) => unknown[];
const forDates: Adjust = (place, [locales, options]) => [withLocale(place, locales), withZone(place, options)];
const forOthers: Adjust = (place, [locales, options]) => [withLocale(place, locales), options];

const adjusting = (adjust: Adjust): LocalFunction => ({
  call: (place, args, original, self) => Reflect.apply(original, self, adjust(place, args)),
});

const constructing = (adjust: Adjust): LocalFunction => ({ ...adjusting(adjust), construct: adjust });

/**
 * Loggers call these methods without arguments for every line. V8 builds a new formatter whenever it is given a time zone, which
 * takes fifty times as long as formatting, so they are kept here. `fields` are those that the method shows by default.
 */
function formatting(fields: Intl.DateTimeFormatOptions): LocalFunction {
  const formats = new Map<string, Intl.DateTimeFormat>();
  return {
    call(place, args, original, date) {
      const time = args.length === 0 ? callOn(date, 'getTime') : NaN;
      if (Number.isNaN(time)) return Reflect.apply(original, date, forDates(place, args));
      const create = (): Intl.DateTimeFormat => Reflect.construct(HostFormat, forDates(place, [undefined, fields]));
      return formats.getOrInsertComputed(`${place.locale} ${place.zone.name}`, create).format(time);
    },
  };
}

const FIELDS = ['FullYear', 'Month', 'Date', 'Hours', 'Minutes', 'Seconds', 'Milliseconds'];
const DAY = { year: 'numeric', month: 'numeric', day: 'numeric' } as const;
const TIME = { hour: 'numeric', minute: 'numeric', second: 'numeric' } as const;

type Functions = Readonly<Record<string, LocalFunction>>;

const each = (names: readonly string[], create: (name: string) => [string, LocalFunction]): Functions =>
  Object.fromEntries(names.map(create));

const DATE_METHODS: Functions = {
  ...each([...FIELDS, 'Day'], (field) => [
    `get${field}`,
    reading((zone, time) => callOn(shifted(zone, time), `getUTC${field}`)),
  ]),
  ...each(FIELDS, (field) => [`set${field}`, { call: (place, args, _, date) => setField(field, place, args, date) }]),
  getTimezoneOffset: reading((zone, time) => Math.trunc(-zone.offsetAt(time) / MINUTE) + 0),
  getYear: reading((zone, time) => shifted(zone, time).getUTCFullYear() - 1900),
  setYear: {
    call(place, [given], _, date) {
      const year = Math.trunc(Number(given));
      return setField('FullYear', place, [year >= 0 && year < 100 ? 1900 + year : year], date);
    },
  },
  toString: reading((zone, time) => textsOf(zone, time).join(' ')),
  toDateString: reading((zone, time) => textsOf(zone, time)[0]),
  toTimeString: reading((zone, time) => textsOf(zone, time)[1]),
  toLocaleString: formatting({ ...DAY, ...TIME }),
  toLocaleDateString: formatting(DAY),
  toLocaleTimeString: formatting(TIME),
};

/** `Intl.DateTimeFormat` formats the current time if it gets no date. */
const FORMAT_METHODS: Functions = {
  format: {
    isGetter: true,
    call(place, _, original, self) {
      const format = original.call(self) as Method;
      return (date: unknown = place.unixMs) => format(date);
    },
  },
  formatToParts: { call: (place, [date = place.unixMs], original, self) => original.call(self, date) },
};

const zoned: LocalFunction['call'] = (place, [zone = place.zone.name], _, now) =>
  (now as { instant(): Methods }).instant()['toZonedDateTimeISO']?.(zone);

const TEMPORAL_NOW: Functions = {
  // The real reading leads to the class `Temporal.Instant` of its context.
  instant: {
    call: ({ unixMs }, _, original) => (Object(original()).constructor as Methods)['fromEpochMilliseconds']?.(unixMs),
  },
  timeZoneId: { call: ({ zone }) => zone.name },
  zonedDateTimeISO: { call: zoned },
  ...each(['DateTime', 'Date', 'Time'], (part) => [
    `plain${part}ISO`,
    { call: (...call) => (zoned(...call) as Methods)[`toPlain${part}`]?.() },
  ]),
};

const INTL_CLASSES = [
  'Collator',
  'DisplayNames',
  'DurationFormat',
  'ListFormat',
  'NumberFormat',
  'PluralRules',
  'RelativeTimeFormat',
  'Segmenter',
];
const TEMPORAL_CLASSES = [
  'Duration',
  'PlainDate',
  'PlainDateTime',
  'PlainMonthDay',
  'PlainTime',
  'PlainYearMonth',
  'ZonedDateTime',
];

const IN_LOCALE: Functions = { toLocaleString: adjusting(forOthers) };

/** The functions by the path of their owner. The methods of a class come before the class. */
export const LOCAL_FUNCTIONS: Readonly<Record<string, Functions>> = {
  'Date.prototype': DATE_METHODS,
  'Number.prototype': IN_LOCALE,
  'BigInt.prototype': IN_LOCALE,
  'String.prototype': {
    localeCompare: adjusting((place, [other, ...rest]) => [other, ...forOthers(place, rest)]),
    toLocaleLowerCase: adjusting(forOthers),
    toLocaleUpperCase: adjusting(forOthers),
  },
  'Intl.DateTimeFormat.prototype': FORMAT_METHODS,
  Intl: { DateTimeFormat: constructing(forDates), ...each(INTL_CLASSES, (name) => [name, constructing(forOthers)]) },
  'Temporal.Now': TEMPORAL_NOW,
  'Temporal.Instant.prototype': { toLocaleString: adjusting(forDates) },
  ...Object.fromEntries(TEMPORAL_CLASSES.map((name) => [`Temporal.${name}.prototype`, IN_LOCALE])),
};
