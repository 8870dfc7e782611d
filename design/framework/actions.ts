/** The operator actions of a YAML design, and the interface through which a component type supports them. */
import type { OperatorOrder } from '../../models/deployment/scheduled-operator.ts';
import type { ActionDesign, ComponentDesign } from '../core/design.ts';
import { field, valueOf, type Field, type FieldSettings } from '../core/field.ts';
import { LIMITS, upTo } from '../core/limits.ts';
import { either, mapped } from '../core/record-types.ts';
import { limitKeywords, laterLimit } from '../core/rate-limits.ts';
import { shares } from '../core/shares.ts';
import { ABSENT, DISABLED, forever, never, none } from '../core/special-values.ts';
import { term, type Term } from '../core/terms.ts';
import { anyText, countFromZero, duration, nameList, period, type ValueType } from '../core/value-types.ts';
import type { Component } from './component-type.ts';
import type { Site } from './site.ts';
import type { Validation } from './validation.ts';

export interface ActionType extends Term {
  readonly description: string;
  /** The fields besides the target and `at`. */
  readonly fields: readonly Field[];
  /** Its target can be one instance, such as `redis.1`. */
  readonly acceptsInstances?: true;
}

/** One thing that the operator does. */
export interface ActionStep {
  /** The time from the action's `at` to this step. */
  readonly after?: number;
  /** Describes the step in reports. */
  readonly label: string;
  readonly orders: readonly OperatorOrder[];
}

export interface ActionProblem {
  /** The field of the action that is wrong. By default, its target is. */
  readonly field?: Field;
  readonly message: string;
}

/** The way in which a component type carries out one type of action. */
export interface ActionHandler {
  readonly type: ActionType;
  /** Fields of the action may be missing, because invalid ones have no value. */
  validate?(action: ActionDesign, component: Component, design: Validation): readonly ActionProblem[];
  /** Returns the value of `to` that applies before any action, unless something else changes it. Setting a value again causes a warning. */
  initialValue?(component: Component): unknown;
  /** For a sharded component, it is called for each shard. */
  steps(action: ActionDesign, component: Component, site: Site): readonly ActionStep[];
}

/** Defines a required field. Setting it to `none` disables the action. */
export const required = <T>(
  name: string,
  type: ValueType<T>,
  description: string,
  settings: FieldSettings = {},
): Field<T> => field(name, type, description, { isRequired: true, keywords: never(DISABLED), ...settings });

const action = ([name = '', ...synonyms]: readonly string[], description: string, ...fields: Field[]): ActionType => ({
  ...term(name, { synonyms }),
  description,
  fields,
});

export const ACTION_AT = required('at', duration, 'The time of the action.');

export const NEW_LIMIT = required('to', laterLimit, 'The new limit. `0/s` rejects every request.', {
  keywords: { ...never(DISABLED), ...limitKeywords },
  limit: upTo<{ readonly rate: number }>(LIMITS.rateLimit, ' requests', ({ rate }) => rate),
});
export const SET_LIMIT = action(
  ['set limit', 'raise limit', 'lower limit', 'set rate limit'],
  'Changes the rate of a rate limiter. The new limit survives a restart.',
  NEW_LIMIT,
);

export const NEW_SCALE = required('to', countFromZero, 'The new number of instances.', { limit: upTo(10_000) });
export const SCALE = action(
  ['scale', 'scale out', 'scale up', 'scale in', 'scale down'],
  'Changes the number of instances, like `kubectl scale`.',
  NEW_SCALE,
);

export const FLUSH: ActionType = {
  ...action(
    ['flush', 'flush cache', 'clear cache'],
    'Empties a cache, or one of its instances, like Redis `FLUSHALL`.',
  ),
  acceptsInstances: true,
};

export const NEW_PRIMARY = field(
  'to',
  anyText,
  'The instance to promote, or the region or zone in which to promote one.',
  {
    absent: 'another replica',
    keywords: { any: ABSENT },
  },
);
export const FAILOVER_ACTION = action(
  ['failover', 'fail over', 'switchover', 'failback', 'fail back'],
  'Promotes a replica, like `patronictl switchover`. If the primary is up, the operator first waits for the replica to catch up, so no write is lost.',
  NEW_PRIMARY,
);

const UNTIL_UNDONE = field('for', period, 'The time after which the operator undoes the action.', {
  absent: 'to the end',
  synonyms: ['duration'],
  keywords: { ...none(DISABLED), ...forever(ABSENT) },
});
export const DRAINED = required('from', nameList, 'The components or regions to take out of service.', {
  synonyms: ['region'],
  keywords: none(DISABLED),
});
export const DRAIN = action(
  ['drain', 'evacuate'],
  'Removes addresses from the answers of a `dns` component. Clients leave them within the TTL.',
  DRAINED,
  UNTIL_UNDONE,
);

export const NEW_WEIGHTS = required(
  'to',
  either(
    mapped(anyText, (name) => [[name, 1] as const]),
    shares('{ east: 10%, west: 90% }'),
  ),
  'The component or region that gets all traffic, or the share of each.',
  { keywords: none(DISABLED) },
);
export const SHIFT_TRAFFIC = action(
  ['shift traffic', 'shift'],
  'Replaces the routing policy of a `dns` component with weights. Health checks still apply.',
  NEW_WEIGHTS,
  UNTIL_UNDONE,
);

export const ROLLBACK = action(
  ['rollback', 'roll back'],
  'Restores the previous version, like `kubectl rollout undo`. It names the release. Without a controller, all updated instances restart at once.',
);

export const ACTION_TYPES: readonly ActionType[] = [
  SET_LIMIT,
  SCALE,
  ROLLBACK,
  FLUSH,
  FAILOVER_ACTION,
  DRAIN,
  SHIFT_TRAFFIC,
];

export const actionTypeOf = ({ kind }: ActionDesign): ActionType =>
  ACTION_TYPES.find(({ key }) => key === kind) as ActionType;

/** Returns all fields of an action. The first is named after the action type and holds the target. */
export const fieldsOfAction = (type: ActionType): readonly Field[] => [
  required(type.name, nameList, type.description, { synonyms: type.synonyms, keywords: none([]) }),
  ACTION_AT,
  ...type.fields,
];

/** Returns the step that undoes an action, if the action sets `for`. */
export function undoStep(one: ActionDesign, step: ActionStep): readonly ActionStep[] {
  const after = valueOf(one, UNTIL_UNDONE);
  return after === undefined ? [] : [{ ...step, after }];
}

/** Returns the enabled actions of one type that name a component, in order of time. */
export const actionsOn = ({ actions = [] }: ComponentDesign, { key }: ActionType): readonly ActionDesign[] =>
  actions.filter(({ kind }) => kind === key);

/** Returns the largest number of instances that a `scale` action gives a component, or 0 if none names it. */
export const largestScale = (component: ComponentDesign): number =>
  actionsOn(component, SCALE).reduce((max, one) => Math.max(max, valueOf(one, NEW_SCALE) ?? 0), 0);
