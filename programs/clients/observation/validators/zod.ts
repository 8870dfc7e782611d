/** Zod 3 and 4. */
import type { Fields } from '../../openapi/api.ts';
import { asFields, asList, asText } from '../../openapi/schema.ts';
import { at, watchedFunction, watchMethod, watchProperty } from '../base/hooks.ts';
import type { Adapter } from '../base/thread-watch.ts';
import { choicesIn, MAX_DEPTH, objectOf, schemaOfType, withRules, type Rule } from './rules.ts';

const definitionOf = (schema: unknown): Fields => asFields(at(schema, '_zod', 'def') ?? at(schema, '_def') ?? schema);

const kindOf = ({ typeName, type }: Fields): string =>
  asText(typeName ?? type)
    .replace(/^Zod/, '')
    .toLowerCase();

/** Returns the schema that a wrapper such as `optional` or a pipe applies to the input. */
function innerOf(definition: Fields): unknown {
  const input = kindOf(definitionOf(definition.in)) === 'transform' ? definition.out : definition.in;
  return definition.innerType ?? definition.schema ?? input ?? (kindOf(definition) === 'branded' && definition.type);
}

function isOptional(schema: unknown): boolean {
  const definition = definitionOf(schema);
  const kind = kindOf(definition);
  if (/^(optional|default|prefault|catch)$/.test(kind)) return true;
  return kind !== 'nonoptional' && Boolean(innerOf(definition)) && isOptional(innerOf(definition));
}

function ruleOf(check: Fields): Rule {
  const name = asText(check.format ?? check.kind ?? check.check);
  const value = check.value ?? check.minimum ?? check.maximum ?? check.length ?? check.regex ?? check.pattern;
  if (name === 'min' || name === 'greater_than') return [check.inclusive === false ? 'greater' : 'min', value];
  if (name === 'max' || name === 'less_than') return [check.inclusive === false ? 'less' : 'max', value];
  return name.startsWith('length') ? ['length', value, value] : [name, value];
}

function describe(schema: unknown, depth = 0): Fields {
  const definition = definitionOf(schema);
  const kind = kindOf(definition);
  const inner = (one: unknown): Fields => (depth < MAX_DEPTH ? describe(one, depth + 1) : {});
  const rules = [definition, ...asList(definition.checks).map(definitionOf)].map(ruleOf);
  if (innerOf(definition)) return describe(innerOf(definition), depth);
  if (kind.endsWith('union')) return { anyOf: asList(definition.options).map(inner) };
  if (kind === 'intersection') return { allOf: [inner(definition.left), inner(definition.right)] };
  if (kind.endsWith('enum') || kind === 'literal')
    return { enum: choicesIn(definition.entries ?? definition.values ?? [definition.value]) };
  if (kind === 'tuple') return { type: 'array', prefixItems: asList(definition.items).map(inner) };
  if (kind === 'array') {
    const least = at(definition.minLength ?? definition.exactLength, 'value');
    return withRules({ type: kind, items: inner(definition.element ?? definition.type) }, [['min', least], ...rules]);
  }
  if (kind !== 'object')
    return kind === 'date' ? schemaOfType(kind) : withRules(schemaOfType(kind === 'record' ? 'object' : kind), rules);
  const shape = Object.entries(asFields(at(schema, 'shape')));
  return objectOf(shape.map(([name, one]) => ({ name, schema: inner(one), required: !isOptional(one) })));
}

const CONTAINERS = ['ZodObject', 'ZodArray', 'ZodUnion', 'ZodDiscriminatedUnion'];

export const zod: Adapter = (watch) => {
  /** A container passes the same input on to its alternatives. */
  const seen = new WeakSet<object>();
  const validates = (schema: object, input: unknown): void => {
    if (watch.current === undefined || seen.has(input as object)) return;
    if (kindOf(definitionOf(schema)).endsWith('union') && watch.data.originOf(input)) seen.add(input as object);
    watch.validates(input, () => describe(schema));
  };
  const watchVersion3 = (exports: unknown): void => {
    for (const name of CONTAINERS)
      watchMethod(at(exports, name, 'prototype'), '_parse', (schema, [input]) => validates(schema, at(input, 'data')));
  };
  // A schema of version 4 has its own functions. Its constructor assigns `def`, which reveals the instance.
  function setDefinition(this: object, value: unknown): void {
    Object.defineProperty(this, 'def', { value, writable: true, enumerable: true, configurable: true });
    const watched = (run: unknown): unknown =>
      run && watch.current ? watchedFunction(run, (_, [payload]) => validates(this, at(payload, 'value'))) : run;
    watchProperty(at(this, '_zod') ?? {}, 'run', watched);
  }
  const watchVersion4 = (exports: unknown): void => {
    for (const name of CONTAINERS)
      Object.defineProperty(at(exports, name, 'prototype'), 'def', { configurable: true, set: setDefinition });
  };
  return [
    { file: /\/zod\/(?:(?:lib|(?:dist\/\w+\/)?v3)\/types\.c?js|lib\/index\.mjs)$/, loaded: watchVersion3 },
    { file: /\/zod\/(?:dist\/\w+\/)?v4\/classic\/schemas\.c?js$/, loaded: watchVersion4 },
  ];
};
