/** Decides, request by request, which recorded values become placeholders, and where each placeholder gets its value. */
import { snakeCase, UUID_PATTERN } from '../../../sim/base/text.ts';
import { isCredential, isOpaque, isRequestKey } from '../../../sim/secrets/request-values.ts';
import { normalise, stem } from '../openapi/names.ts';
import { SECRET } from '../sessions/mail.ts';
import type { HttpMailStep } from '../sessions/options.ts';
import { BUILT_IN_PLACEHOLDERS } from '../sessions/settings.ts';
import { scalarsIn } from '../sessions/template.ts';
import { accountRoleOf, identityIn, identityPartOf, isEmail, isOtherAccount, type IdentityPart } from './accounts.ts';
import { changesData, type Call } from './calls.ts';
import { wordsOf, type Field } from './fields.ts';
import { RecordedValues } from './recorded-values.ts';
import { isKeyName, patternLike, UUID, variationOf, wordsIn } from './shapes.ts';
import { Sources, type Source } from './sources.ts';
import { parseJson } from '../../../sim/base/values/json-text.ts';

/** The parts of a step that linking adds. */
export interface Additions {
  readonly set: Record<string, string | readonly [string, string]>;
  readonly capture: Record<string, string>;
  /** The steps that precede it. */
  readonly mail: HttpMailStep[];
}

export interface LinkOptions {
  /** The first sign-up or login. */
  readonly first: Call | undefined;
  /** The placeholders that replace the parts of its identity. There are none if the recorded account is used. */
  readonly identity: Partial<Record<IdentityPart, string>>;
  /** The names of the user's fixed values. */
  readonly fixed: readonly string[];
  /** Whether a login other than the recorded one provides `{{token}}`. */
  readonly hasToken: boolean;
}

export const TOKEN_HEADER = /^(x-)?(authorization|((access|auth|session)-)?token)$/;

/** A value that the client made up, and the request that first has it. */
interface Own {
  readonly name: string;
  readonly since: number;
}

export class Linker {
  readonly recorded: RecordedValues = new RecordedValues();
  /** The cookies that responses have set. */
  readonly cookieNames = new Set<string>();
  private readonly calls: readonly Call[];
  private readonly options: LinkOptions;
  private readonly sources = new Sources();
  private readonly additions = new Map<Call, Additions>();
  private readonly own = new Map<string, Own>();
  /** The generated values that the client had before any response. Their echoes are no sources. */
  private readonly constants = new Set<string>();
  private readonly names: Set<string>;
  /** The last suffix of each name. */
  private readonly suffixes = new Map<string, number>();
  private readonly uuidCounts = new Map<string, number>();
  /** The requests that use `{{uuid}}` directly. It has one value in a request. */
  private readonly withUuid = new Set<Call>();

  constructor(calls: readonly Call[], options: LinkOptions) {
    this.calls = calls;
    this.options = options;
    this.names = new Set([...BUILT_IN_PLACEHOLDERS, 'token', ...options.fixed]);
    for (const { url, headers, body } of calls)
      for (const word of JSON.stringify([url, [...headers], body]).match(new RegExp(UUID_PATTERN, 'g')) ?? [])
        this.uuidCounts.set(word, (this.uuidCounts.get(word) ?? 0) + 1);
    const recorded = options.first === undefined ? {} : identityIn(options.first);
    for (const part of ['email', 'username'] as const) {
      const name = options.identity[part];
      if (name !== undefined && recorded[part] !== undefined) this.own.set(keyOf(recorded[part]), { name, since: 0 });
    }
  }

  additionsTo(call: Call): Additions {
    if (!this.additions.has(call)) this.additions.set(call, { set: {}, capture: {}, mail: [] });
    return this.additions.get(call) as Additions;
  }

  /** Makes the response to a request available to the later ones. */
  received(call: Call): void {
    this.sources.add(call);
    for (const [name, value] of call.responseHeaders)
      if (name === 'set-cookie') this.cookieNames.add(value.replace(/=.*/, '').trim());
  }

  /** Returns the template for a field, or undefined if the recorded value stays. */
  replace(field: Field, call: Call): string | undefined {
    const { value, place, name, type } = field;
    if (value === '') return undefined;
    const fixed =
      place !== 'path' && this.options.fixed.find((one) => normalise(one) === normalise(name) && name !== '');
    if (fixed) return `{{${fixed}}}`;
    // The second copy of a password may be called anything, such as `confirm`.
    const isCopy = /confirm|repeat|again|verif/i.test(name) && value === identityIn(call).password;
    if (identityPartOf(field) === 'password' || isCopy) return this.password(field, call);
    const typed = (placeholder: string, has: string = 'string'): string =>
      `{{${placeholder}${type === undefined || type === has ? '' : `|${type}`}}}`;
    const own = this.own.get(keyOf(value));
    if (own !== undefined && mayRepeat(field)) return typed(own.name);
    const source = this.constants.has(value) ? undefined : this.sources.find(field, call);
    const isToken = place === 'header' && TOKEN_HEADER.test(name);
    if (source !== undefined) return typed(isToken ? this.captureToken(source) : this.capture(source), source.type);
    if (isToken && this.options.hasToken) return '{{token}}';
    if (isToken && /^Basic /i.test(call.headers.get(name) ?? '')) return this.basic(field, call);
    if (/[cx]srf/i.test(name) && place !== 'path') return '{{session.csrf}}';
    if (place === 'text')
      return isOpaque(value) && value.startsWith('eyJ') ? this.credential('token', value) : undefined;
    const made = this.fromMail(field, call) ?? this.madeUp(field, call);
    if (made !== undefined) return typed(made);
    if (isOpaque(value)) this.constants.add(value);
    const isAccountName = identityPartOf(field) === 'email' && accountRoleOf(call) === 'login';
    // Stored repros name these placeholders. Any other secret is found by `protect`.
    const isSecret = isCredential(name)
      ? place !== 'path' || isOpaque(value)
      : value.startsWith('eyJ') || (name === 'key' && isOpaque(value));
    return (isSecret || isAccountName) && type !== 'number' ? this.credential(name, value) : undefined;
  }

  /** Returns the template for a cookie that the page has made from a response. */
  cookie(name: string, value: string, call: Call): { readonly source: Source; template(): string } | undefined {
    const source = this.sources.find({ name, value, place: 'header' }, call);
    return source && { source, template: () => `{{${this.capture(source)}}}` };
  }

  /** The session sends `token` with every request, so a second user's token needs another name. */
  captureToken(source: Source, isOnlyOne = false): string {
    const { first } = this.options;
    if (!isOnlyOne && first !== undefined && isOtherAccount(source.call, first)) return this.capture(source);
    const { capture } = this.additionsTo(source.call);
    return (capture['token'] ??= source.capture) === source.capture ? 'token' : this.capture(source);
  }

  private capture(source: Source): string {
    const { capture } = this.additionsTo(source.call);
    const selector = this.selectorOf(source);
    const known = Object.keys(capture).find((name) => capture[name] === selector && name !== 'token');
    const isPlain = /^_?(id|uuid|slug|key|code)?$/.test(source.name);
    const name = known ?? this.freeName(isPlain ? `${kindName(source)} ${source.name || 'id'}` : source.name);
    capture[name] = selector;
    return name;
  }

  /** Other users add to a list too, so an item is selected by a value that this session made up, if it has one. */
  private selectorOf({ trail, capture, call }: Source): string {
    if (trail === undefined || !trail.some((key) => typeof key === 'number')) return capture;
    let data = parseJson(call.response() ?? '');
    const keys = trail.map((key) => {
      data = (data as Record<string, unknown>)[key];
      const tests = (typeof key === 'number' ? scalarsIn(data) : []).flatMap(([path, value]) => {
        const own =
          typeof value === 'string' && /^[a-z_]\w*(\.[a-z_]\w*)?$/i.test(path) ? this.own.get(keyOf(value)) : undefined;
        return own !== undefined && own.since <= this.calls.indexOf(call) ? [{ path, ...own }] : [];
      });
      const [test] = tests.sort((a, b) => b.since - a.since);
      return test === undefined ? `.${key}` : `[${test.path}={{${test.name}}}]`;
    });
    return keys.join('').replace(/^\./, '');
  }

  private freeName(words: string): string {
    const base =
      wordsIn(words)
        .join('_')
        .replace(/\W/g, '')
        .replace(/_(.)/g, (_all, letter: string) => letter.toUpperCase()) || 'value';
    let name = base;
    let suffix = this.suffixes.get(base) ?? 1;
    while (this.names.has(name)) name = `${base}.${++suffix}`;
    this.suffixes.set(base, suffix);
    this.names.add(name);
    return name;
  }

  private define(field: Field, call: Call): string {
    const name = this.freeName(field.place === 'path' ? `${field.name} id` : field.name);
    this.own.set(keyOf(field.value), { name, since: this.calls.indexOf(call) });
    return name;
  }

  private credential(label: string, value: string): string {
    return this.recorded.credential(label, value, () => this.freeName(`${label} value`));
  }

  private password({ name, value }: Field, call: Call): string {
    const { first, identity } = this.options;
    const isOwn = first !== undefined && value === identityIn(first).password && !isOtherAccount(call, first);
    return isOwn && identity.password !== undefined ? `{{${identity.password}}}` : this.credential(name, value);
  }

  private basic({ name, value }: Field, call: Call): string {
    const [, user = '', password = ''] = /^([^:]*):(.*)/s.exec(Buffer.from(value, 'base64').toString()) ?? [];
    const own = this.own.get(keyOf(user));
    if (own === undefined) return this.credential(name, value);
    const secret = this.password({ name: 'password', value: password, place: 'body' }, call);
    this.additionsTo(call).set['recorded.basic'] = `{{${own.name}}}:${secret}`;
    return '{{recorded.basic|base64}}';
  }

  /** A secret in a confirmation that no response produced must have come by mail. */
  private fromMail(field: Field, call: Call): string | undefined {
    const { name, value, place } = field;
    const isNamed =
      place === 'path'
        ? isOpaque(value) || /^\d{4,}$/.test(value)
        : place !== 'header' && (SECRET.test(name) || name === 't');
    if (!isNamed || value.length < 4) return undefined;
    const role = accountRoleOf(call);
    const isExpected =
      role === 'confirm' || /_(reset|invit)/.test(wordsOf(call)) || (role === 'login' && /code|otp/i.test(name));
    const earlier = isExpected ? this.calls.slice(0, this.calls.indexOf(call)) : [];
    const email = earlier.flatMap((one) => (changesData(one) && identityIn(one).email) || []).at(-1);
    if (email === undefined) return undefined;
    const recipient = this.own.get(keyOf(email));
    const placeholder = this.define({ ...field, place: 'body', name: 'mailCode' }, call);
    this.additionsTo(call).mail.push({
      mail: recipient === undefined ? this.credential('email', email) : `{{${recipient.name}}}`,
      capture: { [placeholder]: `(?<![\\w#-])(${patternLike(value)})(?![\\w@-])` },
    });
    return placeholder;
  }

  /**
   * Returns the placeholder for a value that each user needs a new one of. A recording cannot show whether `sku` names
   * a new product or an existing one, so the step falls back to the recorded value if the service rejects the new one.
   */
  private madeUp(field: Field, call: Call): string | undefined {
    const { name, value, place } = field;
    const role = accountRoleOf(call);
    const isForRequest = isRequestKey(name) && place !== 'path';
    const isUuid = UUID.test(value);
    if (!isForRequest && ((this.sources.has(value) && field.type !== 'number') || this.constants.has(value)))
      return undefined;
    if (isCredential(name) && place !== 'path' && !(isUuid && /session/i.test(name))) return undefined;
    if (role !== undefined && role !== 'signUp' && !isForRequest) return undefined;
    const isCreating = call.graphql ? !/^(update|delete|remove)/.test(call.graphql.name) : call.method === 'POST';
    const mayBeNew = changesData(call) && (isUuid || (place === 'body' && (isCreating || !isKeyName(name))));
    if (!isForRequest && !mayBeNew && !(isUuid && place === 'header')) return undefined;
    const template = isUuid ? '{{uuid}}' : variationOf(field);
    if (template === undefined) return undefined;
    const isCertain = isUuid && isForRequest;
    if (isCertain && this.uuidCounts.get(value) === 1 && !this.withUuid.has(call)) {
      this.withUuid.add(call);
      return 'uuid';
    }
    const placeholder = this.define(field, call);
    const isOtherEmail = role === 'signUp' && isEmail(value);
    // A variation keeps the start of the recorded value.
    const protect = (text: string): string => this.recorded.protect({ name, value, place: 'body' }, text);
    const varied = protect(template);
    const fallback = (): string =>
      isOpaque(value) && /key|session/i.test(name) ? this.credential(name, value) : protect(value);
    this.additionsTo(call).set[placeholder] = isCertain || isOtherEmail ? varied : [varied, fallback()];
    return placeholder;
  }
}

const keyOf = (value: string): string => (isEmail(value) ? value.toLowerCase() : value);

/** Whether a field that has a made-up value means that value. A user may be called `admin`, like a role or a route. */
function mayRepeat({ value, place, name }: Field): boolean {
  if (isOpaque(value) || isEmail(value)) return true;
  if (place === 'text' || /(^|_)(role|type|kind|status|state|sort|order_by)s?$/.test(snakeCase(name))) return false;
  if (place === 'path') return !/^(api|v\d+)?$/.test(name) || /\d/.test(value);
  return !/^\d{1,3}$/.test(value) || isKeyName(name);
}

/** Returns the singular of the word before an id: `order` for `data.orders.0.id`, and for `id` of `POST /orders`. */
function kindName({ trail = [], call, kinds }: Source): string {
  const words = [...wordsIn(call.graphql?.name ?? call.url.pathname), ...trail.flatMap((key) => wordsIn(`${key}`))];
  const word = words.findLast((one) => kinds.includes(stem(one)) && !/^items?$/.test(one)) ?? kinds.at(-1) ?? '';
  return word.replace(/ies$/, 'y').replace(/(?<![su])s$/, '');
}
