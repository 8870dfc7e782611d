/** Derives the controls of each component from the fields of its type. */
import type { Design } from '../../../design/core/design.ts';
import type { Field } from '../../../design/core/field.ts';
import { findTerm, namesOf, type Term } from '../../../design/core/terms.ts';
import { yesOrNo } from '../../../design/core/value-types.ts';
import { parseValue } from '../../../design/core/yaml-tree.ts';
import { fieldsOfType, withType } from '../../../design/language/component-types.ts';
import { COMPONENTS } from '../../../design/language/top-level.ts';
import type { Control } from '../messages.ts';

/** The number of a type's first fields that are offered even if the design does not set them. */
const MAIN_FIELDS = 4;

type Entries = Readonly<Record<string, unknown>>;

/** Returns the design's spelling of a key, or the preferred one if the key is absent. */
const spellingIn = (entries: Entries, key: Term): string =>
  Object.keys(entries).find((written) => findTerm([key], written) !== undefined) ?? key.name;

/** `design` must have been parsed from `text` without problems. Lists, maps and multi-line values get no control. */
export function controlsOf(text: string, { components, places }: Design): readonly Control[] {
  const root = parseValue(text) as Readonly<Record<string, Readonly<Record<string, Entries>>>>;
  const section = spellingIn(root, COMPONENTS);
  return components.flatMap((component) => {
    const { type, name } = withType(component);
    const entries = root[section]?.[name] ?? {};
    const main = type.fields.slice(0, MAIN_FIELDS);
    return fieldsOfType(type).flatMap((field): Control[] => {
      const key = spellingIn(entries, field);
      const given = entries[key];
      const place = places[`${COMPONENTS.key}.${name}.${field.key}`];
      const isScalar = typeof given !== 'object' && place?.line === place?.until;
      const isMain = main.includes(field) && !['object', 'array'].includes(schemaOf(field).type ?? '');
      if (!(given === undefined ? isMain : isScalar)) return [];
      return [{ section, component: name, key, ...inputOf(field, String(given ?? field.default ?? '')) }];
    });
  });
}

const schemaOf = ({ type }: Field): { readonly type?: string; readonly minimum?: number } => type.schema;

function inputOf(field: Field, value: string): Omit<Control, 'section' | 'component' | 'key'> {
  const { type, description, absent = '' } = field;
  const input = { value, absent, help: `${description} Expected: ${type.expected}.`.replaceAll('`', '') };
  const names = type === yesOrNo ? ['yes', 'no'] : namesOf(type.choices ?? []);
  if (names.length > 0) {
    const chosen = names.find((name) => type.parse(name) === type.parse(value)) ?? value;
    return { ...input, value: chosen, choices: [...new Set([...names, chosen])] };
  }
  // A count can also be written as `3 | 2` or `unlimited`, which a number input cannot hold.
  const { type: kind, minimum = 0 } = schemaOf(field);
  return kind === 'integer' && /^\d*$/.test(value) ? { ...input, minimum } : input;
}
