/** Builds and reads the JSON Schema of a part of a request by the paths of its fields. */
import { isRecord } from '../../../sim/base/objects.ts';
import { ITEM, type FieldPath } from '../observation/base/observation.ts';
import type { Fields, RequestData } from '../openapi/api.ts';
import { asFields, asList, flatten } from '../openapi/schema.ts';

/** Combines two schemas without cycles. The keywords of `later` win. */
export function merged(earlier: Fields = {}, later: Fields = {}): Fields {
  const both = (first: unknown, second: unknown): Fields => merged(asFields(first), asFields(second));
  const own = asFields(earlier.properties);
  const added = Object.entries(asFields(later.properties)).map(([name, one]) => [name, both(own[name], one)] as const);
  const required = [...new Set([...asList(earlier.required), ...asList(later.required)])];
  return {
    ...earlier,
    ...later,
    ...(later.properties !== undefined && { properties: { ...own, ...Object.fromEntries(added) } }),
    ...(isRecord(later.items) && { items: both(earlier.items, later.items) }),
    ...(required.length > 0 && { required }),
  };
}

/** Returns a schema that has only one field. */
export function withField([name, ...rest]: readonly string[], leaf: Fields, isRequired: boolean): Fields {
  if (name === undefined) return leaf;
  const inner = withField(rest, leaf, isRequired);
  if (name === ITEM) return { type: 'array', items: inner };
  return {
    type: 'object',
    properties: { [name]: inner },
    ...(isRequired && rest.length === 0 && { required: [name] }),
  };
}

export function schemaAt(schema: unknown, [name, ...rest]: readonly string[]): Fields | undefined {
  if (!isRecord(schema)) return undefined;
  const flat = flatten(schema);
  return name === undefined ? flat : schemaAt(name === ITEM ? flat.items : asFields(flat.properties)[name], rest);
}

export const valueAt = (sent: RequestData, path: FieldPath): unknown =>
  path.reduce((value: unknown, name) => (name === ITEM ? asList(value)[0] : asFields(value)[name]), sent);

export const nameOf = (path: readonly string[]): string => path.findLast((name) => name !== ITEM) as string;
