/** Divides a design into the groups of components that cannot affect each other. */
import type { Component } from '../framework/component-type.ts';
import { componentName, type Topology } from '../framework/site.ts';
import { ownerOfTarget } from '../language/targeted-actions.ts';

function textsIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsIn) : [];
}

/** Returns the strings that may name another component, such as a callee, a source, a cache or an owner. */
const referencesOf = (one: Component): readonly string[] => [
  ownerOfTarget(one.name),
  ...one.calls.flatMap(({ to, values }) => [to, ...textsIn(values)]),
  ...one.type.fields.flatMap(({ key, type }) => (type.choices === undefined ? textsIn(one.values[key]) : [])),
];

export function subsystemsOf({ components }: Topology): readonly (readonly Component[])[] {
  const all = [...components.values()];
  const byName = new Map([...all.map((one) => [componentName(one), one] as const), ...components]);
  const groups = new Map(all.map((one) => [one, [one]]));
  for (const one of all)
    for (const name of [componentName(one), ...referencesOf(one)]) {
      const own = groups.get(one) as Component[];
      const other = groups.get(byName.get(name) ?? one) as Component[];
      if (own === other) continue;
      own.push(...other);
      for (const member of other) groups.set(member, own);
    }
  return [...new Set(groups.values())];
}
