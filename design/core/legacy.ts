/** The repros of earlier releases build their designs as those releases did. */
import type { ComponentDesign, Design } from './design.ts';

const LEGACY = 'legacy';
const UP_TO_0_7 = 'legacy 0.7';

/** Marks each component for `isUpTo07`. */
export const asUpTo07 = (design: Design): Design => ({
  ...design,
  components: design.components.map((one) => ({ ...one, values: { ...one.values, [UP_TO_0_7]: true } })),
});

/** Returns whether a component must behave as in release 0.7.0, or in an earlier one. */
export const isUpTo07 = ({ values }: Pick<ComponentDesign, 'values'>): boolean => values[UP_TO_0_7] === true;

/** Removes the presets, marks each component for `isLegacy`, and reads `kill` as `crash`. */
export const asLegacy = (design: Design): Design => ({
  ...design,
  faults: design.faults.map((fault) => (fault.kind === 'kill' ? { ...fault, kind: 'crash' } : fault)),
  components: design.components.map(({ preset: _preset, ...component }) => ({
    ...component,
    values: { ...component.values, [LEGACY]: true },
  })),
});

/** Returns whether a component must build the same nodes as in release 0.6.0. */
export const isLegacy = ({ values }: Pick<ComponentDesign, 'values'>): boolean => values[LEGACY] === true;
