/**
 * Finds the credentials in requests, variables and code, so that the run masks them. The rule for a recording also hides every
 * value that looks generated. The author of a scenario chooses such values, and findings need them, so here a value needs the
 * name of a credential or the shape of a token.
 */
import { isRecord } from '../base/objects.ts';
import { snakeCase } from '../base/text.ts';
import { Mask } from './mask.ts';
import { isCredential, isOpaque, isRequestKey, secretsOfField } from './request-values.ts';
import { isSecret, isWords, SECRET_NAME, secretsOf, secretsOfValue, type Secret } from './values.ts';

const MIN_TOKEN = 16;

const PLACEHOLDER = /\{\{[^{}]+\}\}/;
/** A load sends these to be rejected. They hide nothing, and Orrery's messages use them. */
const REJECTED = /^(?:wrong|incorrect|invalid|expired|revoked|unknown|missing|empty|fake|dummy)$/i;
/** These names are also those of business data, such as `session: 'morning'`. */
const AMBIGUOUS = /(?:^|_)(?:session|signature|pin|auth)(?:_id)?$/;
/** An object id has 24 hexadecimal digits. */
const TOKEN = /^(?![\da-f]{24}$)(?=.*\d)(?=.*[A-Za-z]).*[A-Za-z\d]{16}/;

/** The fields of a query, a form, JSON, GraphQL and XML. */
const FIELDS: readonly RegExp[] = [
  /(?:^|[?&])([\w.%[\]-]{1,64})=([^&#\s]+)/g,
  /\b([\w-]{1,64})"?\s{0,8}:\s{0,8}(?:"((?:[^"\\\n]|\\.){1,4000})"|(\d+))/g,
  /<([\w:.-]{1,64})(?: [^<>]*)?>([^<>]+)(?=<\/)/g,
];
const URL_PASSWORD = /(?<=^\w+:\/\/[^\s:/@]{0,200}:)[^\s/]+(?=@)/;

function secretsOfScalar(field: string, value: string): readonly Secret[] {
  const name = snakeCase(field);
  if (isCredential(name) || name.endsWith('passcode'))
    return REJECTED.test(value) || (AMBIGUOUS.test(name) && isWords(value)) ? [] : secretsOfValue(name, value);
  const isToken = value.length >= MIN_TOKEN && isOpaque(value) && (SECRET_NAME.test(name) || TOKEN.test(value));
  return isToken && !isRequestKey(name) ? secretsOfField(name, value) : [];
}

function secretsOfText(name: string, text: string): readonly Secret[] {
  if (/^cookie$/i.test(name))
    return [...text.matchAll(/([^\s=;]+)="?([^\s;"]+)/g)].flatMap(([, key = '', value = '']) =>
      secretsOfText(isOpaque(value) ? 'cookie token' : key, value),
    );
  const value = /authorization$/i.test(name) ? text.replace(/^\w+ +/, '') : text;
  // What surrounds a placeholder, as in `Secret-{{unique}}`, is a credential only if it looks like one.
  const literals = value.split(PLACEHOLDER);
  const own = literals.flatMap((one) => secretsOfScalar(literals.length === 1 ? name : '', one));
  if (literals.length === 1 && own.length > 0 && isCredential(name)) return own;
  const fields = FIELDS.flatMap((pattern) => [...value.matchAll(pattern)]).flatMap(([, key = '', quoted, number]) =>
    secretsOfText(key.replaceAll(/%5[BD]|[[\]]/gi, ' ').trim(), quoted ?? number ?? ''),
  );
  const segments = /^(?:\w+ +|\w+:\/)?\/[^?#\s]*/.exec(value)?.[0].split('/') ?? [];
  const inPath = segments.flatMap((one, i) =>
    isOpaque(one) && SECRET_NAME.test(segments[i - 1] ?? '') && one.length >= MIN_TOKEN
      ? secretsOfField(snakeCase(segments[i - 1] as string), one)
      : [],
  );
  const password = URL_PASSWORD.exec(value)?.[0] ?? '';
  const parts = [...fields, ...inPath, ...secretsOfScalar('password', password)];
  return parts.length > 0 ? parts : own;
}

/** Returns the strings and numbers of a request, each with its key. */
function scalarsOf(data: unknown, name = '', seen = new Set<unknown>()): (readonly [name: string, text: string])[] {
  if (typeof data === 'string' || typeof data === 'number' || data instanceof URL) return [[name, String(data)]];
  if (typeof data !== 'object' || seen.has(data)) return [];
  seen.add(data);
  if (data instanceof Uint8Array) return [[name, Buffer.from(data).toString()]];
  if (Array.isArray(data)) return data.flatMap((item) => scalarsOf(item, name, seen));
  if (!isRecord(data)) return [];
  // The captures of a step are paths, such as `{ token: 'user.token' }`. In `apiKey: { value }`, the parent names the value.
  const isStep = 'request' in data || 'mail' in data;
  return Object.entries(data).flatMap(([key, item]) =>
    isStep && key === 'capture' ? [] : scalarsOf(item, key === 'value' ? name : key, seen),
  );
}

export const credentialsIn = (requests: unknown): Secret[] =>
  scalarsOf(requests).flatMap(([name, text]) => secretsOfText(name, text));

/** Masks the credentials of a load in the error about an invalid option. */
export function maskingErrors<T>(requests: unknown, create: () => T): T {
  try {
    return create();
  } catch (error) {
    throw new Mask().add(credentialsIn(requests)).data(error);
  }
}

/** A variable such as `MAPS_KEY` has no name that a request would use. `PWD` is a folder. */
const KEY_VARIABLE = /(?:^|_)(?:KEY|PAT|DSN|WEBHOOK|SALT|PASSPHRASE)(?:_|$)/i;
const PATH = /^(?:[A-Za-z]:\\|~?\/)[\w. @-]+(?:[\\/:][\w. @-]*)*$/;

/** Returns the user, the host and the segments of the path. */
const namesInUrl = (value: string): readonly string[] =>
  value.includes('://') ? (value.replace(URL_PASSWORD, '').split('?')[0] as string).split(/[:/@]/) : [];

/** Returns the secrets in the environment of a process. A password that is also the name of its user or database hides nothing. */
export function secretsOfVariables(variables: Readonly<Record<string, string | undefined>>): Secret[] {
  const entries = Object.entries(variables).map(([name, value = '']) => ({ name, value: String(value) }));
  const isNamed = ({ name }: Secret): boolean => isCredential(name) || KEY_VARIABLE.test(name);
  const names = entries.flatMap((one) => (isNamed(one) ? [] : [one.value, ...namesInUrl(one.value)]));
  const ordinary = new Set(names.filter(isWords));
  return entries.flatMap((one): readonly Secret[] => {
    const { name, value } = one;
    if (PATH.test(value) && (!isOpaque(value) || !isNamed(one) || /^(OLD)?PWD$/.test(name))) return [];
    const inUrl = value.includes('://')
      ? secretsOfText('', value).map((part) => ({ name, part: part.name, value: part.value }))
      : [];
    const own = isNamed(one) && !REJECTED.test(value) ? secretsOf(name, value, isSecret(name, value)) : [];
    return [...own, ...inUrl].filter((secret) => !ordinary.has(secret.value));
  });
}

/** A field or a variable with a string, in code, JSON or YAML, and any string that is a URL. */
const LITERAL = /([\w$-]{2,64})["']?\s{0,8}[:=]\s{0,8}(["'`])((?:(?!\2)[^\\\n]|\\.){4,4000})\2/g;
const URL_LITERAL = /(?<=["'`])\w+:\/\/[^\s"'`]{1,2000}/g;
/** Simulated systems have tokens and sessions of their own, such as `token: 'first'`. */
const PASSWORD_FIELD = /passw|pwd|secret/i;

const NAME_FIELD = /(?:user|username|database|db)$/i;

/** Returns the credentials that the text of a file states. As among variables, a password that is also a name is none. */
export function credentialsInCode(text: string): Secret[] {
  const literals = Array.from(text.matchAll(LITERAL), ([, name = '', , value = '']) => ({ name, value }));
  const urls = text.match(URL_LITERAL) ?? [];
  const fields = literals.flatMap(({ name, value }) => {
    const isNamed = isCredential(name) || (value.length >= MIN_TOKEN && KEY_VARIABLE.test(snakeCase(name)));
    const isCandidate = isNamed && (PASSWORD_FIELD.test(name) || isOpaque(value)) && !value.includes('${');
    return isCandidate && !REJECTED.test(value) ? secretsOfValue(name, value) : [];
  });
  const inUrls = urls.flatMap((url) => secretsOfText('url', url)).filter(({ value }) => !value.includes('${'));
  const names = literals.flatMap(({ name, value }) => (NAME_FIELD.test(name) ? value : []));
  const ordinary = new Set([...names, ...urls.flatMap(namesInUrl)].filter(isWords));
  return [...fields, ...inUrls].filter(({ value }) => !ordinary.has(value));
}

/** The secrets in the requests of one sender. Their names do not depend on the rest of the run, because repros refer to them. */
export class RequestSecrets {
  /** The requests that have not been examined. */
  readonly pending: unknown[] = [];
  private readonly sender: string;
  private readonly values = new Set<string>();
  private readonly counts = new Map<string, number>();

  constructor(sender: string) {
    this.sender = sender;
  }

  /** Returns the secrets that are new in the pending requests. */
  take(): Secret[] {
    const { values } = this;
    const requests = [...new Set(this.pending.splice(0))];
    const fresh = credentialsIn(requests).filter(({ value }) => !values.has(value) && values.add(value));
    if (fresh.length === 0) return [];
    const literals = scalarsOf(requests).map(([, text]) => text);
    return [...fresh, ...lookalikes(fresh, literals)].map((secret) => this.named(secret));
  }

  private named({ name, part, value }: Secret): Secret {
    const label = [this.sender, name || 'token', part].filter(Boolean).join(' ');
    const count = (this.counts.get(label) ?? 0) + 1;
    this.counts.set(label, count);
    return { name: count === 1 ? label : `${label} ${count}`, value };
  }
}

/**
 * A mask also covers a fragment or another encoding of a secret. Repros store steps and must restore them exactly, so each
 * such text in a load becomes a secret with its own name.
 */
function lookalikes(secrets: readonly Secret[], literals: readonly string[]): Secret[] {
  const mask = new Mask().add(secrets);
  const values = new Set(secrets.map(({ value }) => value));
  const covered = new Set(literals.flatMap((text) => mask.secretsIn(text)));
  return [...covered].filter((value) => !values.has(value)).map((value) => ({ name: 'credential', value }));
}
