/**
 * Decides which values of an env file or a recording are masked. A program always gets the real values, so a wrong guess
 * costs only readability, and the rule is generous: everything that does not look like an ordinary setting is a secret.
 */

export interface Secret {
  /** The variable, or the name of a file that is one secret. */
  readonly name: string;
  /** Set if it is not the variable's whole value, such as `password` for that of a URL. */
  readonly part?: string;
  readonly value: string;
}

export const MIN_LENGTH = 4;

export const SECRET_NAME: RegExp =
  /PASS|PWD|SECRET|TOKEN|KEY|CRED|SALT|PEPPER|AUTH|HOOK|PRIVATE|SIGNATURE|MNEMONIC|LICEN[CS]E|(?:^|[^A-Z])(?:PW|PAT|PIN|SIG|SEED|OTP)(?![A-Z])/i;
const PASSWORD_NAME = /(?:PASS(?:WORD|WD|CODE)?|PWD?|(?:^|_)PIN|SECRET)$/i;
/** `REDIS_KEY_PREFIX=post:` names no secret, and masking its word would make routes unreadable. */
const PREFIX_NAME = /(?:PREFIX|NAMESPACE)$/i;
const HOST_NAME = /(?:HOSTS?|HOSTNAME|DOMAIN|SERVERS?|BROKERS?|ADDR(?:ESS)?|ENDPOINT|REGION|ZONE|TZ)$/i;
/** These are defaults that hide nothing, and Orrery's own messages use many of them. */
const COMMON =
  /^(?:true|false|null|none|(?:en|dis)abled|password|secret|token|bearer|basic|postgres(?:ql)?|redis|minio(?:admin)?|admin|root|user|guest|test(?:ing)?|example|default|local(?:host)?|development|staging|production|[HRE]S\d{3})$/i;
const QUANTITY = /^[\d.]{1,10} ?(?:ms|[smhdwy]|[kmg]i?b?|(?:second|minute|hour|day)s?)?$/i;
const REFERENCE = /^\$(?:[A-Z_][A-Z\d_]*|\{[^}]*\})$/;
export const URL_START: RegExp = /^[a-z][\w+:-]*:\/\//i;
const PATH = /^(?:\.{0,2}\/[a-z_.-][a-z\d_./-]*|[a-z\d_./-]+\.[a-z]{2,4})$/;
const ADDRESSES = /^(?:[a-z\d.-]+:\d{2,5},?)+$|^[\d.]{7,15}$/;

/** The parts of a URL or a connection string that can be secret, each with its name. */
const PARTS: readonly (readonly [name: string, pattern: RegExp])[] = [
  ['password', /(?<=:\/\/[^\s:/@]{0,200}:)\S+(?=@)|(?<=^[\w.-]{1,64}:)(?!\/\/)\S+(?=@)/g],
  ['user', /(?<=:\/\/)[^\s:/@]+(?=(?::\S*)?@)/g],
  ['path', /(?<=:\/\/[^\s?]{1,300}\/)[^\s/?#@]+/g],
  ['credentials', /(?<=^(?:Bearer|Basic|Token) )\S+/gi],
];
/** The whole path of a webhook is its secret, whatever it looks like. */
const SECRET_URL_NAME = /HOOK|SECRET/i;
const AFTER_ORIGIN = /(?<=^https?:\/\/[^\s/]{1,300}\/)\S+/g;
const PARAMETER = /(?:^|[\s?&;,])([\w.-]{1,64})=([^\s&;,=][^\s&;,]*)/g;

/** Whether a string consists of words and small numbers, as names and sentences do and generated secrets do not. */
export const isWords = (text: string): boolean =>
  text.split(/[\s_.,:/'"-]+/).every((word) => /^(?:[A-Z]?[a-z]{1,14}|[A-Z]{1,10}|v?\d)?$/.test(word));

export function isSecret(name: string, value: string): boolean {
  if (value.length < MIN_LENGTH || COMMON.test(value) || REFERENCE.test(value)) return false;
  if (PASSWORD_NAME.test(name)) return true;
  if (PREFIX_NAME.test(name) && isWords(value)) return false;
  if (QUANTITY.test(value) && !(SECRET_NAME.test(name) && /^\d{8}/.test(value))) return false;
  // A URL keeps its host, which findings need. Its secret parts are masked separately.
  if (URL_START.test(value)) return false;
  if (SECRET_NAME.test(name)) return !(PATH.test(value) && isWords(value) && value.includes('/'));
  if (ADDRESSES.test(value) || (PATH.test(value) && (isWords(value) || !value.includes('/')))) return false;
  if (HOST_NAME.test(name) && /^[\w.,:/-]+$/.test(value)) return false;
  return value.length >= (isWords(value) ? 20 : 8);
}

/** Returns the strings in a JSON text, each with its key. */
function stringsInJson(text: string): readonly (readonly [key: string, value: string])[] {
  const found: [string, string][] = [];
  try {
    JSON.parse(text, (key, value: unknown) => void (typeof value === 'string' && found.push([key, value])));
  } catch {
    // It only starts like JSON.
  }
  return found;
}

/** Returns the text that a value in Base64 stands for, as in Basic credentials or a Kubernetes secret. */
function decodedText(value: string): string | undefined {
  const encoded = /^(?:Basic )?([A-Za-z\d+/_-]{8,}={0,2})$/i.exec(value)?.[1];
  const text = Buffer.from(encoded ?? '', 'base64').toString('latin1');
  return /^[ -~\r\n\t]{6,}$/.test(text) ? text.trim() : undefined;
}

function partsOf(name: string, value: string): readonly (readonly [part: string, value: string])[] {
  if (/^\s*[[{]/.test(value))
    return stringsInJson(value).flatMap(([key, text]) => [
      ...(isSecret(/^\d+$/.test(key) ? name : key, text) ? [[key, text] as const] : []),
      ...partsOf(key, text),
    ]);
  const plain = isSecret(name, value) ? decodedText(value) : undefined;
  const password = /^[^\s:{[]+:(?!\/\/)(.+)$/.exec(plain ?? '')?.[1];
  const isList =
    SECRET_NAME.test(name) &&
    !PREFIX_NAME.test(name) &&
    !URL_START.test(value) &&
    /^[^\s,:]+(?:[,:] ?[^\s,:]+)+$/.test(value);
  return [
    ...PARTS.flatMap(([part, pattern]) => (value.match(pattern) ?? []).map((text) => [part, text] as const)),
    ...(SECRET_URL_NAME.test(name) ? (value.match(AFTER_ORIGIN) ?? []).map((text) => ['secret', text] as const) : []),
    ...[...value.matchAll(PARAMETER)].map(([, key = '', text = '']) => [key, text] as const),
    ...(isList ? value.split(/[,:] ?/).map((text) => ['key', text] as const) : []),
    ...(plain === undefined ? [] : [['decoded secret', plain] as const, ...partsOf(name, plain)]),
    ...(password === undefined ? [] : [['password', password] as const]),
  ].filter(([part, text]) => isSecret(part, text));
}

/** Returns a value, if it is secret, and its secret parts. */
export function secretsOf(name: string, value: string, isWhole: boolean = isSecret(name, value)): readonly Secret[] {
  const counts = new Map<string, number>();
  const parts = partsOf(name, value).map(([part, text]): Secret => {
    const count = (counts.get(part) ?? 0) + 1;
    counts.set(part, count);
    return { name, part: count === 1 ? part : `${part} ${count}`, value: text };
  });
  return isWhole ? [{ name, value }, ...parts] : parts;
}

/** Returns the secrets in a value that is known to be a credential. A default such as `admin` hides nothing. */
export const secretsOfValue = (name: string, value: string): readonly Secret[] =>
  secretsOf(name, value, isSecret('password', value));
