/** A preset is a product's name that selects a component type together with that product's defaults. */
import type { ComponentDesign, Values } from '../core/design.ts';
import type { Field } from '../core/field.ts';

export interface PresetValue {
  /** A field of the type, or of the components that consume it. */
  readonly field: Field;
  /** The value, written as in YAML. */
  readonly text: string;
  /** The product's own name for the setting, such as `session.timeout.ms`. */
  readonly setting: string;
  /** The value does not apply to a component that switches this field on. */
  readonly unless?: Field;
  /** The value applies only to a component that switches this field on. */
  readonly when?: Field;
}

export interface Preset {
  /** One of the synonyms of the type. */
  readonly name: string;
  /** Its other spellings among them. */
  readonly spellings?: readonly string[];
  /** The product and its version, such as `etcd 3.5`. */
  readonly product: string;
  /** The address of the documentation that gives the values. */
  readonly source: string;
  readonly values: readonly PresetValue[];
  /** How the model still differs from the product, one sentence for each difference. */
  readonly differences: readonly string[];
}

const isOn = (field: Field, { values }: ComponentDesign): boolean => Boolean(values[field.key]);

/** Returns the parsed defaults that apply to one component, by the keys of their fields. */
export function defaultsFor({ values }: Preset, component: ComponentDesign): Values {
  const applied = values
    .filter(({ unless }) => unless === undefined || !isOn(unless, component))
    .filter(({ when }) => when === undefined || isOn(when, component));
  return Object.fromEntries(
    applied.map(({ field, text }) => [field.key, field.keywords?.[text] ?? field.type.parse(text)]),
  );
}
