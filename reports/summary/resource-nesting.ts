/** Determines which resources a request can wait for while it holds another one. */
import type { RunResult } from '../../sim/run/result.ts';
import { componentsByNode } from '../base/components.ts';
import { QUEUE_LIMIT, RATE_LIMIT } from './rejections.ts';
import type { ResourceGroup } from './resource-groups.ts';
import type { LoadedRun } from './resources.ts';

/** The resource that stands for a backlog in a message queue. */
export const CONSUMERS = 'consumers';

/** The order in which a request takes the resources of one component. Custom pools are in the place of `CUSTOM`. */
const CUSTOM = '';
const LAYERS: readonly (readonly string[])[] = [
  [RATE_LIMIT, QUEUE_LIMIT, CONSUMERS, 'connection limit', 'concurrency limit', 'load shedding', 'memory'],
  ['threads', 'concurrency'],
  [CUSTOM],
  ['bulkhead'],
  ['pool'],
  ['cpu'],
];

function layerOf(resource: string): number {
  const layer = LAYERS.findIndex((names) => names.includes(resource));
  return layer < 0 ? layerOf(CUSTOM) : layer;
}

/** Returns whether requests wait when the resource is full. The others reject them at once. */
export const delaysRequests = ({ summary: { resource, wait } }: ResourceGroup): boolean =>
  resource === 'bulkhead' ? (wait?.meanUs ?? 0) > 0 : layerOf(resource) > 0;

export type Nesting = (outer: ResourceGroup, inner: ResourceGroup) => boolean;

/** Returns a function that says whether a wait for `inner` keeps `outer` taken. */
export function nestingOf(result: RunResult, groups: readonly ResourceGroup[], run: LoadedRun): Nesting {
  const callees = calleesOf(result, run);
  const reached = new Map<ResourceGroup, ReadonlySet<string>>();
  const behind = (group: ResourceGroup): ReadonlySet<string> => {
    const names = new Set(firstCallees(group, groups, run) ?? callees.get(group.owner.name));
    for (const name of names) for (const next of callees.get(name) ?? []) names.add(next);
    reached.set(group, names);
    return names;
  };
  return (outer, inner) => {
    const held = outer.summary;
    const awaited = inner.summary;
    if (held.resource === 'cpu' || held.resource === RATE_LIMIT) return false;
    if (outer.owner === inner.owner)
      return layerOf(held.resource) < layerOf(awaited.resource) && (held.callee ?? awaited.callee) === awaited.callee
        ? true
        : heldFor(outer, run).includes(awaited.callee ?? '');
    if ((reached.get(outer) ?? behind(outer)).has(inner.owner.name)) return true;
    // If the calls are not known, any CPU may be behind it.
    return awaited.resource === 'cpu' && result.traffic === undefined && !callees.has(outer.owner.name);
  };
}

/** Returns a function that says whether clients wait for a resource. If their calls are not known, they may wait for any. */
export function awaitedBy(
  clients: readonly string[],
  result: RunResult,
  run: LoadedRun,
): (group: ResourceGroup) => boolean {
  const callees = calleesOf(result, run);
  if (!clients.some((name) => callees.has(name))) return () => true;
  const names = new Set(clients);
  for (const name of names) for (const next of callees.get(name) ?? []) names.add(next);
  for (const { name, owner = '' } of componentsByNode(result).values()) if (names.has(owner)) names.add(name);
  return (group) => {
    const { owner, summary } = group;
    if (!names.has(owner.name)) return false;
    if (summary.callee === undefined || clients.includes(owner.name)) return true;
    return [summary.callee, ...heldFor(group, run)].some((name) => callees.get(owner.name)?.has(name) ?? true);
  };
}

/** Returns the callees of each component: those that it declares, or else those that it called. */
function calleesOf(result: RunResult, { componentOf }: LoadedRun): ReadonlyMap<string, ReadonlySet<string>> {
  const components = componentsByNode(result);
  const callees = new Map<string, Set<string>>();
  for (const { name, waitsFor } of components.values())
    if (waitsFor !== undefined) callees.set(name, new Set(waitsFor));
  for (const { from, to, calls } of result.traffic?.links ?? []) {
    if (calls === undefined || components.get(from)?.waitsFor !== undefined) continue;
    const caller = componentOf(from) ?? from;
    callees.set(caller, (callees.get(caller) ?? new Set<string>()).add(componentOf(to) ?? to));
  }
  return callees;
}

/** Returns the components that keep a resource taken, or undefined if all callees of its owner do. */
function firstCallees(
  group: ResourceGroup,
  groups: readonly ResourceGroup[],
  run: LoadedRun,
): readonly string[] | undefined {
  const { owner, summary } = group;
  if (owner.role === 'broker')
    return groups.flatMap(({ owner: { name, consumes = '' } }) => (owner.nodes.includes(consumes) ? [name] : []));
  return summary.callee === undefined ? undefined : [summary.callee, ...heldFor(group, run)];
}

/** Returns the components that were called while a connection of the pool was held. */
const heldFor = ({ members }: ResourceGroup, { metrics, componentOf }: LoadedRun): readonly string[] =>
  members.flatMap(({ node, name }) =>
    metrics.counterNames(node).flatMap((counter) => {
      const [pool, callee = ''] = counter.split('.held for ');
      return pool === name ? (componentOf(callee) ?? []) : [];
    }),
  );
