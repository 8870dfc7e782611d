/** Builds JSON Schemas from the rules of validators, which largely share their names. */
import type { Fields } from '../../openapi/api.ts';
import { keywordsOfRule } from '../../openapi/errors/format-names.ts';
import { asFields, asNumber, type Property } from '../../openapi/schema.ts';

/** A schema may contain itself. */
export const MAX_DEPTH = 5;

/** The name of a rule, and its arguments. */
export type Rule = readonly [name: string, first?: unknown, second?: unknown];

export const objectOf = (properties: readonly Property[]): Fields => ({
  type: 'object',
  properties: Object.fromEntries(properties.map(({ name, schema }) => [name, schema])),
  required: properties.filter(({ required }) => required).map(({ name }) => name),
});

/** Returns the members of a list or of a TypeScript enum, which also maps its numbers back to their names. */
export function choicesIn(given: unknown): unknown[] {
  const values = Object.values(given ?? {}) as unknown[];
  const members = Array.isArray(given)
    ? values
    : values.filter((one) => typeof asFields(given)[String(one)] !== 'number');
  return members.filter((one) => one !== '' && ['string', 'number', 'boolean'].includes(typeof one));
}

function bounds(type: unknown, least: unknown, most: unknown): Fields {
  const suffix = type === 'array' ? 'Items' : type === 'string' ? 'Length' : 'imum';
  return { [`min${suffix}`]: asNumber(least), [`max${suffix}`]: asNumber(most) };
}

function keywordsOf([rule, first, second]: Rule, type: unknown): Fields {
  const { min = first, max = second, gt } = asFields(first);
  const name = rule.replace(/^is(?=[A-Z])|_/g, '').toLowerCase();
  const sized = type === 'array' ? type : 'string';
  switch (name) {
    case 'string':
    case 'object':
      return { type: name };
    case 'array':
      return { type: name, ...bounds(name, min, max) };
    case 'int':
    case 'safeint':
    case 'float':
      return { type: 'integer', ...bounds('integer', min, max), exclusiveMinimum: gt };
    case 'min':
      return { type: type ?? 'integer', ...bounds(type, first, undefined) };
    case 'max':
      return { type: type ?? 'integer', ...bounds(type, undefined, first) };
    case 'minlength':
    case 'arrayminsize':
      return bounds(name === 'minlength' ? sized : 'array', first, undefined);
    case 'maxlength':
      return bounds(sized, undefined, first);
    case 'length':
      return bounds(sized, min, max);
    case 'greater':
      return { exclusiveMinimum: asNumber(first) };
    case 'less':
      return { exclusiveMaximum: asNumber(first) };
    case 'positive':
      return { type: type ?? 'integer', exclusiveMinimum: 0 };
    case 'negative':
      return { type: type ?? 'integer', exclusiveMaximum: 0 };
    case 'multiple':
    case 'multipleof':
      return { multipleOf: asNumber(first) };
    case 'regex':
    case 'pattern':
    case 'matches':
      return { type: 'string', pattern: String(first).replace(/^\/(.*)\/[a-z]*$/s, '$1') };
    case 'in':
    case 'enum':
      return { enum: choicesIn(first) };
    case 'equals':
      return { enum: choicesIn([first]) };
    case 'latitude':
    case 'longitude':
      return { type: 'number' };
    case 'datestring':
      return keywordsOfRule('datetime');
    case 'numberstring':
      return keywordsOfRule('numeric');
    default:
      return keywordsOfRule(rule);
  }
}

export function withRules(base: Fields, rules: readonly Rule[]): Fields {
  const schema: Record<string, unknown> = { ...base };
  for (const rule of rules)
    for (const [keyword, value] of Object.entries(keywordsOf(rule, schema['type'])))
      if (value !== undefined) schema[keyword] = value;
  return schema;
}

/** Returns the schema for the name of a type, or an empty one if JSON has no such type. */
export function schemaOfType(name: string): Fields {
  if (name === 'date') return { type: 'string', format: 'date-time' };
  return /^(string|number|boolean|array|object)$/.test(name) ? { type: name } : {};
}
