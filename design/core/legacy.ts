/** The repros of releases up to 0.6.0 build their designs as those releases did. */
import type { ComponentDesign, Design } from './design.ts';

const LEGACY = 'legacy';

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
