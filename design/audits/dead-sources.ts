/** Finds a component that stays down behind cached or stale values. */
import { durationText, instantText, type Micros, type RunView } from '../../sim/index.ts';
import type { CallDesign } from '../core/design.ts';
import { valueOf } from '../core/field.ts';
import { FOREVER } from '../core/special-values.ts';
import { FALLBACK } from '../framework/call-fields.ts';
import { CALL_CACHE, isOptionalCall } from '../framework/calls.ts';
import type { Component } from '../framework/component-type.ts';
import { fallbackCallee } from '../framework/resolved-calls.ts';
import { Routes } from '../framework/routes.ts';
import { refsOf, type Topology } from '../framework/site.ts';
import { LEAST_FAILURES, type Finder } from './finder.ts';

/** Returns what answers a read while its callee fails, and for how long it can, or undefined if nothing does. */
function maskOf(caller: Component, call: CallDesign, { components }: Topology): readonly [string, Micros] | undefined {
  if (isOptionalCall(call) || fallbackCallee(call, components) !== undefined) return undefined;
  if (valueOf(call, FALLBACK) === 'stale') return [`the stale responses of ${caller.name}`, Infinity];
  const cache = components.get(valueOf(call, CALL_CACHE) ?? '') ?? caller;
  const ttl = cache.type.cacheTtl?.(cache);
  return ttl === undefined ? undefined : [`the cached values of ${cache.name}`, ttl];
}

/** Returns a function that says why a callee no longer answers at the end of the run, if it does not. */
function watchCallee(
  caller: Component,
  callee: Component,
  topology: Topology,
  routes: Routes,
  view: RunView,
): () => string | undefined {
  const callers = new Set(refsOf(topology, caller.name).map(({ id }) => id));
  let failures = 0;
  let since: Micros = 0;
  for (const node of refsOf(topology, callee.name))
    view.observe?.(node, (event, { callerNode }, at) => {
      if (!callers.has(callerNode?.id ?? '')) return;
      if (event === 'succeeded') failures = 0;
      if (event === 'failed' && failures++ === 0) since = at;
    });
  return () => {
    // A fault that has healed leaves nothing to hide.
    if (view.healedAt !== undefined && view.healedAt > 0) return undefined;
    if (failures >= LEAST_FAILURES)
      return `every call from ${caller.name} to ${callee.name} has failed since ${instantText(since)}`;
    const sources = routes.readSourcesOf([callee, '']).filter((name) => topology.components.has(name));
    const down = [callee.name, ...(sources.length === 1 ? sources : [])].find((name) =>
      refsOf(topology, name).every((node) => view.node(node).status !== 'up'),
    );
    return down && `${down} is down at the end of the run`;
  };
}

export function deadSources(topology: Topology, view: RunView): Finder {
  const { components } = topology;
  const routes = new Routes(components);
  const watched = [...components.values()].flatMap((caller) =>
    caller.calls.flatMap((call) => {
      const mask = maskOf(caller, call, topology);
      return mask
        ? { mask, outage: watchCallee(caller, components.get(call.to) as Component, topology, routes, view) }
        : [];
    }),
  );
  return () =>
    watched.flatMap(({ mask: [mask, ttl], outage }) => {
      const advice = ttl < FOREVER ? `; run for at least ${durationText(view.end + ttl)} to see them expire` : '';
      const cause = outage();
      return cause === undefined ? [] : `${cause}, and only ${mask} hide that${advice}`;
    });
}
