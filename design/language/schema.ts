/**
 * The JSON Schema of YAML designs, generated from the parser's tables. Preferred names are `properties`, which editors offer for completion.
 * Other spellings are `patternProperties`, which editors accept but do not offer.
 */
import { defaultText, fieldLimit, type Field } from '../core/field.ts';
import { isNamedRecords, isRecordType } from '../core/record-types.ts';
import { specialValues } from '../core/special-values.ts';
import { namesOf, type Term } from '../core/terms.ts';
import { COUNT_RANGE } from '../core/uncertainty.ts';
import { LARGE_COUNT, oneOf } from '../core/value-types.ts';
import { ACTION_TYPES, fieldsOfAction } from '../framework/actions.ts';
import { CALL_OPTIONS } from '../framework/calls.ts';
import { CALLS, ENDPOINTS } from '../framework/validation.ts';
import { CHECK_TYPES } from './check-types.ts';
import { COMPONENT_TYPES, fieldsOfType } from './component-types.ts';
import { step } from './fault-step.ts';
import { FAULT_TYPES, fieldsOfFault } from './fault-types.ts';
import { SEARCH_LIMIT_FIELDS } from './search-limits.ts';
import {
  ACTIONS,
  CHECKS,
  COMPONENTS,
  DURATION,
  EXPECT,
  FAULTS,
  NETWORK,
  NETWORK_FIELDS,
  INTENDED,
  RECORDED,
  RECORDED_FIELDS,
  SEARCH_LIMITS,
  TOP_LEVEL_FIELDS,
  TYPE,
  USES,
  VIOLATED,
  WITH,
  type Section,
} from './top-level.ts';

type Schema = Readonly<Record<string, unknown>>;

interface Property {
  readonly term: Term;
  readonly schema: Schema;
  readonly isRequired?: boolean;
  readonly replacedBy?: string | undefined;
}

const VARIANTS: Schema = { type: 'string', pattern: ' \\| ' };

const CALLS_PROPERTY: Property = { term: CALLS, schema: { $ref: '#/definitions/calls' } };

function valueSchema({ type, key }: Field): Schema {
  if (type === step) return { $ref: '#/definitions/step' };
  if (isNamedRecords(type)) {
    const entry = objectOf([
      ...type.entry.fields.map(fieldProperty),
      ...(key === ENDPOINTS.key ? [CALLS_PROPERTY] : []),
    ]);
    return { type: 'object', minProperties: 1, additionalProperties: { anyOf: [{ type: 'null' }, entry] } };
  }
  if (!isRecordType(type)) return type.schema as Schema;
  const map = objectOf(type.fields.map(fieldProperty));
  return type.shorthand === undefined ? map : { anyOf: [type.shorthand.schema, map] };
}

function fieldProperty(one: Field): Property {
  const { type } = one;
  const usual = defaultText(one);
  const description = `${one.description} Expected: ${type.expected}.${usual === undefined ? '' : ` Default: ${usual}.`}`;
  const property = (schema: Schema): Property => ({
    term: one,
    schema: { ...schema, description },
    isRequired: one.isRequired === true,
    replacedBy: one.replacedBy,
  });
  if (RECORDED_FIELDS.includes(one) || (TOP_LEVEL_FIELDS.includes(one) && one !== DURATION))
    return property(type.schema as Schema);
  const maximum = fieldLimit(one)?.max;
  const isInteger = (type.schema as Schema)['type'] === 'integer';
  const special = [...specialValues(one).keys()];
  const isCheck = CHECK_TYPES.some((check) => check === one);
  return property({
    anyOf: [
      isInteger && maximum !== undefined ? { ...type.schema, maximum } : valueSchema(one),
      ...(isInteger && (maximum ?? 0) >= 1_000 ? [{ type: 'string', pattern: LARGE_COUNT }] : []),
      ...(special.length === 0 ? [] : [{ enum: special }]),
      ...(one.isCapacity === true ? [{ type: 'string', pattern: COUNT_RANGE }] : []),
      VARIANTS,
      ...(isCheck
        ? [{ type: 'object', additionalProperties: { anyOf: [type.schema, { enum: special }, VARIANTS] } }]
        : []),
    ],
  });
}

/** `dashed`: also accepts the preferred name with dashes, which is how the engine spells fault types. */
function objectOf(properties: readonly Property[], dashed?: Term): Schema {
  const others = (one: Term): readonly string[] => [
    ...one.synonyms,
    ...(one.name === dashed?.name && one.name.includes(' ') ? [one.name.replaceAll(' ', '-')] : []),
  ];
  const required = properties
    .filter(({ isRequired }) => isRequired === true)
    .map((one) => [one.term.name, ...others(one.term), ...(one.replacedBy === undefined ? [] : [one.replacedBy])]);
  const aliased = properties.filter((one) => others(one.term).length > 0);
  return {
    type: 'object',
    additionalProperties: false,
    properties: Object.fromEntries(properties.map((one) => [one.term.name, one.schema])),
    patternProperties: Object.fromEntries(aliased.map((one) => [`^(?:${others(one.term).join('|')})$`, one.schema])),
    ...(required.length === 0
      ? {}
      : { allOf: required.map((names) => ({ anyOf: names.map((name) => ({ required: [name] })) })) }),
  };
}

const orNone = (schema: Schema): Schema => ({ ...schema, type: [schema['type'], 'string'], pattern: '^(?:none|off)$' });

function componentSchema(): Schema {
  const typed = (schema: Schema): Property => ({ term: TYPE, schema, isRequired: true });
  const builtIn = COMPONENT_TYPES.map((type) =>
    objectOf([
      typed({ ...oneOf(type).schema, description: type.description }),
      CALLS_PROPERTY,
      ...fieldsOfType(type).map(fieldProperty),
    ]),
  );
  // The schema cannot see `uses`, so it accepts every other name as a custom type, with any fields.
  const otherName = { type: 'string', not: oneOf(...COMPONENT_TYPES).schema };
  const custom = { ...objectOf([typed(otherName), CALLS_PROPERTY]), additionalProperties: true };
  // A custom type may also have the name of a built-in one, unless that name is a stored key.
  const shadowing = { type: 'object', required: [WITH.name] };
  return { anyOf: [...builtIn, custom, shadowing] };
}

/** The section is a map, a sentence such as `p99 < 200ms`, or a list of those. */
function checksSchema(): Schema {
  const map = objectOf(CHECK_TYPES.map(fieldProperty));
  return {
    ...map,
    type: ['object', 'string', 'array'],
    items: { $ref: `#/properties/${CHECKS.name}` },
    description: CHECKS.description,
  };
}

function sectionProperties(): readonly Property[] {
  const section = (one: Section, schema: Schema): Property => ({
    term: one,
    schema: { ...(one === COMPONENTS ? schema : orNone(schema)), description: one.description },
    isRequired: one === COMPONENTS,
  });
  const faults = FAULT_TYPES.map((type) => objectOf(fieldsOfFault(type).map(fieldProperty), type));
  const actions = ACTION_TYPES.map((type) => objectOf(fieldsOfAction(type).map(fieldProperty), type));
  const checks = CHECK_TYPES.flatMap((one) => [one.name, ...one.synonyms]);
  const title = {
    anyOf: [{ enum: namesOf(CHECK_TYPES) }, { type: 'string', pattern: `^(?:${checks.join('|')})(?: \\(.+\\))?$` }],
  };
  return [
    section(COMPONENTS, {
      type: 'object',
      minProperties: 1,
      additionalProperties: { $ref: '#/definitions/component' },
    }),
    section(FAULTS, { type: 'array', items: { anyOf: faults } }),
    section(ACTIONS, { type: 'array', items: { anyOf: actions } }),
    { term: CHECKS, schema: checksSchema() },
    section(EXPECT, objectOf([{ term: VIOLATED, schema: { type: 'array', items: title }, isRequired: true }])),
    section(INTENDED, { type: 'object', additionalProperties: { type: 'string', description: 'The reason.' } }),
    section(NETWORK, objectOf(NETWORK_FIELDS.map(fieldProperty))),
    section(SEARCH_LIMITS, objectOf(SEARCH_LIMIT_FIELDS.map(fieldProperty))),
    section(USES, { type: 'object', additionalProperties: { type: 'string', description: 'A file path.' } }),
    section(RECORDED, { type: 'object', additionalProperties: objectOf(RECORDED_FIELDS.map(fieldProperty)) }),
  ];
}

/** Returns the JSON Schema (draft 7) of YAML designs, which editors use for completion and validation. */
export function designSchema(): Schema {
  const design = objectOf([...TOP_LEVEL_FIELDS.map(fieldProperty), ...sectionProperties()]);
  const withOptions = {
    type: 'object',
    additionalProperties: { anyOf: [{ type: 'null' }, { $ref: '#/definitions/call' }] },
  };
  const item = { anyOf: [{ type: 'string' }, { ...withOptions, minProperties: 1, maxProperties: 1 }] };
  const calls = {
    description:
      'The components that it calls: a name, a map from names to call options, or a list of names and maps with one entry.',
    anyOf: [{ type: 'string' }, { type: 'array', items: item, minItems: 1 }, withOptions],
  };
  const call = objectOf(CALL_OPTIONS.map(fieldProperty));
  return {
    $schema: 'http://json-schema.org/draft-07/schema#',
    title: 'Orrery design',
    ...design,
    patternProperties: {
      ...(design['patternProperties'] as Schema),
      '^x-': { description: 'Ignored. Use it to hold YAML anchors.' },
    },
    definitions: { component: componentSchema(), calls, call, step: objectOf(step.fields.map(fieldProperty)) },
  };
}
