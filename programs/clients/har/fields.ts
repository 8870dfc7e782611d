/** Turns a recorded request into a step, and offers each value in it for replacement by a placeholder. */
import { isRecord } from '../../../sim/base/objects.ts';
import { snakeCase } from '../../../sim/base/text.ts';
import { SECRET_NAME } from '../../../sim/secrets/values.ts';
import { LargeInteger } from '../sessions/large-integers.ts';
import type { HttpRequestStep, HttpStepFile } from '../sessions/options.ts';
import { percentDecoded } from '../sessions/template.ts';
import type { Body } from './bodies.ts';
import type { Call } from './calls.ts';

/** A value in a request. */
export interface Field {
  readonly value: string;
  /** `text` is a word within a longer value. */
  readonly place: 'path' | 'query' | 'header' | 'body' | 'text' | 'key';
  /** Its key, or for a segment of the path the segment before it. */
  readonly name: string;
  /** The key of the object that has it. */
  readonly parent?: string | undefined;
  /** Its type, where JSON distinguishes them. */
  readonly type?: 'string' | 'number';
}

/** Returns the template that replaces a value, or undefined to keep the value. */
export type Replace = (field: Field) => string | undefined;

/** Returns the template of a field without the recorded text that a step must not contain. */
type Protect = (field: Field, template: string) => string;

interface Rewrite {
  readonly replace: Replace;
  readonly protect: Protect;
}

/** The name of a fixed value that stands for two opening braces, so that recorded text is never read as a placeholder. */
export const BRACES = 'recorded.braces';

const literal = (text: string): string => text.replaceAll('{{', `{{${BRACES}}}`);

/** The client or the session sets these itself. */
const OWN_HEADER =
  /^(:.*|host|cookie|connection|keep-alive|proxy-.*|content-(length|encoding)|transfer-encoding|te|expect|accept-(encoding|language)|user-agent|sec-.*|referer|origin|cache-control|pragma|if-(none-match|modified-since|range)|range|priority|dnt|upgrade.*|trace(parent|state)|sentry-trace|baggage)$/;

/** Matches `key: "text"` and `key: 12` in GraphQL and JSON, or else a single word or address. */
const IN_TEXT =
  /\b(\w{1,64})("?\s{0,8}:\s{0,8})(?:"((?:[^"\\\n]|\\.){0,4000})"|(\d+)(?![\w.:]))|[\w+-]+(?:[.@][\w-]+)*/g;

const STRING = /(\w"?\s{0,8}:\s{0,8}|"\w+"\s{0,8}:\s{0,8})?"((?:[^"\\\n]|\\.){0,4000})"/g;

function withinText(text: string, rewrite: Rewrite, isStructured: boolean): string {
  return literal(text).replace(IN_TEXT, (all, name?: string, colon?: string, quoted?: string, number?: string) => {
    if (name === undefined) return rewrite.replace({ value: all, place: 'text', name: '' }) ?? all;
    const value = quoted ?? number ?? '';
    const field: Field = { value, place: isStructured ? 'body' : 'text', name };
    const template = rewrite.replace(field) ?? rewrite.protect(field, value);
    return name + colon + (quoted === undefined ? template : `"${template}"`);
  });
}

function templateOf(field: Field, rewrite: Rewrite): string {
  const { value } = field;
  const isStructured = /^\s*([[{]|(query|mutation)\b[^{]*\{)/.test(value);
  const whole = isStructured ? undefined : rewrite.replace(field);
  if (whole !== undefined) return whole;
  const template = isStructured || /[\s/=,:]/.test(value) ? withinText(value, rewrite, isStructured) : literal(value);
  const isDocument = isStructured || (field.name === 'query' && value.includes('{'));
  // A password can start with a bracket too.
  if (!isDocument || SECRET_NAME.test(snakeCase(field.name))) return rewrite.protect(field, template);
  // A GraphQL document names its route, so only its strings may be hidden. Those with a key have been handled.
  return template.replace(STRING, (all, key: string | undefined, text: string) =>
    key === undefined && !text.includes('{{')
      ? `"${rewrite.protect({ value: text, place: 'text', name: '' }, text)}"`
      : all,
  );
}

/** The key of an object, or a parameter without a value, can be a token too. */
const protectedKey = (key: string, { protect }: Rewrite): string =>
  protect({ value: key, place: 'key', name: '' }, literal(key));

function inJson(data: unknown, rewrite: Rewrite, name = '', parent?: string): unknown {
  if (Array.isArray(data)) return data.map((item) => inJson(item, rewrite, name, parent));
  if (typeof data === 'string')
    return templateOf({ value: data, place: 'body', name, parent, type: 'string' }, rewrite);
  if (typeof data === 'number' || data instanceof LargeInteger) {
    const field: Field = { value: `${data}`, place: 'body', name, parent, type: 'number' };
    const template = rewrite.replace(field) ?? rewrite.protect(field, field.value);
    return template === field.value ? data : template;
  }
  if (!isRecord(data)) return data;
  return Object.fromEntries(
    Object.entries(data).map(([key, item]) => [
      rewrite.replace({ value: key, place: 'text', name: '' }) ?? protectedKey(key, rewrite),
      inJson(item, rewrite, key, name),
    ]),
  );
}

/** Percent-encodes a template. The placeholders of a path are encoded when they are filled, and others need `filter`. */
const encoded = (template: string, filter = ''): string =>
  template
    .split(/(\{\{[\w.-]+\}\})/)
    .map((part, i) =>
      i % 2 === 0 ? encodeURIComponent(Buffer.from(part).toString()) : part.replace('}}', `${filter}}}`),
    )
    .join('');

/** Splits a name such as `user[email]` or `ids[]` into its key and its parent. */
function keyOf(name: string): Pick<Field, 'name' | 'parent'> {
  const keys = name.split(/[[\].]/).filter((key) => !/^\d*$/.test(key));
  return { name: keys.at(-1) ?? '', parent: keys.at(-2) };
}

function pathOf({ pathname, search }: URL, rewrite: Rewrite): string {
  const segments = pathname.replace(/^\/+/, '/').split('/');
  const path = segments.map((segment, i) => {
    const [, value = '', extension = ''] = /^(.*?)(\.(?:json|html|xml|csv|pdf))?$/s.exec(percentDecoded(segment)) ?? [];
    if (value === '') return segment;
    const field: Field = { value, place: 'path', name: segments[i - 1] ?? '' };
    const template = rewrite.replace(field) ?? rewrite.protect(field, literal(value));
    return template === literal(value) ? segment : template + extension;
  });
  const query = search
    .slice(1)
    .split('&')
    .map((pair) => {
      const [[name, value] = ['', '']] = new URLSearchParams(pair);
      if (/^[\w.-]+$/.test(pair)) return protectedKey(pair, rewrite);
      const template = templateOf({ value, place: 'query', ...keyOf(name) }, rewrite);
      return template === literal(value)
        ? pair.replaceAll('{', '%7B')
        : `${pair.split('=')[0]?.replaceAll('{', '%7B')}=${encoded(template)}`;
    });
  return path.join('/') + (search === '' ? '' : `?${query.join('&')}`);
}

const fileOf = ({ filename, type, text }: HttpStepFile, { protect }: Rewrite): HttpStepFile => ({
  filename: literal(filename),
  ...(type !== undefined && { type: literal(type) }),
  ...(text !== undefined && { text: protect({ value: text, place: 'body', name: 'content' }, literal(text)) }),
});

function contentOf(body: Body | undefined, rewrite: Rewrite): Pick<HttpRequestStep, 'body' | 'form' | 'multipart'> {
  if (body === undefined) return {};
  if (body.kind === 'json') return { body: inJson(body.data, rewrite) };
  if (body.kind === 'text') return { body: templateOf({ value: body.text, place: 'body', name: '' }, rewrite) };
  const text = (name: string, value: string): string => templateOf({ value, place: 'body', ...keyOf(name) }, rewrite);
  if (body.kind === 'multipart') {
    const parts = body.fields.map(([name, value]) => ({
      name: literal(name),
      part: typeof value === 'string' ? text(name, value) : fileOf(value, rewrite),
    }));
    const groups = [...Map.groupBy(parts, ({ name }) => name)];
    return {
      multipart: Object.fromEntries(
        groups.map(([name, own]) => [name, own.length > 1 ? own.map(({ part }) => part) : own[0]?.part]),
      ) as never,
    };
  }
  const fields = body.fields.map(([name, value]) => [name, text(name, value)] as const);
  const isPlain =
    new Set(fields.map(([name]) => name)).size === fields.length && !fields.some(([name]) => name.includes('{'));
  if (isPlain) return { form: Object.fromEntries(fields) };
  return { body: fields.map(([name, value]) => `${encodeURIComponent(name)}=${encoded(value, '|url')}`).join('&') };
}

function headersOf({ headers, body, url }: Call, rewrite: Rewrite): Record<string, string> {
  const own: Record<string, string> = {};
  for (const [name, value] of headers) {
    if (OWN_HEADER.test(name) || !/^[a-z\d][\w-]*$/.test(name) || !/^[\t -~]*$/.test(value)) continue;
    if (name === 'content-type' && (body === undefined || body.kind === 'multipart')) continue;
    const isFixed = name === 'content-type' || name === 'accept';
    const [, scheme = '', rest = value] = (name.endsWith('authorization') && /^(\w+ )(.*)/.exec(value)) || [];
    own[name] = scheme + (isFixed ? literal(value) : templateOf({ value: rest, place: 'header', name }, rewrite));
  }
  // A defence against CSRF compares the origin with a setting of the service, or with the host.
  const origin = headers.get('origin');
  if (origin !== undefined && /^https?:\/\/[\w.:[\]-]+$/.test(origin))
    Object.assign(own, { origin, referer: `${origin}/` }, origin === url.origin && { host: url.host });
  return own;
}

export function stepOf(
  call: Call,
  replace: Replace,
  protect: Protect = (_field, template) => template,
): HttpRequestStep & { headers: Record<string, string> } {
  const rewrite = { replace, protect };
  return {
    request: `${call.method} ${pathOf(call.url, rewrite)}`,
    ...contentOf(call.body, rewrite),
    headers: headersOf(call, rewrite),
  };
}

const fields = new WeakMap<Call, readonly Field[]>();

/** Returns the whole values in a request. */
export function fieldsOf(call: Call): readonly Field[] {
  if (!fields.has(call)) {
    const all: Field[] = [];
    stepOf(call, (field) => void (field.place !== 'text' && all.push(field)));
    fields.set(call, all);
  }
  return fields.get(call) ?? [];
}

/** Returns the words that name the operation of a request, each between underscores: `_api_sign_up_`. */
export const wordsOf = ({ url, graphql }: Call): string => `_${snakeCase(graphql?.name ?? url.pathname)}_`;
