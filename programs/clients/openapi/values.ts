/**
 * Generates scalar values. Servers validate more than their documents state, so a value that suits the field's name
 * comes first. json-schema-faker provides one if that value breaks the schema's constraints.
 */
import type { JsonSchema } from 'json-schema-faker';
import { snakeCase } from '../../../sim/base/text.ts';
import type { RandomSource } from '../../../sim/index.ts';
import type { Fields } from './api.ts';
import { libraries } from './load-libraries.ts';
import { normalise } from './names.ts';
import { isCheap, matches, textFor } from './patterns.ts';
import { asList, asNumber, asText, exampleOf, flatten, partsOf, typeOf } from './schema.ts';

export interface ValueContext {
  readonly random: RandomSource;
  /** A number that no other value of this load has. */
  readonly serial: number;
  /** A time in the near future, in milliseconds since 1970, which the dates of one request share. */
  readonly date: number;
  /** Whether to use the document's example even where values should be unique. */
  readonly prefersExample: boolean;
  /** Whether the server has rejected the usual value without a reason. */
  readonly wasRejected: boolean;
  /** Above 0, it selects a value other than the usual one, which the server has rejected as a duplicate. */
  readonly alternative: number;
}

const MAX_LENGTH = 10_000;
export const HOUR_MS = 3_600_000;

export const pick = <T>(list: readonly T[], random: RandomSource): T | undefined =>
  list[Math.floor(random.next() * list.length)];

const CONSTANTS: readonly (readonly [RegExp, string])[] = [
  [/currency/, 'USD'],
  [/country/, 'US'],
  [/(^|_)(locale|lang|language)(_code)?$/, 'en'],
  [/time_?zone/, 'Europe/London'],
  [/colou?r/, '#336699'],
  [/(^|_)(zip|postal|post_?code)/, '94103'],
  [/(mime|content)_?type/, 'image/png'],
  [/(card|cc)_number/, '4242424242424242'],
  [/(^|_)ip(v4|_address)?$/, '192.0.2.1'],
  [/(^|_)iban$/, 'GB82WEST12345698765432'],
  [/cron/, '0 0 * * *'],
  [/^(sort_)?(order|dir|direction)$/, 'asc'],
  [/^(sort|order)(_by)?$/, 'id'],
  [/^(offset|skip)$/, '0'],
  [/^page$/, '1'],
  [/(^|_)(numeric|decimal|int\d*|price|amount|limit|size|per_page|take|quantity|latitude|longitude)$/, '10'],
];

const ALTERNATIVES: ReadonlyMap<string, readonly string[]> = new Map([
  ['USD', 'EUR GBP JPY CHF CAD AUD NZD SEK NOK DKK PLN CZK HUF MXN BRL INR CNY SGD HKD ZAR KRW TRY ILS'.split(' ')],
  ['US', 'GB DE FR JP CH CA AU NZ SE NO DK PL CZ HU MX BR IN CN SG HK ZA KR TR'.split(' ')],
  ['Europe/London', 'Paris Berlin Rome Madrid Lisbon Vienna Oslo Dublin'.split(' ').map((city) => `Europe/${city}`)],
  ['en', 'de fr es it pt nl sv da pl cs hu ja ko zh tr fi el ro uk he ar hi th'.split(' ')],
]);

/** Formats that only an explicit `format` selects. `word` is unique. */
const FORMATS: ReadonlyMap<string, (word: string) => string> = new Map([
  ['ulid', (word) => `01HZ${hex(word).toUpperCase().padStart(22, '0')}`],
  ['objectid', (word) => hex(word).padStart(24, '6')],
  ['hex', hex],
  ['json', (word) => JSON.stringify({ name: word })],
  ['cuid', (word) => `c${word.repeat(3)}`],
  ['nanoid', (word) => word.repeat(3).slice(0, 21)],
  ['relativejsonpointer', (word) => `0/${word}`],
  ['localtime', () => '10:00:00'],
  ['semver', () => '1.0.0'],
]);

const BASE64 = '^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$';
/** The formats that a value for the field's name, or a careless example, would break. */
const FORMAT_PATTERNS: ReadonlyMap<string, string> = new Map([
  ['byte', BASE64],
  ['base64', BASE64],
  ['duration', '^P(?!$)(\\d+[YMWD])*(T(\\d+[HMS])+)?$'],
  ['uuid', '^[\\da-fA-F]{8}(-?[\\da-fA-F]{4}){3}-?[\\da-fA-F]{12}$'],
]);

function hex(word: string): string {
  return Buffer.from(word).toString('hex');
}

function fake(schema: Fields, random: RandomSource): unknown {
  const { generateSync } = libraries();
  const seed = Math.floor(random.next() * 2 ** 31);
  if (!isCheap(asText(schema.pattern))) return undefined;
  try {
    return generateSync(schema as JsonSchema, { seed });
  } catch {
    // The constraints are contradictory, or the pattern is in another language's dialect.
    return undefined;
  }
}

/** Returns letters only, which the strictest rules for names accept. Its start varies, so it can be truncated. */
function uniqueWord({ serial, random }: ValueContext): string {
  const digits = [1, 26, 26 ** 2, 26 ** 3].map((unit) => Math.floor(serial / unit) % 26);
  while (digits.length < 8) digits.push(Math.floor(random.next() * 26));
  return String.fromCharCode(...digits.map((digit) => 97 + digit));
}

function dateFor(name: string, date: number, isDay: boolean): string {
  const later = /(^|_)(end|ends|to|until|due|out|before|expir\w+)(_|$)/.test(name) ? (isDay ? 24 : 1) * HOUR_MS : 0;
  const text = /birth|dob/.test(name) ? '1990-01-15T00:00:00.000Z' : new Date(date + later).toISOString();
  return isDay ? text.slice(0, 10) : text;
}

/** Returns a unique ISBN-13, which is also a valid EAN and GTIN. */
function articleNumber(serial: number): string {
  const digits = String(978_030_000_000 + serial);
  const sum = Array.from(digits, Number).reduce((total, digit, i) => total + digit * (i % 2 === 0 ? 1 : 3), 0);
  return `${digits}${(10 - (sum % 10)) % 10}`;
}

/** Returns a value for a format or a field name that implies one. */
function formatted(topic: string, name: string, word: string, context: ValueContext): unknown {
  if (/e_?mail(s|_address)?$/.test(topic)) return `${word}@example.com`;
  // A constant password lets runs share cached hashes.
  if (/password/.test(topic)) return context.alternative > 0 ? 'Yp6!jluq@Vs3w' : 'Zq7!kmvr@Wt4x';
  if (/(^|_)[ug]uid\d?$/.test(topic)) return fake({ type: 'string', format: 'uuid' }, context.random);
  if (
    /urls?$|(^|_)(uris?|link|href|website|homepage|image|avatar|referer|callback|webhook|redirect(_to)?)$/.test(topic)
  )
    return `https://example.com/${word}`;
  if (/(^|_)(domain|host|hostname)$/.test(topic)) return `${word}.example.com`;
  if (/phone|mobile|e164/.test(topic)) return `+1415${2_340_000 + context.serial}`;
  if (/(^|_)(isbn|ean|gtin|barcode)(_?13)?$/.test(topic)) return articleNumber(context.serial);
  if (/file_?name$/.test(topic)) return `${word}.png`;
  if (topic === 'time') return dateFor(name, context.date, false).slice(11, 19);
  if (/(^|_)(date|datetime|timestamp|deadline|birthday|dob)(_|$)|_(at|time|until)$/.test(topic))
    return dateFor(name, context.date + (context.alternative % 1000) * 24 * HOUR_MS, topic === 'date');
  const constant = CONSTANTS.find(([pattern]) => pattern.test(topic))?.[1];
  if (constant === undefined || context.alternative === 0) return constant;
  if (/^\d+$/.test(constant) && constant.length < 10) return String(Number(constant) + context.alternative);
  if (constant === '192.0.2.1') return `192.0.2.${2 + (context.alternative % 250)}`;
  if (constant === '#336699') return `#3366${String(context.alternative % 99).padStart(2, '0')}`;
  const others = ALTERNATIVES.get(constant) ?? [constant];
  return others[(context.alternative - 1) % others.length];
}

function generateString(name: string, schema: Fields, context: ValueContext): string {
  const word = uniqueWord(context);
  const example = typeof exampleOf(schema) === 'number' ? String(exampleOf(schema)) : asText(exampleOf(schema));
  const implied = /^\d{4}-\d\d-\d\d$/.test(example) ? 'date' : /^\d{4}-\d\d-\d\dT/.test(example) ? 'date-time' : '';
  const format = asText(schema.format) || implied;
  const pattern = asText(schema.pattern);
  const patterns = [
    ...new Set([
      pattern || (FORMAT_PATTERNS.get(format) ?? ''),
      ...partsOf(schema).map((part) => asText(part.pattern)),
    ]),
  ].filter(Boolean);
  const minLength = Math.min(asNumber(schema.minLength) ?? 0, MAX_LENGTH);
  const maxLength = asNumber(schema.maxLength) ?? MAX_LENGTH;
  const isUnique =
    /(name|title|slug|mail|sku|isbn|gtin|barcode|^ean|^code|key|label|url|login|handle|phone|password)$/.test(name);
  const plain = word.padEnd(minLength, 'x').slice(0, maxLength);
  const fits = (text: unknown): text is string =>
    typeof text === 'string' &&
    text.length >= (minLength || 1) &&
    text.length <= maxLength &&
    patterns.every((one) => matches(one, text));
  const plausible = [
    context.prefersExample && context.alternative === 0 && example,
    pattern === '' && FORMATS.get(normalise(format))?.(word),
    // RFC 3339 requires an offset, which many servers do not accept.
    format === 'time' &&
      pattern === '' &&
      !context.wasRejected &&
      dateFor(name, context.date, false).slice(11, 19) + 'Z',
    formatted(snakeCase(format), name, word, context),
    !isUnique && context.alternative === 0 && example,
    /^(ipv6|duration|json-pointer)$/.test(format) && fake({ type: 'string', format }, context.random),
    format === 'duration' && pattern === '' && `PT${1 + context.alternative}H`,
    formatted(name, name, word, context),
    /(description|content|body|text|message|comment)$/.test(name) && `Some words about ${word}`,
    plain,
  ].find(fits);
  if (plausible !== undefined) return plausible;
  const generated = fake({ type: 'string', pattern, minLength, maxLength }, context.random);
  return [generated, example].find(fits) ?? textFor(patterns, minLength, maxLength, word) ?? plain;
}

/** Returns the least and the greatest number to generate. Both are `step` away from an exclusive bound. */
function rangeOf(schema: Fields, step: number): [low: number, high: number] {
  // OpenAPI 3.0 has a flag where 3.1 has a number.
  const open = (inclusive: unknown, exclusive: unknown): number | undefined =>
    asNumber(exclusive === true ? inclusive : exclusive);
  const above = open(schema.minimum, schema.exclusiveMinimum) ?? -Infinity;
  const below = open(schema.maximum, schema.exclusiveMaximum) ?? Infinity;
  const low = Math.max(asNumber(schema.minimum) ?? -Infinity, (step === 1 ? Math.floor(above) : above) + step);
  const high = Math.min(asNumber(schema.maximum) ?? Infinity, (step === 1 ? Math.ceil(below) : below) - step);
  return low > high && step < 1 && step > 1e-12 ? rangeOf(schema, step / 10) : [low, high];
}

/** Returns the least multiple of `unit` that is an integer, such as 5 for 2.5. */
function integerMultiple(unit: number): number {
  for (let factor = 1; factor <= 1000; factor++) if (Number.isInteger(tidy(unit * factor))) return tidy(unit * factor);
  return unit;
}

/** Removes the error of binary fractions, as in 3 × 0.1. */
const tidy = (value: number): number => (Number.isInteger(value) ? value : Number(value.toPrecision(15)));

function generateNumber(name: string, schema: Fields, { random, date, alternative }: ValueContext): unknown {
  const isInteger = typeOf(schema) === 'integer';
  const [low, high] = rangeOf(schema, isInteger ? 1 : 0.01);
  const usual: readonly (readonly [RegExp, number])[] = [
    [/^(offset|skip)$/, 0],
    [/^page(_id|_number)?$|(^|_)(id|min|quantity|qty)(_|$)/, 1],
    [/limit|size|per_page|take/, 10],
    [/stock|balance|capacity|max/, 100],
    [/(^|_)age$|duration/, 30],
    [/year$/, 2020],
    [/_at$|timestamp/, date / 1000],
  ];
  const wanted =
    asNumber(exampleOf(schema)) ??
    usual.find(([one]) => one.test(name))?.[1] ??
    (alternative > 0 ? 5 : 1 + Math.floor(random.next() * 5));
  const stated = asNumber(schema.multipleOf) || undefined;
  const unit = isInteger ? integerMultiple(stated ?? 1) : stated;
  const usualValue = Math.min(Math.max(wanted, low), high);
  // The alternatives count upwards, and wrap around at the upper bound.
  const stride = unit ?? Math.min(1, (high - low) / 16);
  const first = Math.max(low, usualValue - 1000 * stride);
  const moved = usualValue + alternative * stride;
  const value = moved <= high ? moved : Math.min(first + ((moved - first) % (high - first + stride) || 0), high);
  if (unit === undefined) return value;
  const above = tidy(Math.ceil(tidy(value / unit)) * unit);
  return above <= high ? above : tidy(above - unit);
}

function generateItem(name: string, items: Fields, context: ValueContext): unknown {
  return asList(items.enum)[0] ?? generateScalar(name, typeOf(items) === 'array' ? {} : items, context);
}

/** Generates a string, a number or a boolean for the field `name`. */
export function generateScalar(name: string, schema: Fields, context: ValueContext): unknown {
  const words = snakeCase(name);
  const type = typeOf(schema);
  // One item is the simplest list for a path.
  if (type === 'array') return generateItem(name, flatten(schema.items), context);
  // A numeric string is 10, unless it has bounds that exclude this.
  if (schema.format === 'numeric' && (Number(schema.minimum) > 10 || Number(schema.maximum) < 10))
    return String(generateNumber(words, schema, context));
  if (type === 'integer' || type === 'number') return generateNumber(words, schema, context);
  if (type !== 'boolean') return generateString(words, schema, context);
  // Resources stay visible, so that they can be read back.
  const usual = /(^|_)(active|enabled|visible|public|published|available|accept|agree|terms|consent)/.test(words);
  return context.alternative % 2 === 0 ? usual : !usual;
}
