/** The timeouts and failover times of a design, which decide how long a failure lasts. */
import { affectedNodes, durationText, s, type Audit, type Micros } from '../../sim/internal.ts';
import type { CallDesign, Design, Values } from '../core/design.ts';
import { isSet, valueOf, type Field } from '../core/field.ts';
import { FOREVER } from '../core/special-values.ts';
import { CACHE_TIMEOUT } from '../framework/cache-calls.ts';
import { CALL_CACHE, CALL_TIMEOUT, RETRIES, supportedOptions, timeoutDefaultOf } from '../framework/calls.ts';
import type { Component } from '../framework/component-type.ts';
import { formatParam, isCallAt } from '../language/field-address.ts';
import { typedComponents } from '../language/topology.ts';

type Components = ReadonlyMap<string, Component>;

interface Timer {
  /** The parameter that sets it. */
  readonly param: string;
  readonly value: Micros;
  /** The origin of the value, if it is a default. */
  readonly source: string | undefined;
  /** The components for whose failure it waits. */
  readonly awaits: readonly string[];
  /** A value that detects a failure within a short run. */
  readonly fast: string;
  /** Whether nothing is tried again when it expires. */
  readonly isFinal?: boolean;
}

const FAST_TIMEOUT = '1s';

/** Returns the product's setting that a default stands for, or undefined if the design sets the field. */
function sourceOf(component: Component, field: Field): string | undefined {
  if (isSet(component, field)) return undefined;
  const preset = component.type.presets?.find(({ name }) => name === component.preset);
  return preset?.values.find((one) => one.field === field)?.setting ?? field.source;
}

function failoverTimers(component: Component): readonly Timer[] {
  return (component.type.failoverTimers?.(component) ?? []).flatMap(([field, fast]) => {
    const value = valueOf(component, field) ?? FOREVER;
    const param = formatParam({ part: component.name }, field.name);
    const isSlow = value < FOREVER && value > (field.type.parse(fast) as Micros);
    return isSlow ? { param, value, source: sourceOf(component, field), awaits: [component.name], fast } : [];
  });
}

/** Returns the shortest parameter that sets an option of this call and replaces no value of the design, if there is one. */
function paramOf({ name: part, calls }: Component, call: CallDesign, option: Field): string | undefined {
  const { values: _values, ...address } = call;
  const owner = [
    { part, to: call.to },
    { part, ...address },
  ].find((one) => {
    const named = calls.filter((written) => isCallAt(written, one));
    return named.length > 0 && !named.some((written) => isSet(written, option));
  });
  return owner && formatParam(owner, option.name);
}

function defaultTimeout(
  param: string | undefined,
  field: Field,
  awaits: readonly string[],
  isFinal: boolean,
): Timer | [] {
  if (param === undefined) return [];
  return { param, value: field.fallback as Micros, source: field.source, awaits, fast: FAST_TIMEOUT, isFinal };
}

/** Returns the timeouts that a component leaves at their defaults. A `timeout` of its own replaces those of its calls. */
function defaultTimeouts(caller: Component, all: Components): readonly Timer[] {
  const { name, type, calls } = caller;
  const own = type.fields.find((field) => field.name === CALL_TIMEOUT.name && field.source !== undefined);
  if (own !== undefined) {
    if (isSet(caller, own) || calls.some((call) => isSet(call, CALL_TIMEOUT))) return [];
    const callees = calls.map(({ to }) => to);
    return [defaultTimeout(formatParam({ part: name }, own.name), own, callees, type.picksOneCallee === true)].flat();
  }
  // A component that buffers its requests has no caller waiting.
  if (!supportedOptions(type).includes(CALL_TIMEOUT) || type.buffers === true) return [];
  return calls.flatMap((call) => {
    const cache = valueOf(call, CALL_CACHE);
    const ofCall = defaultTimeout(
      paramOf(caller, call, CALL_TIMEOUT),
      timeoutDefaultOf(call, all),
      [call.to],
      !valueOf(call, RETRIES),
    );
    const ofCache =
      cache === undefined ? [] : defaultTimeout(paramOf(caller, call, CACHE_TIMEOUT), CACHE_TIMEOUT, [cache], true);
    return [ofCall, ofCache].flat();
  });
}

function timersOf(design: Design): readonly Timer[] {
  const components = typedComponents(design);
  const all = new Map(components.map((one) => [one.name, one]));
  const timers = [...components.flatMap(failoverTimers), ...components.flatMap((one) => defaultTimeouts(one, all))];
  return [...new Map(timers.map((one) => [one.param, one])).values()];
}

/** Returns the parameters that let a failover complete within the faults of a scan for single points of failure. */
export function fastFailoverOf(design: Design): Values | undefined {
  const params = timersOf(design).map(({ param, fast }) => [param, fast]);
  return params.length === 0 ? undefined : Object.fromEntries(params);
}

/** A longer wait is left to a design whose `duration` covers it. */
const MAX_WAIT = s(120);

/** Returns the longest wait for each component that ends in a failover or a retry. */
export function waitsOf(design: Design): Readonly<Record<string, Micros>> | undefined {
  const waits = timersOf(design)
    .filter(({ value, isFinal }) => !isFinal && value <= MAX_WAIT)
    .toSorted((a, b) => a.value - b.value)
    .flatMap(({ awaits, value }) => awaits.map((name) => [name, value]));
  return waits.length === 0 ? undefined : Object.fromEntries(waits);
}

const MAX_NAMED = 3;

/** Names the defaults that wait for the components that faults have hit, if a check is violated. */
export const defaultsAudit = (design: Design): Audit => ({
  begin: (view) => (verdicts) => {
    if (!verdicts.some(({ status }) => status === 'violated')) return {};
    const hit = view.faults
      .flatMap(({ fault }) => (fault === undefined ? [] : affectedNodes(fault, view.nodes)))
      .map(({ id }) => id);
    const isHit = (name: string): boolean => hit.some((id) => id === name || id.startsWith(`${name}.`));
    const used = timersOf(design).filter(({ source, awaits }) => source !== undefined && awaits.some(isHit));
    const texts = used.map(({ param, value, source }) => `${param} is ${durationText(value)} by default (${source})`);
    return { defaults: texts.slice(0, MAX_NAMED) };
  },
});
