/** Lists the events of a design, other than faults, from which the `recovery` check requires goodput to recover. */
import type { Micros, PlannedDisturbance } from '../../sim/index.ts';
import { RATE } from '../components/rate-limiter.ts';
import { RELEASE } from '../components/release.ts';
import type { ActionDesign } from '../core/design.ts';
import { valueOf } from '../core/field.ts';
import type { RateLimit } from '../core/value-types.ts';
import {
  ACTION_AT,
  actionsOn,
  DRAIN,
  FAILOVER_ACTION,
  FLUSH,
  NEW_LIMIT,
  NEW_SCALE,
  SCALE,
  SET_LIMIT,
  SHIFT_TRAFFIC,
  undoStep,
} from '../framework/actions.ts';
import type { Component } from '../framework/component-type.ts';
import { initialInstances } from '../framework/controller.ts';
import { refOf, type Topology } from '../framework/site.ts';

const DISTURBING_ACTIONS = [FLUSH, FAILOVER_ACTION, DRAIN, SHIFT_TRAFFIC];

/** Returns the actions that set a capacity below its previous value. The others are remedies, which must not extend the deadline. */
function lowering(actions: readonly ActionDesign[], initial: number, capacityOf: (action: ActionDesign) => number) {
  const capacities = [initial, ...actions.map(capacityOf)];
  return actions.filter((action, i) => capacityOf(action) < (capacities[i] as number));
}

const rateOf = ({ rate, per }: RateLimit): number => rate / per;

function reductionsOf(component: Component): readonly ActionDesign[] {
  const { type } = component;
  const limits = [...(type.impliedActions?.(component) ?? []), ...actionsOn(component, SET_LIMIT)].toSorted(
    (a, b) => valueOf(a, ACTION_AT) - valueOf(b, ACTION_AT),
  );
  const instances = Number(
    type.actions?.find((one) => one.type === SCALE)?.initialValue?.(component) ?? initialInstances(component),
  );
  return [
    ...lowering(actionsOn(component, SCALE), instances, (one) => valueOf(one, NEW_SCALE)),
    ...(limits.length === 0
      ? []
      : lowering(limits, rateOf(valueOf(component, RATE)), (one) => rateOf(valueOf(one, NEW_LIMIT)))),
  ];
}

/** Returns the times before `end` at which an action lowers capacity. */
export const reductionTimes = ({ components }: Topology, end: Micros): readonly Micros[] =>
  [...components.values()]
    .flatMap(reductionsOf)
    .map((action) => valueOf(action, ACTION_AT))
    .filter((at) => at < end);

type Timed = PlannedDisturbance & { readonly at: Micros };

function actionsOf(component: Component): readonly Timed[] {
  return [...DISTURBING_ACTIONS.flatMap((type) => actionsOn(component, type)), ...reductionsOf(component)].map(
    (action) => {
      const at = valueOf(action, ACTION_AT);
      const [undo] = undoStep(action, { label: '', orders: [] });
      return undo?.after === undefined ? { at } : { at, until: at + undo.after };
    },
  );
}

/** A release lasts until its rollout or its rollback has finished, which only its node can tell. */
const rolloutOf = ({ type, name, values }: Component, topology: Topology): readonly Timed[] =>
  type === RELEASE ? [{ at: values['at'] as Micros, node: refOf(topology, name) }] : [];

/** Returns the disturbances that start before `end`. */
export const disturbancesOf = (topology: Topology, end: Micros): readonly Timed[] =>
  [...topology.components.values()]
    .flatMap((one) => [...(one.type.disturbances?.(one) ?? []), ...rolloutOf(one, topology), ...actionsOf(one)])
    .filter(({ at }) => at < end);
