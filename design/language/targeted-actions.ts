/** Assigns the actions of a design to the components that they name. */
import type { ActionDesign, Design } from '../core/design.ts';
import { valueOf } from '../core/field.ts';
import { isDisabled } from '../core/special-values.ts';
import { ACTION_AT } from '../framework/actions.ts';

/** Returns the component that an action's target belongs to: `redis` for `redis.1`. */
export const ownerOfTarget = (target: string): string => target.replace(/\..*$/, '');

/** Gives each component the enabled actions that name it, because they can change how it is built and how many nodes it has. */
export function withTargetedActions(design: Design): Design {
  if (design.actions === undefined) return design;
  const enabled = design.actions
    .filter((one) => !isDisabled(one))
    .toSorted((a, b) => (valueOf(a, ACTION_AT) ?? 0) - (valueOf(b, ACTION_AT) ?? 0));
  const components = design.components.map(({ actions: _previous, ...part }) => {
    const actions = enabled.flatMap((one): ActionDesign[] => {
      const on = [...new Set(one.on)].filter((target) => ownerOfTarget(target) === part.name);
      return on.length === 0 ? [] : [{ ...one, on }];
    });
    return actions.length === 0 ? part : { ...part, actions };
  });
  return { ...design, components };
}
