/** A cache that is listed under `calls` means cache-aside for the store call that follows it. With no such call, it is a plain lookup. */
import type { CallDesign } from '../core/design.ts';
import { givenValue, isSet, valueOf } from '../core/field.ts';
import { CACHE_TIMEOUT } from './cache-calls.ts';
import { ASYNC, CALL_AS, CALL_PARALLEL, UPDATE } from './call-fields.ts';
import { CALL_CACHE, CALL_FOR, CALL_OPTIONS, CALL_TIMEOUT, OPTIONAL } from './calls.ts';
import type { Component } from './component-type.ts';
import { resolvedCalls } from './resolved-calls.ts';
import { defined } from './site.ts';
import { pathToCall, type Inconsistency, type Validation } from './validation.ts';

type Components = ReadonlyMap<string, Component>;

/** Maps each call to a store to the listed cache in front of it. Jobs and events are not reads, so their consumers have none. */
function cachedCalls(
  { type }: Component,
  calls: readonly CallDesign[],
  all: Components,
): ReadonlyMap<CallDesign, CallDesign> {
  const pairs = new Map<CallDesign, CallDesign>();
  if (type.calls?.routesToShards !== true || type.probes === undefined) return pairs;
  const lastCache = new Map<string | undefined, CallDesign>();
  for (const call of calls) {
    const callee = all.get(call.to)?.type;
    const cache = lastCache.get(call.endpoint);
    if (callee?.isCache === true) lastCache.set(call.endpoint, call);
    else if (
      cache !== undefined &&
      callee?.storesValues === true &&
      (valueOf(call, CALL_FOR) !== 'writes' || isSet(call, CALL_AS) || isSet(call, UPDATE))
    ) {
      const followsLookup = !valueOf(call, CALL_PARALLEL) && !valueOf(call, ASYNC);
      if (followsLookup && (valueOf(call, CALL_CACHE) ?? cache.to) === cache.to) pairs.set(call, cache);
      lastCache.delete(call.endpoint);
    }
  }
  return pairs;
}

/** Replaces each listed cache that has a store call after it by the `cache` option of that call. */
export function withCacheAside(
  caller: Component,
  calls: readonly CallDesign[],
  all: Components,
): readonly CallDesign[] {
  const pairs = cachedCalls(caller, calls, all);
  const merged = new Set(pairs.values());
  return calls.flatMap((call, i) => {
    const cache = pairs.get(call);
    if (merged.has(call)) return [];
    // A call that starts with the lookup must not move up to the call before the lookup.
    if (valueOf(call, CALL_PARALLEL) && merged.has(calls[i - 1] as CallDesign))
      return [{ ...call, values: { ...call.values, [CALL_PARALLEL.key]: false } }];
    if (cache === undefined) return [call];
    const options = defined({ [CALL_CACHE.key]: cache.to, [CACHE_TIMEOUT.key]: givenValue(cache, CALL_TIMEOUT) });
    return [{ ...call, values: { ...call.values, ...options } }];
  });
}

/** Reports the call options that have no meaning where `cache` is listed in front of a store. */
export function listedCacheProblems(cache: Component, design: Validation): readonly Inconsistency[] {
  return [...design.components.values()].flatMap((caller) =>
    [...cachedCalls(caller, resolvedCalls(caller, design.components), design.components)]
      .filter(([, call]) => call.to === cache.name)
      .flatMap(([store, call]) =>
        CALL_OPTIONS.filter((one) => one !== CALL_TIMEOUT)
          .filter((one) => design.valuesOf(caller, one, call).some((value) => one !== OPTIONAL || value === false))
          .map(({ key, name }) => ({
            path: `${pathToCall(caller, call)}.${key}`,
            message: `"${cache.name}" caches the call to "${store.to}", so a failed lookup falls through to that call and only \`timeout\` applies; remove \`${name}\`, or move it to "${store.to}"`,
          })),
      ),
  );
}
