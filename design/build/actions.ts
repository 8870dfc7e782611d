/** Builds the node that carries out the operator actions of a design. */
import type { WorldBuilder } from '../../sim/index.ts';
import { scheduledOperator, type OperatorAction } from '../../models/deployment/scheduled-operator.ts';
import { valueOf } from '../core/field.ts';
import { ACTION_AT, type ActionHandler } from '../framework/actions.ts';
import type { Component } from '../framework/component-type.ts';
import type { Site } from '../framework/site.ts';

/** No component can have this name, because it contains a dot. */
const OPERATOR = 'operator.actions';

function actionsOf(component: Component, site: Site): readonly OperatorAction[] {
  const { type, actions = [] } = component;
  return [...(type.impliedActions?.(component) ?? []), ...actions].flatMap((action) => {
    const handler = type.actions?.find((one) => one.type.key === action.kind) as ActionHandler;
    const start = valueOf(action, ACTION_AT);
    return handler
      .steps(action, component, site)
      .map(({ after = 0, label, orders }) => ({ at: start + after, label, orders }));
  });
}

/** Adds the operator, unless there is nothing for it to do. It is in no zone or region of the design, so no outage stops it. */
export function buildOperator(site: Site, world: WorldBuilder): void {
  const actions = [...site.components.values()].flatMap((component) => actionsOf(component, site));
  if (actions.length > 0)
    world.node(OPERATOR, {
      actor: site.use({ scheduledOperator }).scheduledOperator({ actions }),
      component: { name: OPERATOR, isBuiltIn: true },
    });
}
