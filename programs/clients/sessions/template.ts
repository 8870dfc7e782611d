/** Fills the placeholders of steps, and captures values from responses. */
import { isRecord } from '../../../sim/base/objects.ts';
import { KeyedRandom } from '../../../sim/index.ts';
import type { Exchange } from './exchange.ts';
import { isLargeInteger, LargeInteger, parseExactly, stringifyExactly } from './large-integers.ts';
import { parseJson } from '../../../sim/base/values/json-text.ts';

export type Values = ReadonlyMap<string, unknown>;

const PLACEHOLDER = /\{\{\s*([\w.-]+)\s*(?:\|\s*(string|number|base64|url|like [\w .-]*\w)\s*)?\}\}/g;

/** The characters that `like` generates. Base 32 ids, such as ULIDs, leave out four of the letters. */
const ALPHABETS: Readonly<Record<string, string>> = {
  9: '0123456789',
  f: '0123456789abcdef',
  a: 'abcdefghjkmnpqrstvwxyz',
  A: 'ABCDEFGHJKMNPQRSTVWXYZ',
};

export const textOf = (value: unknown): string => (typeof value === 'string' ? value : stringifyExactly(value));

export const placeholdersIn = (value: unknown): string[] =>
  [...textOf(value).matchAll(PLACEHOLDER)].map(([, name]) => name as string);

function filtered(value: unknown, filter: string | undefined): unknown {
  if (filter === undefined) return value;
  const text = textOf(value);
  if (filter === 'string') return text;
  if (filter === 'number' && isLargeInteger(text)) return new LargeInteger(text);
  if (filter === 'number') return /^-?\d+(\.\d+)?$/.test(text) ? Number(text) : value;
  if (filter === 'base64') return Buffer.from(text).toString('base64');
  if (filter === 'url') return encodeURIComponent(Buffer.from(text).toString());
  const random = new KeyedRandom(text, 'like');
  return filter.slice('like '.length).replace(/[9faA]/g, (kind) => {
    const alphabet = ALPHABETS[kind] as string;
    return alphabet.charAt(random.next() * alphabet.length);
  });
}

export const fillText = (text: string, values: Values, encode = (one: string): string => one): string =>
  text.replace(PLACEHOLDER, (_all, name: string, filter?: string) =>
    encode(textOf(filtered(values.get(name), filter))),
  );

/** A string that is only a placeholder takes the type of its value. */
export function fill(template: unknown, values: Values): unknown {
  if (typeof template === 'string') {
    const [first] = template.matchAll(PLACEHOLDER);
    return first?.[0] === template ? filtered(values.get(first[1] as string), first[2]) : fillText(template, values);
  }
  if (Array.isArray(template)) return template.map((one) => fill(one, values));
  if (!isRecord(template) || 'toJSON' in template) return template;
  return Object.fromEntries(Object.entries(template).map(([key, one]) => [fillText(key, values), fill(one, values)]));
}

/** Returns the scalars near the top of a JSON value, each with its dotted path. */
export function scalarsIn(value: unknown, path: readonly string[] = []): (readonly [path: string, value: unknown])[] {
  if (typeof value !== 'object' || value === null) return [[path.join('.'), value]];
  return path.length > 4 ? [] : Object.entries(value).flatMap(([key, one]) => scalarsIn(one, [...path, key]));
}

/** Compiles `/source/flags` or a bare source. */
export function patternOf(text: string): RegExp {
  const [, source = text, flags] = /^\/(.+)\/([ims]*)$/s.exec(text) ?? [];
  return new RegExp(source, flags);
}

export function firstMatch(pattern: string, text: string): string | undefined {
  const found = patternOf(pattern).exec(text);
  return found?.[1] ?? found?.[0];
}

/** Splits a capture such as `header:location /(\d+)$/` into its source and its regular expression. Each may be absent. */
export function partsOfCapture(capture: string): readonly [source: string, pattern: string | undefined] {
  if (capture.startsWith('/')) return ['', capture];
  const [, source = capture, pattern] = /^(\S+) +(\/.+\/[ims]*)$/s.exec(capture) ?? [];
  return [source, pattern];
}

/** Follows a path such as `items.0.id` or `items[title={{title}}].id`. The index `-1` is the last item. */
function valueAt(data: unknown, path: string, values: Values): unknown {
  let value = data;
  for (const key of path.replace(/^\$(?!\w)/, '').match(/\[[^[\]=]+=[^[\]]*\]|[^.[\]]+/g) ?? []) {
    const [, field, wanted = ''] = /^\[(.*?)=(.*)\]$/.exec(key) ?? [];
    if (key === '-1' && Array.isArray(value)) value = value.at(-1);
    else if (field === undefined)
      value = Object.hasOwn(Object(value) as object, key) ? (value as Record<string, unknown>)[key] : undefined;
    else
      value = (Array.isArray(value) ? value : []).find(
        (item) => textOf(valueAt(item, field, values)) === fillText(wanted, values),
      );
  }
  return value ?? undefined;
}

export function capture(
  given: string,
  { body, headers }: Pick<Exchange, 'body' | 'headers'>,
  cookie: (name: string) => unknown,
  values: Values = new Map(),
): unknown {
  const [source, pattern] = partsOfCapture(given);
  const read = (): unknown => {
    if (source.startsWith('header:')) return headers?.[source.slice(7).trim().toLowerCase()];
    if (source.startsWith('cookie:')) return cookie(source.slice(7).trim());
    return source === '' && pattern !== undefined
      ? body
      : valueAt(parseJson(body, parseExactly) ?? body, source, values);
  };
  const value = read();
  return pattern === undefined || value === undefined ? value : firstMatch(pattern, textOf(value));
}

export function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
