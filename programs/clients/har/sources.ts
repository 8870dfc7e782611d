/**
 * Finds the response that produced a value of a later request. A generated value, such as a token, is matched by its
 * text. A small number or a word also needs a fitting name, because `quantity: 1` is not the order with the id 1.
 */
import { isRecord } from '../../../sim/base/objects.ts';
import { isCredential, isOpaque } from '../../../sim/secrets/request-values.ts';
import { isAccount, stem } from '../openapi/names.ts';
import { LargeInteger, parseExactly } from '../sessions/large-integers.ts';
import { percentDecoded } from '../sessions/template.ts';
import { accountRoleOf } from './accounts.ts';
import { changesData, type Call } from './calls.ts';
import { fieldsOf, type Field } from './fields.ts';
import { patternInPage } from './pages.ts';
import { isKeyName, kindsIn, wordsIn } from './shapes.ts';
import { parseJson } from '../../../sim/base/values/json-text.ts';

/** A value in a response. */
export interface Source {
  readonly call: Call;
  readonly value: string;
  /** The `capture` that selects it. In JSON, `trail` has the same path as a list. */
  readonly capture: string;
  readonly trail?: readonly (string | number)[];
  readonly name: string;
  /** The kinds of resource that it may identify. */
  readonly kinds: readonly string[];
  readonly type: 'string' | 'number';
}

const MAX_VALUES = 20_000;
const MAX_DEPTH = 12;
const MAX_PAGES = 10;
/** Two ids of this size are rarely equal by chance. */
const LARGE = 100;
const USER = stem('user');
/** These name the role of a resource instead of its kind. */
const ROLES = new Set(
  'from to source src target destination dest parent debit credit sender receiver payer payee item line entity'
    .split(' ')
    .map(stem),
);

/** Returns the kinds that the end of a route names: those of `cards` for `/lists/3/cards`. */
function kindsOfRoute({ url, graphql }: Call): string[] {
  const segments = url.pathname.split('/').map((one) => (/\d/.test(one) && !/^v\d$/.test(one) ? '/' : one));
  return kindsIn(
    graphql?.name ??
      segments
        .join(' ')
        .split('/')
        .findLast((one) => one.trim() !== '') ??
      '',
  );
}

/** Returns the segments and parameters of a link, each with a pattern that selects it. */
function partsOfLink(link: string, call: Call, capture: string): Source[] {
  const url = URL.parse(link, 'http://host');
  if (url === null) return [];
  const segments = url.pathname.split('/').filter(Boolean);
  const part = (value: string, name: string, kinds: string[], pattern: string): Source => ({
    call,
    value,
    name,
    kinds,
    capture: `${capture} /${pattern}/`,
    type: 'string',
  });
  return [
    ...segments.map((segment, i) => {
      const rest = '/[^/?#]+'.repeat(segments.length - 1 - i);
      return part(
        percentDecoded(segment),
        /\d/.test(segment) || i === segments.length - 1 ? 'id' : '',
        kindsIn(segments[i - 1] ?? ''),
        `^[^?#]*/([^/?#]+)${rest}/?(?:[?#]|$)`,
      );
    }),
    ...[...url.searchParams]
      .filter(([name]) => /^[\w-]+$/.test(name))
      .map(([name, value]) => part(value, name, kindsIn(name), `[?&]${name}=([^&#]*)`)),
  ];
}

function sourcesInJson(call: Call): Source[] {
  const found: Source[] = [];
  const kindsByKey = new Map<string, string[]>();
  const isAboutUser =
    accountRoleOf(call) !== undefined || /\b(me|viewer|profile|whoami)$/.test(call.graphql?.name ?? call.url.pathname);
  const ofRoute = [...kindsOfRoute(call), ...(isAboutUser ? [USER] : [])];
  const visit = (data: unknown, trail: readonly (string | number)[], name: string, kinds: readonly string[]): void => {
    if (found.length > MAX_VALUES || trail.length > MAX_DEPTH) return;
    if (Array.isArray(data)) for (const [i, item] of data.entries()) visit(item, [...trail, i], name, kinds);
    else if (isRecord(data) && !(data instanceof LargeInteger)) {
      const typeName = typeof data['__typename'] === 'string' ? kindsIn(data['__typename']) : [];
      for (const [key, item] of Object.entries(data)) {
        const own = kindsByKey.get(key) ?? kindsIn(key);
        kindsByKey.set(key, own);
        // `item` and `items` may be a wrapper or a kind.
        const inherited =
          own.length === 0 || /^items?$/.test(key) || (trail.length === 1 && call.graphql)
            ? [...kinds, ...typeName]
            : [];
        if (/^[^.[\]{}=/\s]+$/.test(key) && !/^(header|cookie):|^\$$/.test(key))
          visit(item, [...trail, key], key, [...inherited, ...own]);
      }
    } else if (typeof data === 'string' || typeof data === 'number' || data instanceof LargeInteger) {
      const capture = trail.join('.') || '$';
      found.push({
        call,
        value: `${data}`,
        capture,
        trail,
        name,
        kinds,
        type: typeof data === 'string' ? 'string' : 'number',
      });
      if (typeof data === 'string' && /^(https?:\/)?\/\S+$/.test(data)) found.push(...partsOfLink(data, call, capture));
    }
  };
  const text = call.response() ?? '';
  // A response may be only an id or a token.
  visit(parseJson(text, parseExactly) ?? (/^[^\s<]{1,4000}$/.test(text) ? text : undefined), [], 'id', ofRoute);
  return found;
}

export function sourcesOf(call: Call): Source[] {
  const inHeaders = call.responseHeaders.flatMap(([name, value]): Source[] => {
    const base = { call, kinds: kindsIn(name), type: 'string' as const };
    if (!/^[\w-]+$/.test(name)) return [];
    if (name === 'location') return partsOfLink(value, call, 'header:location');
    const [, cookie, content = ''] = (name === 'set-cookie' && /^\s*([\w.-]+)=([^;]*)/.exec(value)) || [];
    if (cookie !== undefined) return [{ ...base, name: cookie, value: content, capture: `cookie:${cookie}` }];
    if (name === 'authorization')
      return [{ ...base, name, value: value.replace(/^\w+ /, ''), capture: `header:${name} /(\\S+)$/` }];
    return /^(x-|etag$)/.test(name) || isCredential(name) ? [{ ...base, name, value, capture: `header:${name}` }] : [];
  });
  return [...sourcesInJson(call), ...inHeaders].filter(({ value }) => value !== '');
}

function kindsOfField({ name, parent = '', place }: Field, call: Call): string[] {
  const own = kindsIn(name);
  if (own.length > 0 || place === 'path') return own;
  const ofParent = kindsIn(parent);
  return ofParent.length > 0 ? ofParent : kindsOfRoute(call);
}

/** Returns 0 if a field does not refer to a source with the same value, and otherwise more for better evidence. */
function fit(field: Field, call: Call, source: Source): number {
  const { name, value, place } = field;
  const isNumber = /^\d+$/.test(value);
  if (isOpaque(value) || name === 'if-match') return 1;
  if (place === 'text') return 0;
  if (place !== 'path' && isCredential(name) && (!isNumber || isCredential(source.name))) return 1;
  const isSameName = place !== 'path' && wordsIn(name).join() === wordsIn(source.name).join();
  if (/^(\w+_)?(version|rev|revision|cursor)$/.test(wordsIn(name).join('_'))) return Number(isSameName);
  if (!isKeyName(source.name)) return 0;
  const kinds = kindsOfField(field, call).flatMap((kind) => (isAccount(kind) ? [kind, USER] : kind));
  const isReference = place === 'path' || isKeyName(name);
  if (isSameName && kindsIn(name).length > 0) return 5;
  if (source.kinds.includes(kinds.at(-1) ?? '')) return kinds.at(-1) === source.kinds.at(-1) ? 5 : 4;
  if (isReference && kinds.some((kind) => source.kinds.includes(kind))) return 3;
  // In `/orders/cancel/1`, the kind is not in the segment before the id.
  const isWrite = changesData(source.call);
  if (
    place === 'path' &&
    isNumber &&
    !name.endsWith('s') &&
    kindsOfRoute(call).some((kind) => source.kinds.includes(kind))
  )
    return 3;
  if (isReference && (isNumber ? Number(value) >= LARGE : /\d/.test(value) || (isWrite && !/^[a-z]+$/.test(value))))
    return /^v\d+$/.test(value) ? 0 : 2;
  // A user's id is the least likely meaning of a role.
  if (place === 'body' && kinds.length > 0 && kinds.every((kind) => ROLES.has(kind)))
    return source.kinds.includes(USER) ? 0.5 : 1;
  // `POST /checkout` does not name the kind of resource that it creates.
  const isAction =
    isWrite && !/s\/?$/.test(source.call.url.pathname) && !source.kinds.includes(USER) && !source.call.graphql;
  return Number(isReference && isAction && kindsIn(source.name).length === 0 && (source.trail?.length ?? 9) <= 2);
}

/** Whether a response has created a value, as opposed to listing it or repeating it from the request. */
function isCreation({ call, value, name, trail = [] }: Source): boolean {
  if (!changesData(call) || /version|rev|etag/i.test(name) || trail.some((key) => typeof key === 'number'))
    return false;
  const isNested = trail.length > (call.graphql ? 4 : 2);
  return (
    !isNested &&
    !fieldsOf(call).some(
      (one) => one.value === value && (one.name === name || (one.place === 'path' && call.method !== 'POST')),
    )
  );
}

export class Sources {
  /** For each value, its sources by meaning: the first that created it, and the latest of the others. */
  private readonly byValue = new Map<string, Map<string, Source>>();
  /** The responses that are not JSON. */
  private readonly pages: Call[] = [];

  add(call: Call): void {
    for (const source of sourcesOf(call)) {
      const known = this.byValue.get(source.value) ?? new Map<string, Source>();
      this.byValue.set(source.value, known);
      const isCreated = isCreation(source);
      const meaning = `${isCreated} ${source.name} ${source.kinds.join()}`;
      if (known.has(meaning) && (isCreated || known.get(meaning)?.call === call)) continue;
      known.delete(meaning);
      known.set(meaning, source);
    }
    const text = call.response() ?? '';
    if (text !== '' && parseJson(text) === undefined) this.pages.push(call);
  }

  /** Whether a response has offered the value, so that the user has probably chosen it and not made it up. */
  has(value: string): boolean {
    return this.byValue.has(value);
  }

  /** Of the sources that fit best, returns the one that created the value, or else the latest. */
  find(field: Field, call: Call): Source | undefined {
    const { value } = field;
    const scored = [...(this.byValue.get(value)?.values() ?? [])].map((source) => ({
      source,
      score: fit(field, call, source),
    }));
    const top = scored.reduce((most, { score }) => Math.max(most, score), 0);
    const best = scored.filter(({ score }) => score > 0 && score === top).map(({ source }) => source);
    const found = best.find(isCreation) ?? best.find((one) => one.call === best.at(-1)?.call);
    if (found !== undefined) return found;
    for (const page of this.pages.slice(-MAX_PAGES).reverse()) {
      const pattern = patternInPage(page.response() ?? '', field);
      if (pattern === undefined) continue;
      const kinds = field.place === 'path' ? kindsIn(field.name) : [];
      return {
        call: page,
        value,
        capture: `/${pattern}/`,
        name: field.place === 'path' ? 'id' : field.name,
        kinds,
        type: 'string',
      };
    }
    return undefined;
  }
}
