/** Classifies recorded values by their shape and their names. */
import { snakeCase, UUID_PATTERN } from '../../../sim/base/text.ts';
import { isOpaque, isRequestKey } from '../../../sim/secrets/request-values.ts';
import { stem } from '../openapi/names.ts';
import type { Field } from './fields.ts';

export const UUID: RegExp = new RegExp(`^${UUID_PATTERN}$`);

const KEY_WORD = /^(ids?|uuid|uid|guid|pk|slug|key|code?|sku|no|nr|num|number|ref|reference|handle|username)$/;

export const wordsIn = (name: string): string[] => snakeCase(name).split('_').filter(Boolean);

/** Whether a name is that of a key, such as `id`, `productIds`, `part_no` or `cod_prod`. */
export function isKeyName(name: string): boolean {
  const words = wordsIn(name);
  return KEY_WORD.test(words.at(-1) ?? '') || /^(id|cod)$/.test(words[0] ?? '');
}

/** These words name no kind of resource. */
const FILLER =
  /^(api|v\d+|graphql|data|results?|edges|nodes?|rows|list|records|payload|content|input|variables|where|connect|filter|create|add|new|get|all|my|by|update|delete|\d+)$/;

/** Returns the stems of the words that name a kind of resource: `order` and `item` for `orderItemIds`. */
export const kindsIn = (name: string): string[] =>
  wordsIn(name)
    .filter((word) => !KEY_WORD.test(word) && !FILLER.test(word))
    .map(stem);

const classOf = (character: string): string =>
  /\d/.test(character) ? '9' : /[A-Z]/.test(character) ? 'A' : /[a-z]/.test(character) ? 'a' : character;

/** Keeps the format of a code: it replaces the last digits, or else the last letters. */
function sameFormat(value: string): string | undefined {
  if (/^[\da-f]{12,}$/.test(value)) return `${value.slice(0, -10)}{{uuid|like ffffffffff}}`;
  const tail = (
    isOpaque(value) && /[a-z]/i.test(value.slice(-4)) ? /[a-z\d]{1,8}$/i : /(\d[ .-]?){0,5}\d$|[a-z]{1,6}$/i
  ).exec(value);
  if (tail === null) return undefined;
  const shape = [...tail[0]].map(classOf).join('');
  return `${value.slice(0, tail.index)}{{uuid|like ${/^9{1,2}$/.test(shape) ? '99999' : shape}}}`;
}

/** Returns a template for new values of a field that a service may require to be unique. */
export function variationOf({ name, value, type }: Field): string | undefined {
  const words = snakeCase(name);
  if (value === '' || value.includes('{') || value.length > 200) return undefined;
  if (type === 'number') return words === 'id' ? '{{uuid|like 99999999}}' : undefined;
  if (/^[^\s@/:]+@[\w.-]+$/.test(value)) return value.replace('@', '{{unique}}@');
  if (/^(?!(first|last|given|family|file|operation)_)(\w+_)?(name|title|label)$/.test(words) && words !== 'user_name')
    return `${value}${value.includes(' ') ? ' ' : ''}{{unique}}`;
  if (/(^|_)(slug|alias|handle|user_?name|nickname|login|subdomain|custom_?url|url_?key|permalink)$/.test(words))
    return `${value}{{uuid|like aaaaa}}`;
  const isCode =
    /^(id|key|code|sku|ref|reference|number|isbn|nonce)$|(^|_)(phone|mobile|serial|idempotency|external|barcode|plate)(_|$)|_(sku|ref|reference)$|^(order|invoice|account|part|tracking)_(number|no|code)$/;
  return isCode.test(words) || (isOpaque(value) && isRequestKey(name)) ? sameFormat(value) : undefined;
}

/** Returns a regular expression for values of the same shape, to find a code in a message. */
export function patternLike(value: string): string {
  const { length } = value;
  if (UUID.test(value)) return UUID_PATTERN;
  if (/^\d+$/.test(value)) return `\\d{${length}}`;
  if (length < 16)
    return value === value.toUpperCase()
      ? `[A-Z\\d]{${length}}`
      : `(?=[a-z]*[\\dA-Z])(?![A-Z][a-z]+\\b)[\\w-]{${length}}`;
  if (value.includes('.')) return `[\\w-]+(?:\\.[\\w-]+){${value.split('.').length - 1}}(?<=[\\w.-]{${length >> 1}})`;
  return /[+/=]/.test(value) ? `[\\w+/%]{${length - 2},}=*` : `[\\w-]{${length}}`;
}
