/** Finds a dependency that answers no call at the end of the run, while a fallback or a cache keeps requests succeeding. */
import { onePerSubject, warning, type Warning } from '../../sim/base/diagnostics/warning.ts';
import { failsMoreOften } from '../../sim/check/core/service-level.ts';
import { type Micros, type RunView } from '../../sim/index.ts';
import { recoveryLimitOf } from '../language/recovery-target.ts';
import type { CallDesign, Design } from '../core/design.ts';
import { isSet, valueOf } from '../core/field.ts';
import { FOREVER } from '../core/special-values.ts';
import { CIRCUIT_BREAKER, FALLBACK } from '../framework/call-fields.ts';
import type { Component } from '../framework/component-type.ts';
import { fallbackCallee } from '../framework/resolved-calls.ts';
import { Routes } from '../framework/routes.ts';
import { componentName, refsOf, type Topology } from '../framework/site.ts';
import type { Finder } from './finder.ts';
import { longestBackoffOf, CALL_CACHE, CALL_TIMEOUT, isOptionalCall, RETRIES } from '../framework/calls.ts';

/** The means by which a request succeeds although its call has failed. */
interface Mask {
  readonly kind: 'optional' | 'component' | 'stale' | 'cached';
  /** Completes "but …". */
  readonly text: string;
}

interface MaskedCall {
  readonly caller: Component;
  readonly call: CallDesign;
  readonly mask: Mask;
}

function maskOf(caller: Component, call: CallDesign, { components }: Topology): Mask | undefined {
  const fallback = fallbackCallee(call, components);
  if (fallback !== undefined) return { kind: 'component', text: `the fallback ${fallback} hides that` };
  if (isOptionalCall(call)) return { kind: 'optional', text: 'their requests succeeded without it' };
  const cache = components.get(valueOf(call, CALL_CACHE) ?? '') ?? caller;
  if (cache.type.cacheTtl !== undefined)
    return { kind: 'cached', text: `the cached values of ${cache.name} hide that` };
  const isStale = valueOf(call, FALLBACK) === 'stale';
  return isStale ? { kind: 'stale', text: `the stale responses of ${caller.name} hide that` } : undefined;
}

/** Returns the time for which an earlier call can still fail after a later one has succeeded. */
function longestCall(call: CallDesign): Micros {
  const timeout = valueOf(call, CALL_TIMEOUT);
  return (1 + valueOf(call, RETRIES)) * ((timeout < FOREVER ? timeout : 0) + longestBackoffOf(call));
}

/**
 * Returns a function that counts the failures after `from` and after the last success, if chance does not explain them.
 * An open circuit breaker fails calls without sending them, so a failure is counted where its mask takes effect.
 */
function watch(
  { caller, call, mask: { kind } }: MaskedCall,
  from: Micros,
  topology: Topology,
  view: RunView,
): () => number {
  const callers = new Set(refsOf(topology, caller.name).map(({ id }) => id));
  const earlier = { ok: 0, failed: 0 };
  const overlap = longestCall(call);
  let failed = 0;
  let countsFrom = from;
  const fail = (id: string): void => {
    if (view.now > countsFrom && callers.has(id)) failed++;
  };
  for (const node of refsOf(topology, call.to)) {
    view.observe?.(node, (event, { callerNode }, at) => {
      if (event === 'failed' && kind === 'cached') fail(callerNode?.id ?? '');
      if (event !== 'succeeded' || !callers.has(callerNode?.id ?? '')) return;
      earlier.ok++;
      earlier.failed += failed;
      failed = 0;
      countsFrom = Math.max(from, at + overlap);
    });
    if (kind === 'stale')
      view.observeResults?.(
        node,
        ({ id }) =>
          () =>
            fail(id),
      );
    if (kind === 'optional')
      view.observeSideCalls?.(node, (side) => (error) => {
        // The ledger reports a lost asynchronous write.
        const isOwed = side.kind === 'async' && ((side.payload as { op?: string }).op ?? 'read') !== 'read';
        if (error !== undefined && !isOwed) fail(side.caller.id);
      });
  }
  for (const node of kind === 'component' ? refsOf(topology, valueOf(call, FALLBACK) as string) : [])
    view.observe?.(node, (event, { callerNode }) => void (event === 'succeeded' && fail(callerNode?.id ?? '')));
  return () => (failsMoreOften({ ok: 0, failed }, earlier) ? failed : 0);
}

function warningOf(
  { caller, call, mask }: MaskedCall,
  failed: number,
  topology: Topology,
  view: RunView,
): Warning | [] {
  const { components } = topology;
  const callee = components.get(call.to) as Component;
  const related = new Routes(components).readSourcesOf([callee, '']);
  // A cache that answers every read makes no calls that could fail.
  const down = [call.to, ...(related.length === 1 ? related : [])].find(
    (name) => components.has(name) && refsOf(topology, name).every((node) => view.node(node).status !== 'up'),
  );
  if (failed === 0 && (mask.kind !== 'cached' || down === undefined)) return [];
  const isFaulty = view.healedAt === undefined || down !== undefined;
  // The design declares both the fault and that its requests are complete without this callee.
  if (isFaulty && (mask.kind === 'component' || (mask.kind === 'optional' && !isSet(call, FALLBACK)))) return [];
  const fact =
    failed === 0
      ? `${down} is down at the end of the run`
      : `the last ${failed} calls from ${caller.name} to ${call.to} failed`;
  const advice = isFaulty
    ? 'end the fault with `for`, or add redundancy'
    : isSet(call, CIRCUIT_BREAKER)
      ? 'they keep failing while the `circuit breaker` is open, so shorten that time'
      : `compare the call's \`timeout\` with the latency and the errors of ${call.to}`;
  return { ...warning('dead-dependency', componentName(callee), `${fact}, but ${mask.text}; ${advice}`), related };
}

export function deadDependencies(design: Design, topology: Topology, view: RunView): Finder {
  const from =
    view.firstFaultAt === undefined ? 0 : (view.recoveryFrom ?? 0) + (recoveryLimitOf(design, 'within') ?? 0);
  const watched = [...topology.components.values()].flatMap((caller) =>
    caller.calls.flatMap((call) => {
      const mask = maskOf(caller, call, topology);
      return mask ? { caller, call, mask, failed: watch({ caller, call, mask }, from, topology, view) } : [];
    }),
  );
  return () => onePerSubject(watched.flatMap((one) => warningOf(one, one.failed(), topology, view)));
}
