/** The schemas to try for a field of which only the name is known. They decide the order of trials, and no verdict. */
import { snakeCase } from '../../../sim/base/text.ts';
import type { FieldRead } from '../observation/base/observation.ts';
import type { Fields } from '../openapi/api.ts';
import type { Column } from '../openapi/catalogue.ts';
import { referredKind, stem } from '../openapi/names.ts';
import type { Route } from '../openapi/routes.ts';
import { typeOf } from '../openapi/schema.ts';
import { nameOf } from './schemas.ts';

/** Undefined leaves the field out. */
export type Candidate = Fields | undefined;

/** A word that suits the name, or the key of the resource that the name refers to. */
const ANY: Fields = {};
const INTEGER: Fields = { type: 'integer' };
export const SMALL: Fields = { type: 'integer', maximum: 20 };
const LARGE: Fields = { type: 'integer', minimum: 1000 };
const FLAG: Fields = { type: 'boolean' };
const OBJECT: Fields = { type: 'object' };
const TIME: Fields = { type: 'string', format: 'date-time' };
const DAY: Fields = { type: 'string', format: 'date' };
const DIGITS: Fields = { type: 'string', format: 'numeric' };
const WORDS: Fields = { type: 'array', items: {}, minItems: 2 };
const KEYS: Fields = { type: 'array', items: {} };
const OBJECTS: Fields = { type: 'array', items: OBJECT };

export const CREDENTIAL: RegExp = /e-?mail$|passw|^(user_?name|login|identifier)$/i;
export const ROLE: RegExp = /^(user_?)?role$/i;
export const SET_BY_SERVER = /^(id|version|(created|updated|deleted)_(at|on|by))$/;

const BY_NAME: readonly (readonly [RegExp, readonly Fields[]])[] = [
  [/^(is|has|can|allow)_|(^|_)(active|enabled|completed|done|published|public|private|approved)$/, [FLAG, ANY]],
  [/(^|_)(date|day|dob)(_|$)|^check_?(in|out)$/, [DAY, TIME]],
  [/(^|_)(at|time|start|end|deadline|until)$/, [TIME, { type: 'string', pattern: '^1[0-5]:00$' }, INTEGER]],
  [
    /(^|_)(amount|price|cost|total|number_of|num|quantity|qty|stock|count|balance|capacity|rating|score|stars|points|credits?|age|year|limit|duration|cents|max|min|weight|discount|percent|fee|delta|value|units|guests|days|minutes|seconds|ms|lat|lng|latitude|longitude)(_|$)/,
    [INTEGER, SMALL, LARGE, DIGITS, ANY],
  ],
  [/(^|_)(seats|tickets)$/, [INTEGER, KEYS, SMALL, OBJECTS]],
  [/(^|_)(items|lines|products|entries|cart)$/, [OBJECTS, KEYS]],
  [/^(data|payload|metadata|settings|config|attributes)$/, [OBJECT, ANY]],
  [/(?<!s|u|note|detail|comment|remark|alia)s$|_list$/, [WORDS, OBJECTS, INTEGER, ANY]],
];

function byName(name: string, kind: string): readonly Fields[] {
  const words = snakeCase(name);
  if (referredKind(name) !== undefined)
    return words.endsWith('s') ? [KEYS, WORDS] : [ANY, INTEGER, { type: 'string' }, { type: 'string', format: 'uuid' }];
  const usual = stem(name) === kind && kind === 'user' ? [OBJECT, ANY] : [ANY, INTEGER, OBJECT, FLAG, WORDS];
  return BY_NAME.find(([pattern]) => pattern.test(words))?.[1] ?? usual;
}

/** `column` has the field's name. */
export function candidatesFor(
  { path, reader }: Pick<FieldRead, 'path' | 'reader'>,
  route: Route,
  column: Column | undefined,
): Candidate[] {
  const name = nameOf(path);
  const words = snakeCase(name);
  if (CREDENTIAL.test(name)) return [ANY];
  if (/idempotency|request_id$/.test(words)) return [{ type: 'string', format: 'uuid' }, undefined];
  const literals = column?.schema['enum'] === undefined ? (reader?.literals() ?? []) : [];
  if (ROLE.test(name)) return [{ enum: column?.schema['enum'] ?? [...new Set([...literals, 'admin', 'user'])] }];
  const named = byName(name, route.kind);
  // A JSON column may hold anything, and a key keeps the type that responses give it.
  const isTyped = column !== undefined && typeOf(column.schema) !== 'object' && referredKind(name) === undefined;
  const isNumber = isTyped && /integer|number/.test(typeOf(column.schema));
  const others = isTyped ? named.filter((one) => one !== ANY && !(isNumber && one === INTEGER)) : named;
  const all = [...new Set([...(isTyped ? [column.schema] : []), ...(isNumber ? [SMALL] : []), ...others])];
  if (literals.length > 0) all.splice(typeOf(all[0] ?? ANY) === 'string' ? 0 : 1, 0, { enum: literals });
  const hasDefault = route.creates && words === 'status' && column?.isRequired === false;
  const isManaged = SET_BY_SERVER.test(words) && (words !== 'id' || route.creates || route.isItem);
  const isUnusual = path.length === 2 && (hasDefault || isManaged);
  return isUnusual ? [undefined, ...all] : [all[0], ...all.slice(1, 3), undefined, ...all.slice(3)];
}

/** Middleware reads these of every request, and the session or the transport sets some of them. */
export const USUAL_HEADER: RegExp =
  /^(accept|access-control|content|if|sec|cf|x-(forwarded|b3|amzn|http|method|cluster|appengine|datadog))\b|^(host|origin|referr?er|cookie|connection|upgrade|range|expect|pragma|forwarded.*|via|te|baggage|user-agent|cache-control|transfer-encoding|x-requested-with|x-no-compression)$|-ip$|trace|correlation|request-id|lang|version|token|auth|jwt|api-?key|signature|secret|[cx]srf/i;
