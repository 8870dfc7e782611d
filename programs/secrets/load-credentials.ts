/**
 * Finds the credentials in the requests of a load, so that the run masks them. The rule for a recording also hides every
 * value that looks generated. The author of a load chooses such values, and findings need them, so here a value needs the
 * name of a credential or the shape of a token.
 */
import { isRecord } from '../../sim/base/objects.ts';
import { snakeCase } from '../../sim/base/text.ts';
import type { World } from '../../sim/internal.ts';
import { Mask } from './mask.ts';
import { isCredential, isOpaque, isRequestKey, secretsOfField } from './request-values.ts';
import { secretsOf } from './run-secrets.ts';
import { isWords, SECRET_NAME, secretsOfValue, type Secret } from './values.ts';

/** A function can generate a token for every request, and each secret slows the masking down. */
const MAX_SECRETS = 500;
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

/** Returns a function that makes a run mask the credentials of a request, or of a list of them. */
export function credentialMasker(world: World, machine: string): (requests: object) => void {
  const seen = new WeakSet<object>();
  const values = new Set<string>();
  const counts = new Map<string, number>();
  // The names do not depend on the other secrets of the run, because repros refer to them.
  const named = ({ name, part, value }: Secret): Secret => {
    const label = [machine, name || 'token', part].filter(Boolean).join(' ');
    const count = (counts.get(label) ?? 0) + 1;
    counts.set(label, count);
    return { name: count === 1 ? label : `${label} ${count}`, value };
  };
  return (requests) => {
    if (seen.has(requests) || values.size >= MAX_SECRETS) return;
    seen.add(requests);
    const fresh = credentialsIn(requests).filter(({ value }) => !values.has(value) && values.add(value));
    if (fresh.length === 0) return;
    const literals = scalarsOf(requests).map(([, text]) => text);
    secretsOf(world).addSecrets([...fresh, ...lookalikes(fresh, literals)].map(named));
  };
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
