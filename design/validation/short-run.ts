/** Decides whether a few seconds of a design measure the same as a long run. */
import { compile, s, type Distribution, type Micros } from '../../sim/index.ts';
import { loadSteps, UNTIL } from '../components/clients.ts';
import type { Design } from '../core/design.ts';
import { isSet } from '../core/field.ts';
import { isDisabled } from '../core/special-values.ts';
import { HIT_RATE } from '../framework/cache-calls.ts';
import type { Component } from '../framework/component-type.ts';
import { AUTOSCALE, WARM_UP_TIME } from '../framework/lifecycle-fields.ts';
import { WARM_UP } from '../framework/site.ts';
import { SERVICE_TIME } from '../framework/standard-fields.ts';
import { isBuiltIn } from '../language/component-types.ts';
import { typedComponents } from '../language/topology.ts';

const LEAST_LOAD = s(5);
/** The load lasts at least this many times as long as the slowest work, so that the idle start hardly counts. */
const ROUNDS = 20;

function isSteady(component: Component): boolean {
  const { type } = component;
  const fills = type.cacheTtl !== undefined && !isSet(component, HIT_RATE);
  const varies = type.clients !== undefined && loadSteps(component).some(([, , change]) => change !== undefined);
  const isScheduled = (type.schedule?.(component) ?? []).length > 0;
  const changes = [AUTOSCALE, WARM_UP_TIME, UNTIL].some((field) => isSet(component, field));
  const accumulates = type.hasReserve?.(component) === true || type.window !== undefined;
  return isBuiltIn(component.is) && !(fills || varies || isScheduled || changes || accumulates);
}

/** Returns the values of some keys at any depth, such as in endpoints or in the scopes of a check. */
const valuesUnder = (keys: readonly string[], values: unknown): readonly unknown[] =>
  Object.entries(typeof values === 'object' ? (values ?? {}) : {}).flatMap(([key, value]) => [
    ...(keys.includes(key) ? [value] : []),
    ...valuesUnder(keys, value),
  ]);

const isDistribution = (value: unknown): value is Distribution =>
  typeof (value as { readonly kind?: unknown } | null)?.kind === 'string';

/** Returns the duration that is enough for a steady design, or undefined if the design changes during a run. */
export function shortRunOf(design: Design): Micros | undefined {
  const { faults, actions = [], components, checks } = design;
  if (![...faults, ...actions].every(isDisabled) || !typedComponents(design).every(isSteady)) return undefined;
  const work = valuesUnder([SERVICE_TIME.key, 'latency'], components).filter(isDistribution);
  const windows = valuesUnder(['window'], checks).filter((window) => typeof window === 'number');
  // Clients also stop a second before the end.
  return WARM_UP + Math.max(LEAST_LOAD, ...windows, ...work.map((time) => ROUNDS * compile(time).mean)) + s(1);
}
