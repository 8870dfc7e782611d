/** Yup. */
import type { Fields } from '../../openapi/api.ts';
import { asFields, asList, asText } from '../../openapi/schema.ts';
import { at, watchMethod } from '../base/hooks.ts';
import type { Adapter } from '../base/thread-watch.ts';
import { choicesIn, objectOf, schemaOfType, withRules, type Rule } from './rules.ts';

function ruleOf(test: unknown): Rule {
  // Before version 0.27, a test is described by its name alone.
  if (typeof test === 'string') return [/^(required|email|url|integer)$/.test(test) ? test : ''];
  const { min, max, more, less, length, regex } = asFields(at(test, 'params'));
  if (more !== undefined) return ['greater', more];
  return less === undefined ? [asText(at(test, 'name')), min ?? max ?? length ?? regex, length] : ['less', less];
}

const isRequired = (description: unknown): boolean =>
  at(description, 'optional') === false ||
  asList(at(description, 'tests')).some((one) => ruleOf(one)[0] === 'required');

/** Converts the result of Yup's `describe`. */
function convert(description: unknown): Fields {
  const { type, fields, innerType, oneOf, tests } = asFields(description);
  if (choicesIn(oneOf).length > 0) return { enum: choicesIn(oneOf) };
  if (type === 'object')
    return objectOf(
      Object.entries(asFields(fields)).map(([name, one]) => ({
        name,
        schema: convert(one),
        required: isRequired(one),
      })),
    );
  const base = { ...schemaOfType(asText(type)), ...(type === 'array' && { items: convert(innerType) }) };
  return withRules(base, asList(tests).map(ruleOf));
}

export const yup: Adapter = (watch) => {
  const loaded = (exports: unknown): void =>
    watchMethod(at(at(exports, 'ObjectSchema') ?? at(exports, 'object'), 'prototype'), '_validate', (schema, [input]) =>
      watch.validates(input, () => convert((schema as { describe(): unknown }).describe())),
    );
  return [{ file: /\/node_modules\/yup\/(?:lib\/)?index\.js$/, loaded }];
};
