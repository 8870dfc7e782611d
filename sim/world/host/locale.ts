/** The functions that depend on the host's time zone and locale. During a run, these are UTC and en-US. */
import { localTexts } from '../../base/local-time.ts';
import type { HostFunction, Owner, Replacement } from './functions.ts';

const LOCALE = 'en-US';

const callOn = (date: unknown, method: string, args: unknown[] = []): unknown =>
  Reflect.apply(Reflect.get(Object(date), method) as HostFunction, date, args);

const isInvalid = (date: unknown): boolean => Number.isNaN(callOn(date, 'getTime'));

const asUtc = (verb: 'get' | 'set', field: string): [string, Replacement] => {
  const method = `${verb}UTC${field}`;
  return [verb + field, { call: (_, args, _original, date) => callOn(date, method, args) }];
};

const FIELDS = ['FullYear', 'Month', 'Date', 'Hours', 'Minutes', 'Seconds', 'Milliseconds'];

/** `select` chooses from the results of `toDateString` and `toTimeString`. */
const text = (select: (texts: readonly [string, string]) => string): Replacement => ({
  call: (_, _args, original, date) =>
    isInvalid(date)
      ? original.call(date)
      : select(localTexts(callOn(date, 'toUTCString') as string, 0, 'Coordinated Universal Time')),
});

/** Appends the default, so that the host's locale is never the fallback. */
function withLocale(locales: unknown): unknown {
  if (locales === undefined) return LOCALE;
  return locales === null ? locales : [locales, LOCALE].flat();
}

function withZone(options: unknown): unknown {
  if (options === null || (options as { timeZone?: unknown } | undefined)?.timeZone !== undefined) return options;
  return Object.create(Object(options), { timeZone: { value: 'UTC' } });
}

type Adjust = (args: unknown[]) => unknown[];
const forDates: Adjust = ([locales, options]) => [withLocale(locales), withZone(options)];
const forOthers: Adjust = ([locales, options]) => [withLocale(locales), options];

const adjusting = (adjust: Adjust): Replacement => ({
  call: (_, args, original, self) => Reflect.apply(original, self, adjust(args)),
});

const constructing = (adjust: Adjust): Replacement => ({ ...adjusting(adjust), construct: (_, args) => adjust(args) });

const DATE_METHODS: Owner['replacements'] = {
  ...Object.fromEntries([...FIELDS, 'Day'].map((field) => asUtc('get', field))),
  ...Object.fromEntries(FIELDS.map((field) => asUtc('set', field))),
  getTimezoneOffset: { call: (_, _args, _original, date) => (isInvalid(date) ? NaN : 0) },
  getYear: { call: (_, _args, _original, date) => (callOn(date, 'getUTCFullYear') as number) - 1900 },
  setYear: {
    call(_, [given], _original, date) {
      const year = Math.trunc(Number(given));
      return callOn(date, 'setUTCFullYear', [year >= 0 && year < 100 ? 1900 + year : year]);
    },
  },
  toString: text((both) => both.join(' ')),
  toDateString: text(([date]) => date),
  toTimeString: text(([, time]) => time),
  toLocaleString: adjusting(forDates),
  toLocaleDateString: adjusting(forDates),
  toLocaleTimeString: adjusting(forDates),
};

const OTHER_CLASSES = [
  'Collator',
  'DisplayNames',
  'DurationFormat',
  'ListFormat',
  'NumberFormat',
  'PluralRules',
  'RelativeTimeFormat',
  'Segmenter',
];

export const LOCAL_FUNCTIONS: readonly Owner[] = [
  { path: ['Date', 'prototype'], isNative: true, replacements: DATE_METHODS },
  { path: ['Number', 'prototype'], isNative: true, replacements: { toLocaleString: adjusting(forOthers) } },
  { path: ['BigInt', 'prototype'], isNative: true, replacements: { toLocaleString: adjusting(forOthers) } },
  {
    path: ['String', 'prototype'],
    isNative: true,
    replacements: {
      localeCompare: adjusting(([other, ...rest]) => [other, ...forOthers(rest)]),
      toLocaleLowerCase: adjusting(forOthers),
      toLocaleUpperCase: adjusting(forOthers),
    },
  },
  {
    path: ['Intl'],
    isNative: true,
    replacements: {
      DateTimeFormat: constructing(forDates),
      ...Object.fromEntries(OTHER_CLASSES.map((name) => [name, constructing(forOthers)])),
    },
  },
];
