/** The JSON Schema of documents, from the table that reads them: editors complete fields, show what they mean, and check what is typed. */
import { PROMISES } from '../core/scoped-target.ts';
import { DOCUMENT, NETWORK } from './top-level.ts';
import { FAULTS } from './fault-types.ts';
import { faultFields, targetField } from './fault-target.ts';
import type { Field, Fields } from '../core/field.ts';
import { CALL, PARTS } from '../form.ts';
import { fieldLimit } from '../core/limits.ts';
import { specialValues } from '../core/special-values.ts';

type Schema = Readonly<Record<string, unknown>>;

const VARIANTS: Schema = { type: 'string', pattern: ' \\| ' };

/** `kind`: the component type or the section that the field belongs to. */
function schemaOf(kind: string, name: string, field: Field): Schema {
  const { word, doc } = field;
  const description = `${doc}. Expected: ${word.says}.`;
  if (kind === 'document' && name !== 'run') return { ...word.schema, description };
  const maximum = fieldLimit({ kind, name, field })?.most;
  const isInteger = (word.schema as Schema)['type'] === 'integer';
  const special = [...specialValues({ kind, name, field }).keys()];
  return {
    anyOf: [
      isInteger && maximum !== undefined ? { ...word.schema, maximum } : word.schema,
      ...(special.length === 0 ? [] : [{ enum: special }]),
      VARIANTS,
      ...(kind === 'promises'
        ? [{ type: 'object', additionalProperties: { anyOf: [word.schema, { enum: special }, VARIANTS] } }]
        : []),
    ],
    description,
  };
}

function objectOf(kind: string, fields: Fields, more: Schema = {}, required: readonly string[] = []): Schema {
  const entries = Object.entries(fields);
  return {
    type: 'object',
    additionalProperties: false,
    properties: {
      ...more,
      ...Object.fromEntries(entries.map(([name, field]) => [name, schemaOf(kind, name, field)])),
    },
    required: [...required, ...entries.flatMap(([name, { isRequired }]) => (isRequired === true ? [name] : []))],
  };
}

const orNone = (schema: Schema): Schema => ({ ...schema, type: [schema['type'], 'string'], pattern: '^(?:none|off)$' });

const CALLS: Schema = {
  description: 'Whom it calls: a name, a list of names, or names with how they are called',
  anyOf: [
    { type: 'string' },
    { type: 'array', items: { type: 'string' }, minItems: 1 },
    {
      type: 'object',
      additionalProperties: { anyOf: [{ type: 'null' }, objectOf('call', CALL)] },
    },
  ],
};

/** Documents with parts of the user's own name those in `uses`; what they may say is not known here. */
const OWN_PART: Schema = {
  type: 'object',
  required: ['is'],
  properties: { is: { type: 'string', not: { enum: Object.keys(PARTS) } }, calls: CALLS },
};

export function designSchema(): Schema {
  const parts = Object.entries(PARTS).map(([is, fields]) =>
    objectOf(is, fields, { is: { const: is }, calls: CALLS }, ['is']),
  );
  const faults = Object.keys(FAULTS).flatMap((kind) => {
    const { [targetField(kind)]: target, ...fields } = faultFields(kind);
    return [...new Set([kind, targetField(kind)])].map((name) =>
      objectOf('faults', { [name]: target as Field, ...fields }),
    );
  });
  const checkName = { type: 'string', pattern: `^(?:${Object.keys(PROMISES).join('|')})(?: \\(.+\\))?$` };
  return {
    $schema: 'http://json-schema.org/draft-07/schema#',
    title: 'Orrery design',
    patternProperties: { '^x-': { description: 'Ignored: a place for YAML anchors' } },
    ...objectOf(
      'document',
      DOCUMENT,
      {
        parts: { type: 'object', minProperties: 1, additionalProperties: { anyOf: [...parts, OWN_PART] } },
        faults: orNone({ type: 'array', items: { anyOf: faults } }),
        promises: orNone(objectOf('promises', PROMISES)),
        expect: orNone({
          type: 'object',
          additionalProperties: false,
          required: ['broken'],
          properties: { broken: { type: 'array', items: { anyOf: [{ enum: Object.keys(PROMISES) }, checkName] } } },
        }),
        network: orNone(objectOf('network', NETWORK)),
        uses: orNone({ type: 'object', additionalProperties: { type: 'string', description: 'A file path' } }),
      },
      ['parts'],
    ),
  };
}
