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
}

interface Product {
  /** One of the synonyms of the type. */
  readonly name: string;
  /** The product and its version, such as `etcd 3.5`. */
  readonly product: string;
  /** The address of the documentation that gives the values. */
  readonly source: string;
  readonly values: readonly PresetValue[];
  /** How the model still differs from the product, one sentence for each difference. */
  readonly differences: readonly string[];
}

export interface Preset extends Product {
  /** The parsed values, by the keys of their fields. */
  readonly defaults: Values;
}

export const preset = (product: Product): Preset => ({
  ...product,
  defaults: Object.fromEntries(
    product.values.map(({ field, text }) => [field.key, field.keywords?.[text] ?? field.type.parse(text)]),
  ),
});

/** Returns the defaults that apply to one component. */
export function defaultsFor({ values, defaults }: Preset, component: ComponentDesign): Values {
  const applied = values.filter(({ unless }) => unless === undefined || !component.values[unless.key]);
  return Object.fromEntries(applied.map(({ field: { key } }) => [key, defaults[key]]));
}
