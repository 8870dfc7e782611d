/** Lists the events of a design, other than faults, from which the `recovery` check requires goodput to recover. */
import type { Micros, PlannedDisturbance } from '../../sim/index.ts';
import { targetsOf } from '../../sim/slo/scoped-target.ts';
import { RELEASE } from '../components/release.ts';
import type { Design } from '../core/design.ts';
import { valueOf } from '../core/field.ts';
import { ACTION_AT, actionsOn, DRAIN, FAILOVER_ACTION, FLUSH, SHIFT_TRAFFIC, undoStep } from '../framework/actions.ts';
import type { Component } from '../framework/component-type.ts';
import { refOf, type Topology } from '../framework/site.ts';

/** The other actions, such as `set limit` and `scale`, are remedies, which must not extend the deadline. */
const DISTURBING_ACTIONS = [FLUSH, FAILOVER_ACTION, DRAIN, SHIFT_TRAFFIC];

type Timed = PlannedDisturbance & { readonly at: Micros };

function actionsOf(component: Component): readonly Timed[] {
  return DISTURBING_ACTIONS.flatMap((type) => actionsOn(component, type)).map((action) => {
    const at = valueOf(action, ACTION_AT);
    const [undo] = undoStep(action, { label: '', orders: [] });
    return undo?.after === undefined ? { at } : { at, until: at + undo.after };
  });
}

/** A release lasts until its rollout or its rollback has finished, which only its node can tell. */
const rolloutOf = ({ type, name, values }: Component, topology: Topology): readonly Timed[] =>
  type === RELEASE ? [{ at: values['at'] as Micros, node: refOf(topology, name) }] : [];

/** Returns the disturbances that start before `end`. */
export const disturbancesOf = (topology: Topology, end: Micros): readonly Timed[] =>
  [...topology.components.values()]
    .flatMap((one) => [...(one.type.disturbances?.(one) ?? []), ...rolloutOf(one, topology), ...actionsOf(one)])
    .filter(({ at }) => at < end);

/** Returns the longest time that a `recovery` check allows, or undefined without one. */
export function recoveryLimitOf({ checks }: Design): Micros | undefined {
  const targets = checks.flatMap(({ name, value }) => (name === 'recovery' ? targetsOf(value) : []));
  return targets.length === 0 ? undefined : Math.max(...targets.map(([, within]) => within as Micros));
}
