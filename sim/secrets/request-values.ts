/**
 * Applies the rule for env files to the values of a request. A request also carries business data, which findings need,
 * so that stays readable unless its name is that of a secret.
 */
import { snakeCase } from '../base/text.ts';
import { isSecret, isWords, SECRET_NAME, secretsOf, type Secret } from './values.ts';

/** A longer word is the content of a file, and would make every search for secrets slow. */
const MAX_LENGTH = 8_000;

/** These only contain the name of a secret. */
const LOOKALIKE =
  /author(?!i[sz])|key(?:word|board)|passenger|credit(?!_card)|(?:sort|order|group|partition|routing)_key/g;
const ID_NAME = /(?<!client|app|application)(?:^|_)(?:ids?|uuid|sku|slug)$/;
const TEXT_NAME = /(?:name|title|label|subject|description|summary|text|body|content|message|comment|note|reason)s?$/;
/** A card number has more digits than a phone number or a time in milliseconds. */
const NUMBER = /^[-+(]*(?:\d[ ()-]*){1,13}$|^-?\d+\.\d+$/;
const DATE = /^\d{4}-\d\d-\d\d(?:[T ][\d:.]+(?:Z|[+-][\d:]+)?)?$/;
const CODE = /^[A-Z]{1,4}\d{1,8}[A-Z]{0,2}$/;
const EMAIL = /^[^\s@/:]+@[\w.-]+\.[a-z]{2,}$/i;
const WORD = /^(?:\p{Lu}?\p{Ll}{2,18}(?:\p{Lu}\p{Ll}{1,14}){0,3}|\p{Lu}{1,14}|[\p{Lo}\p{Lm}\p{M}]+|\p{L}?\d{0,6})$/u;
const PASSPHRASE = /^(?=.{20})(?:[a-z]+(?: [a-z]+){3,}|[A-Za-z\d]+(?:[-_.][A-Za-z\d]+){3,})$/;
const XML_ELEMENT = /<([\w:.-]{1,64})(?: [^<>]*)?>([^<>]+)(?=<\/)/g;

/** Whether a value looks generated, so that it cannot occur twice by chance. */
export const isOpaque = (value: string): boolean =>
  /^[\w.~+/=%:|$-]{8,}$/.test(value) &&
  !/^\d{4}-\d\d-\d\d(T|$)|^\w+:\/\/|^\/[a-z]+\/|^[\d.:-]{1,14}$/.test(value) &&
  (/\d/.test(value) || (value.length >= 12 && !isWords(value.replace(/(?<=[a-z]{2})(?=[A-Z][a-z]{2})/g, ' '))));

export const isCredential = (name: string): boolean =>
  /passw|pwd|secret|[cx]srf|(^|_)(pass|token|jwt|authorization|auth|credentials?|session|sid|otp|pin|signature|cv[cv]|card_number|(api|access|private|app|admin)_?key)(_id)?$|^x_(?!idem).*key$/.test(
    snakeCase(name),
  );

/** Whether a name is that of a key which a client makes for one request. */
export const isRequestKey = (name: string): boolean =>
  /idempoten|nonce|dedup|(request|correlation|trace|mutation|operation|transaction|message|event|client)_(id|key|uuid)$/.test(
    snakeCase(name),
  );

function isBusinessData(name: string, value: string): boolean {
  if (SECRET_NAME.test(name)) return false;
  if (value.length > MAX_LENGTH || ID_NAME.test(name)) return true;
  if ([NUMBER, DATE, CODE, EMAIL].some((pattern) => pattern.test(value))) return true;
  if (/^[\d -]+$/.test(value)) return false;
  if (PASSPHRASE.test(value) && !TEXT_NAME.test(name)) return false;
  return isText(value) || value.split(/[_.,:;/+=&?'’、。，-]/).every((word) => WORD.test(word));
}

/** The words of prose or markup are checked one by one. */
const isText = (value: string): boolean => /\s|^[[{<]/.test(value);

/** Returns the secrets in a value of a request. `field` is its name in snake case. */
export function secretsOfField(field: string, value: string): readonly Secret[] {
  const name = field.replaceAll(LOOKALIKE, 'name');
  const isWhole = !isBusinessData(name, value) && isSecret(name, value);
  const own =
    value.length > MAX_LENGTH && !isWhole && !isText(value)
      ? []
      : secretsOf(name, value, isWhole).filter(
          ({ part, value: text }) => part === undefined || !isBusinessData(part.replaceAll(LOOKALIKE, 'name'), text),
        );
  if (isWhole || !isText(value)) return own;
  const words = value.split(/[.,:;!?]?(?:[\s"<>()[\]{}\\]|$)/);
  return [
    ...own,
    ...[...value.matchAll(XML_ELEMENT)].flatMap(([, tag = '', text = '']) => secretsOfField(tag.toLowerCase(), text)),
    ...[...new Set(words)].flatMap((word) => secretsOfField('text', word)),
  ];
}
