/** Warns about failures that the checks of a design cannot see: an endpoint that an average hides, and a dead source behind cached values. */
import { valueAt } from '../../sim/base/collections.ts';
import {
  durationText,
  instantText,
  type Audit,
  type Micros,
  type Operation,
  type RunView,
  type Verdict,
} from '../../sim/index.ts';
import type { CallDesign } from '../core/design.ts';
import { valueOf } from '../core/field.ts';
import { FOREVER } from '../core/special-values.ts';
import { FALLBACK } from '../framework/call-fields.ts';
import { CALL_CACHE, isOptionalCall } from '../framework/calls.ts';
import type { Component } from '../framework/component-type.ts';
import { fallbackCallee } from '../framework/resolved-calls.ts';
import { Routes } from '../framework/routes.ts';
import { refsOf, type Topology } from '../framework/site.ts';

/** Fewer failures than this can be chance. */
const LEAST_FAILURES = 5;
/** An endpoint that fails this share of its requests is broken for its users, whatever the SLO of all requests. */
const BROKEN_SHARE = 0.25;

type Findings = (verdicts: readonly Verdict[]) => readonly string[];

const isAbout = ({ check, scopes = [] }: Verdict, endpoint: string): boolean =>
  check.endsWith(`.${endpoint})`) || scopes.some(({ scope }) => scope.endsWith(`.${endpoint}`));

/** An endpoint that a check names has its own target. */
function brokenEndpoints(view: RunView): Findings {
  const counts = new Map<string, { sent: number; failed: number }>();
  const count = ({ endpoint, outcome, background }: Operation): void => {
    if (endpoint === undefined || background === true || outcome === 'pending') return;
    const own = valueAt(counts, endpoint, () => ({ sent: 0, failed: 0 }));
    own.sent++;
    if (outcome !== 'ok') own.failed++;
  };
  const isDropped = view.follow?.(count);
  return (verdicts) => {
    if (isDropped?.() !== true) {
      counts.clear();
      view.operations.forEach(count);
    }
    const all = [...counts].filter(([, { sent, failed }]) => failed >= LEAST_FAILURES && failed >= BROKEN_SHARE * sent);
    return all
      .filter(([name]) => all.length < counts.size && !verdicts.some((verdict) => isAbout(verdict, name)))
      .map(
        ([name, { sent, failed }]) =>
          `${failed} of ${sent} requests to the endpoint ${name} failed, and no check is about it`,
      );
  };
}

/** Returns what answers a read while its callee fails, and for how long it can, or undefined if nothing does. */
function maskOf(caller: Component, call: CallDesign, { components }: Topology): readonly [string, Micros] | undefined {
  if (isOptionalCall(call) || fallbackCallee(call, components) !== undefined) return undefined;
  if (valueOf(call, FALLBACK) === 'stale') return [`the stale responses of ${caller.name}`, Infinity];
  const cache = components.get(valueOf(call, CALL_CACHE) ?? '') ?? caller;
  const ttl = cache.type.cacheTtl?.(cache);
  return ttl === undefined ? undefined : [`the cached values of ${cache.name}`, ttl];
}

/** Returns a function that says why a callee no longer answers at the end of the run, if it does not. */
function watchCallee(callee: Component, topology: Topology, routes: Routes, view: RunView): () => string | undefined {
  let failures = 0;
  let since: Micros = 0;
  for (const node of refsOf(topology, callee.name))
    view.observe?.(node, (event, _call, at) => {
      if (event === 'succeeded') failures = 0;
      if (event === 'failed' && failures++ === 0) since = at;
    });
  return () => {
    // A fault that has healed leaves nothing to hide.
    if (view.healedAt !== undefined && view.healedAt > 0) return undefined;
    if (failures >= LEAST_FAILURES) return `every call to ${callee.name} has failed since ${instantText(since)}`;
    const sources = routes.readSourcesOf([callee, '']).filter((name) => topology.components.has(name));
    const down = [callee.name, ...(sources.length === 1 ? sources : [])].find((name) =>
      refsOf(topology, name).every((node) => view.node(node).status !== 'up'),
    );
    return down && `${down} is down at the end of the run`;
  };
}

function deadSources(topology: Topology, view: RunView): Findings {
  const { components } = topology;
  const routes = new Routes(components);
  const watched = [...components.values()].flatMap((caller) =>
    caller.calls.flatMap((call) => {
      const mask = maskOf(caller, call, topology);
      return mask ? { mask, outage: watchCallee(components.get(call.to) as Component, topology, routes, view) } : [];
    }),
  );
  return () =>
    watched.flatMap(({ mask: [mask, ttl], outage }) => {
      const advice = ttl < FOREVER ? `; run for at least ${durationText(view.end + ttl)} to see them expire` : '';
      const cause = outage();
      return cause === undefined ? [] : `${cause}, and only ${mask} hide that${advice}`;
    });
}

/** It says nothing if a check is violated, which is reason enough to look at the run. */
export function hiddenFailures(topology: Topology): Audit {
  const hasEndpoints = [...topology.components.values()].some(
    (one) => (one.type.clients?.endpoints(one).length ?? 0) > 1,
  );
  return {
    begin(view) {
      const all = [deadSources(topology, view), ...(hasEndpoints ? [brokenEndpoints(view)] : [])];
      return (verdicts) =>
        verdicts.some(({ status }) => status === 'violated')
          ? {}
          : { warnings: [...new Set(all.flatMap((find) => find(verdicts)))] };
    },
  };
}
