/** Looks up component types: the built-in ones from the registry, and custom ones. */
import * as registry from '../components/index.ts';
import { ConfigError } from '../../sim/index.ts';
import type { ComponentDesign } from '../core/design.ts';
import type { Field } from '../core/field.ts';
import { term } from '../core/terms.ts';
import { CALL_OPTIONS } from '../framework/calls.ts';
import { handoverByCalls } from '../framework/holdings.ts';
import { defaultsFor } from '../framework/preset.ts';
import { PLACEMENT } from '../framework/standard-fields.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';

/** The built-in types, sorted by name. */
export const COMPONENT_TYPES: readonly ComponentType[] = Object.values(registry).toSorted((a, b) =>
  a.name < b.name ? -1 : 1,
);

const BY_KEY: ReadonlyMap<string, ComponentType> = new Map(COMPONENT_TYPES.map((type) => [type.key, type]));

const CUSTOM_FIELDS: readonly string[] = ['instances', 'cores', 'threads', 'service time', 'sessions'];

/** Returns the type of a custom component, which a design declares under `uses`. Such a component accepts the basic fields of a server, and is assumed to wait for its calls before it responds. */
export const customType = (name: string): ComponentType => ({
  ...term(name),
  description: 'A custom component.',
  fields: registry.SERVER.fields.filter(({ name }) => CUSTOM_FIELDS.includes(name)),
  calls: { options: CALL_OPTIONS },
  probes: {},
  handover: handoverByCalls,
  // Its code may use the priority in any way.
  priorityUse: () => 'limits',
  build() {
    throw new ConfigError(`uses.${name}`, undefined, 'a module whose default export is made with defineComponent');
  },
});

export const isBuiltIn = (key: string): boolean => BY_KEY.has(key);

export function withType(component: ComponentDesign): Component {
  const type = BY_KEY.get(component.is) ?? customType(component.is);
  const preset = type.presets?.find(({ name }) => name === component.preset);
  return {
    ...component,
    type: type.formOf?.(component) ?? type,
    ...(preset && { defaults: defaultsFor(preset, component) }),
  };
}

/** Returns all fields of a type, including those that every component has. */
export const fieldsOfType = ({ fields }: ComponentType): readonly Field[] => [...fields, ...PLACEMENT];
