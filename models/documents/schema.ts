/** The JSON Schema of documents, from the table that reads them: editors complete fields, show what they mean, and check what is typed. */
import { PROMISES } from './check-form.ts';
import { DOCUMENT, NETWORK } from './design-form.ts';
import { FAULTS, HOW_LONG, WHEN } from './fault-form.ts';
import type { Field, Fields } from './field.ts';
import { CALL, PARTS } from './form.ts';

type Schema = Readonly<Record<string, unknown>>;

const schemaOf = ({ word, doc }: Field, takesVariants = false): Schema => ({
  ...(takesVariants ? { anyOf: [word.schema, { type: 'string', pattern: ' \\| ' }] } : word.schema),
  description: `${doc}. Expected: ${word.says}.`,
});

function objectOf(
  fields: Fields,
  more: Schema = {},
  options: { required?: string[]; takesVariants?: boolean } = {},
): Schema {
  const { required = [], takesVariants = false } = options;
  const entries = Object.entries(fields);
  return {
    type: 'object',
    additionalProperties: false,
    properties: {
      ...more,
      ...Object.fromEntries(entries.map(([name, field]) => [name, schemaOf(field, takesVariants)])),
    },
    required: [...required, ...entries.flatMap(([name, { isRequired }]) => (isRequired === true ? [name] : []))],
  };
}

const NAMES: Schema = { anyOf: [{ type: 'string' }, { type: 'array', items: { type: 'string' }, minItems: 1 }] };
const GROUPS: Schema = { type: 'array', items: NAMES, minItems: 1 };
const TARGETS: Readonly<Record<string, Schema>> = { sides: GROUPS, pairs: GROUPS };

const CALLS: Schema = {
  description: 'Whom it calls: a name, a list of names, or names with how they are called',
  anyOf: [
    { type: 'string' },
    { type: 'array', items: { type: 'string' }, minItems: 1 },
    {
      type: 'object',
      additionalProperties: { anyOf: [{ type: 'null' }, objectOf(CALL, {}, { takesVariants: true })] },
    },
  ],
};

/** Documents with parts of the user's own name those in `uses`; what they may say is not known here. */
const OWN_PART: Schema = {
  type: 'object',
  required: ['is'],
  properties: { is: { type: 'string', not: { enum: Object.keys(PARTS) } }, calls: CALLS },
};

export function documentSchema(): Schema {
  const parts = Object.entries(PARTS).map(([is, fields]) =>
    objectOf(fields, { is: { const: is }, calls: CALLS }, { required: ['is'], takesVariants: true }),
  );
  const faults = Object.entries(FAULTS).flatMap(([kind, { target, fields, isInstant }]) =>
    [...new Set([kind, kind.replaceAll('-', ' ')])].map((name) =>
      objectOf(
        { ...WHEN, ...(isInstant === true ? {} : HOW_LONG), ...fields },
        { [name]: TARGETS[target] ?? NAMES },
        { required: [name] },
      ),
    ),
  );
  return {
    $schema: 'http://json-schema.org/draft-07/schema#',
    title: 'Orrery design',
    ...objectOf(
      DOCUMENT,
      {
        parts: { type: 'object', minProperties: 1, additionalProperties: { anyOf: [...parts, OWN_PART] } },
        faults: { type: 'array', items: { anyOf: faults } },
        promises: objectOf(PROMISES),
        expect: {
          type: 'object',
          additionalProperties: false,
          required: ['broken'],
          properties: { broken: { type: 'array', items: { enum: Object.keys(PROMISES) } } },
        },
        network: objectOf(NETWORK),
        uses: { type: 'object', additionalProperties: { type: 'string' } },
      },
      { required: ['parts'] },
    ),
  };
}
