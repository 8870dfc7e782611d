/** The two designs of a fill, and the names that one uses for the things of the other. */
import type { Field } from '../../design/core/field.ts';
import type { Component } from '../../design/framework/component-type.ts';
import type { Design } from '../../design/core/design.ts';
import type { Learned } from './learned.ts';
import { plainKey, type Matching } from './matching.ts';

export interface Context {
  readonly design: Design;
  readonly learned: Learned;
  readonly matching: Matching;
}

export const fieldNamed = ({ type }: Component, name: string): Field | undefined =>
  type.fields.find((one) => one.name === name);

/** Returns the name that a recorded endpoint gets in a component, or undefined if its type has no endpoints. */
export function endpointName(component: Component, recorded: unknown, { matching }: Context): string | undefined {
  const declared = component.type.endpoints?.(component);
  if (declared === undefined || typeof recorded !== 'string') return undefined;
  const all = matching.partOf(component.name)?.works.map(({ endpoint = '' }) => endpoint) ?? [];
  // A design calls `get-cart` just `cart`, unless the recording has `post-cart` too.
  for (const keyOf of [
    String,
    plainKey,
    (name: string) => plainKey(name.replace(/^(?:get|post|put|patch|delete)-/, '')),
  ]) {
    const found = declared.find((name) => keyOf(name) === keyOf(recorded));
    if (found !== undefined && all.filter((name) => keyOf(name) === keyOf(found)).length === 1) return found;
  }
  return recorded;
}
