/** Joi, and with it celebrate. */
import type { Fields } from '../../openapi/api.ts';
import { asFields, asList, asText } from '../../openapi/schema.ts';
import { at, watchMethod } from '../base/hooks.ts';
import type { Adapter } from '../base/thread-watch.ts';
import { choicesIn, objectOf, schemaOfType, withRules, type Rule } from './rules.ts';

function ruleOf(rule: unknown): Rule {
  const { limit, regex, base, sign } = asFields(at(rule, 'args'));
  return [asText(sign ?? at(rule, 'name')), limit ?? regex ?? base, limit];
}

/** Converts the result of Joi's `describe`. */
function convert(description: unknown): Fields {
  const { type, keys, items, matches, allow, flags, rules } = asFields(description);
  if (at(flags, 'only') === true && choicesIn(allow).length > 0) return { enum: choicesIn(allow) };
  if (type === 'alternatives')
    return { anyOf: asList(matches).map((one) => convert(at(one, 'schema') ?? at(one, 'then'))) };
  if (type === 'object')
    return objectOf(
      Object.entries(asFields(keys))
        .filter(([, one]) => at(one, 'flags', 'presence') !== 'forbidden')
        .map(([name, one]) => ({ name, schema: convert(one), required: at(one, 'flags', 'presence') === 'required' })),
    );
  const base = { ...schemaOfType(asText(type)), ...(type === 'array' && { items: convert(at(items, 0)) }) };
  return withRules(base, asList(rules).map(ruleOf));
}

export const joi: Adapter = (watch) => {
  // Joi validates its own descriptions, and the options of a validation.
  let isDescribing = false;
  const describe = (schema: object): Fields => {
    isDescribing = true;
    try {
      return convert((schema as { describe(): unknown }).describe());
    } finally {
      isDescribing = false;
    }
  };
  const ownSchemas = new Set<unknown>();
  const watchValidator = (validator: unknown): void => {
    for (const name of ['entry', 'entryAsync'])
      watchMethod(validator, name, (_, [input, schema]) => {
        if (!isDescribing && !ownSchemas.has(schema)) watch.validates(input, () => describe(schema as object));
      });
  };
  return [
    { file: /\/joi\/lib\/validator\.js$/, loaded: watchValidator },
    {
      file: /\/joi\/lib\/schemas\.js$/,
      loaded: (all) => Object.values(all as object).forEach((one) => ownSchemas.add(one)),
    },
  ];
};
