/** Validates operator actions against the components that they name. */
import type { ActionDesign, Design } from '../core/design.ts';
import { valueOf } from '../core/field.ts';
import { isDisabled } from '../core/special-values.ts';
import { namesOf } from '../core/terms.ts';
import { ACTION_AT, actionsOn, actionTypeOf, type ActionHandler, type ActionType } from '../framework/actions.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { problemIf, type Inconsistency, type Validation } from '../framework/validation.ts';
import { COMPONENT_TYPES } from '../language/component-types.ts';
import { ownerOfTarget } from '../language/targeted-actions.ts';
import { ACTIONS, DURATION } from '../language/top-level.ts';
import { nodeIdsOf } from '../language/topology.ts';

export const actionProblems = ({ actions = [], run }: Design, design: Validation): readonly Inconsistency[] =>
  actions.flatMap((written, i) => {
    const path = `${ACTIONS.key}.${i}`;
    const action = isDisabled(written) ? { ...written, values: {} } : written;
    return [
      ...action.on.flatMap((target) => targetProblems({ ...action, on: [target] }, path, design)),
      ...problemIf(
        valueOf(action, ACTION_AT) >= run && !design.unparsed.has('', DURATION.key),
        `${path}.${ACTION_AT.key}`,
        'the action comes after the end of the run; use an earlier time or a longer `duration`',
      ),
    ];
  });

const handlerOf = ({ actions = [] }: ComponentType, type: ActionType) => actions.find((one) => one.type === type);

function targetProblems(action: ActionDesign, path: string, design: Validation): readonly Inconsistency[] {
  const type = actionTypeOf(action);
  const [target = ''] = action.on;
  const at = `${path}.${type.key}`;
  const name = ownerOfTarget(target);
  const component = design.components.get(name);
  const handler = component && handlerOf(component.type, type);
  if (component === undefined || handler === undefined) {
    const expected = namesOf(COMPONENT_TYPES.filter((one) => handlerOf(one, type) !== undefined)).join(' or ');
    return design.referenceProblems(at, name, expected, () => false);
  }
  if (target !== name) {
    if (type.acceptsInstances !== true)
      return [{ path: at, message: `\`${type.name}\` applies to a whole component; write "${name}"` }];
    const nodes = nodeIdsOf(component);
    if (!nodes.includes(target) && target !== `${name}.1`)
      return [{ path: at, message: `unknown instance "${target}"; expected one of ${nodes.join(', ')}` }];
  }
  const errors = (handler.validate?.(action, component, design) ?? []).map(({ field = type, message }) => ({
    path: `${path}.${field.key}`,
    message,
  }));
  const message = `"${name}" already has this value at that time; set another one`;
  return isRedundant(action, component, handler)
    ? [...errors, { path: `${path}.to`, message, isWarning: true, isHarmless: true }]
    : errors;
}

function isRedundant(action: ActionDesign, component: Component, handler: ActionHandler): boolean {
  const initial = handler.initialValue?.(component);
  if (initial === undefined) return false;
  const previous = actionsOn(component, handler.type).findLast(
    (one) => valueOf(one, ACTION_AT) < valueOf(action, ACTION_AT),
  );
  return JSON.stringify(previous?.values['to'] ?? initial) === JSON.stringify(action.values['to']);
}
