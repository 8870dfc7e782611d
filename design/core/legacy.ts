/** The repros of earlier releases build their designs as those releases did. */
import { Behaviour, hasChange, type Change } from '../../sim/base/behaviour.ts';
import type { ComponentDesign, Design } from './design.ts';

/** The key among a component's values. No field has this name. */
const BEHAVIOUR = 'behaviour of release';

/** Marks each component with the behaviour of a run, and removes what that behaviour lacks. */
export function withBehaviour(design: Design, behaviour: Behaviour): Design {
  if (behaviour === Behaviour.current) return design;
  const { faults, components } = design;
  return {
    ...design,
    faults: hasChange(behaviour, 'designKills')
      ? faults
      : faults.map((fault) => (fault.kind === 'kill' ? { ...fault, kind: 'crash' } : fault)),
    components: components.map(({ preset, ...component }) => ({
      ...component,
      ...(preset !== undefined && hasChange(behaviour, 'designPresets') && { preset }),
      values: { ...component.values, [BEHAVIOUR]: behaviour },
    })),
  };
}

/** Returns whether a component is built with a change of behaviour. */
export const isBuiltWith = ({ values }: Pick<ComponentDesign, 'values'>, change: Change): boolean =>
  hasChange((values[BEHAVIOUR] as Behaviour | undefined) ?? Behaviour.current, change);
