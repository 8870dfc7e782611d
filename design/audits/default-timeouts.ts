/** Lists the timeouts that a design leaves at an optimistic default, and counts how often they expire in a run. */
import { CallError, type Micros, type NodeRef, type RunView } from '../../sim/index.ts';
import type { CallDesign } from '../core/design.ts';
import { isSet, valueOf, type Field } from '../core/field.ts';
import { CACHE_TIMEOUT, usualCacheTimeout } from '../framework/cache-calls.ts';
import { CALL_CACHE, CALL_TIMEOUT, supportedOptions, withoutIgnoredOptions } from '../framework/calls.ts';
import type { Component } from '../framework/component-type.ts';
import { CLIENT_TIMEOUT, REDIS_TIMEOUT, type DefaultTimeout } from '../framework/default-timeouts.ts';
import { withCacheAside } from '../framework/listed-caches.ts';
import { resolvedCalls } from '../framework/resolved-calls.ts';
import { formatParam, isCallAt } from '../language/field-address.ts';

type Components = ReadonlyMap<string, Component>;

export interface UnsetTimeout extends DefaultTimeout {
  /** The parameter that sets it. */
  readonly param: string;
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

function callTimeout(caller: Component, call: CallDesign, all: Components): UnsetTimeout | [] {
  const { type } = caller;
  const callee = all.get(call.to) as Component;
  // A load balancer has timeouts of its own.
  if (isSet(call, CALL_TIMEOUT) || !supportedOptions(type).includes(CALL_TIMEOUT) || type.picksOneCallee === true)
    return [];
  const usual = type.callTimeout === undefined ? CALL_TIMEOUT.fallback : type.callTimeout(caller, callee, call);
  const param = paramOf(caller, call, CALL_TIMEOUT);
  if (usual === undefined || param === undefined) return [];
  return {
    field: CALL_TIMEOUT,
    param,
    usual,
    realistic: callee.type.spreadsKeys === true ? REDIS_TIMEOUT : CLIENT_TIMEOUT,
    peers: callee.type.locator === undefined ? [call.to] : callee.calls.map(({ to }) => to),
  };
}

/** `listed` are the calls of the caller, and `made` are the same after each listed cache has become an option. */
function cacheTimeouts(
  caller: Component,
  cache: Component,
  listed: readonly CallDesign[],
  made: readonly CallDesign[],
): readonly UnsetTimeout[] {
  const cached = made.filter((call) => valueOf(call, CALL_CACHE) === cache.name);
  const unset = cached.filter((call) => !isSet(call, CACHE_TIMEOUT));
  const lookups = listed.filter(({ to }) => to === cache.name).length;
  // The parameter `api.hot.timeout` must reach all of these calls and no others.
  const hasOneParam =
    unset.length === cached.length &&
    (lookups === 0 || (lookups === cached.length && !made.some(({ to }) => to === cache.name)));
  const shared = formatParam({ part: caller.name, to: cache.name }, CALL_TIMEOUT.name);
  const usual: Micros = usualCacheTimeout(cache);
  return unset.flatMap((call) => {
    const param = hasOneParam ? shared : paramOf(caller, call, CACHE_TIMEOUT);
    return param === undefined
      ? []
      : { field: CACHE_TIMEOUT, param, usual, realistic: REDIS_TIMEOUT, peers: [cache.name] };
  });
}

export function unsetTimeouts(component: Component, all: Components): readonly UnsetTimeout[] {
  const { name, type } = component;
  const listed = resolvedCalls(component, all).map((call) => withoutIgnoredOptions(call, type));
  const made = withCacheAside(component, listed, all);
  const caches = new Set(made.flatMap((call) => all.get(valueOf(call, CALL_CACHE) ?? '') ?? []));
  const own = type.defaultTimeout?.(component, all);
  const found = [
    ...(own === undefined || isSet(component, own.field)
      ? []
      : [{ ...own, param: formatParam({ part: name }, own.field.name) }]),
    ...[...caches].flatMap((cache) => cacheTimeouts(component, cache, listed, made)),
    ...made.flatMap((call) => callTimeout(component, call, all)),
  ];
  const byParam = new Map(found.map((one) => [one.param, one]));
  return [...byParam.values()].filter(({ usual, realistic }) => usual < realistic);
}

/** Returns a function that counts the calls from `callers` to `peers` that have timed out so far. */
export function watchTimeouts(callers: readonly NodeRef[], peers: readonly NodeRef[], view: RunView): () => number {
  const ids = new Set(callers.map(({ id }) => id));
  let count = 0;
  for (const peer of peers)
    view.observe?.(peer, (event, { callerNode }, _at, failure) => {
      if (event !== 'failed' || !ids.has(callerNode?.id ?? '')) return;
      if (failure instanceof CallError && failure.kind === 'timeout') count++;
    });
  return () => count;
}
