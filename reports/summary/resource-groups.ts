/** Summarises each limited resource of a component or client group over its instances. */
import { sum } from '../../sim/base/collections.ts';
import { Histogram } from '../../sim/metrics/histogram.ts';
import { qualifiedName, type ResourceName } from './limited-resources.ts';
import { latencySummary } from './node-metrics.ts';
import { QUEUE_LIMIT, rejectionsAt, type Rejections } from './rejections.ts';
import {
  durationOf,
  hasLag,
  runningShare,
  sharesQueue,
  waitsOf,
  type LoadedRun,
  type MeasuredResource,
} from './resources.ts';
import type { ComponentSummary, ResourceSummary } from './summary-data.ts';

/** A component or a client group. */
export interface ResourceOwner extends Pick<
  ComponentSummary,
  'name' | 'role' | 'throughputPerSecond' | 'attemptsPerCall' | 'consumes' | 'queue'
> {
  readonly nodes: readonly string[];
  readonly resources: readonly MeasuredResource[];
}

export interface ResourceGroup {
  readonly owner: ResourceOwner;
  readonly summary: ResourceSummary;
  /** The resource of each instance, busiest first. It is empty for a limit that has no capacity, such as a queue timeout. */
  readonly members: readonly MeasuredResource[];
  readonly rejections: readonly Rejections[];
  /** The number of requests that it served. */
  readonly requests: number;
}

export function resourceGroups(owner: ResourceOwner, run: LoadedRun): readonly ResourceGroup[] {
  const { metrics } = run;
  const groups = new Map<string, { name: ResourceName; members: MeasuredResource[]; rejections: Rejections[] }>();
  const groupOf = (name: ResourceName): { members: MeasuredResource[]; rejections: Rejections[] } => {
    const group = groups.get(qualifiedName(name)) ?? { name, members: [], rejections: [] };
    groups.set(qualifiedName(name), group);
    return group;
  };
  for (const node of owner.nodes)
    for (const one of rejectionsAt(node, owner.role, metrics)) groupOf({ resource: one.limit }).rejections.push(one);
  const counted = new Set(groups.keys());
  for (const member of owner.resources) {
    const { members, rejections } = groupOf(member.usage);
    const limit = qualifiedName(member.usage);
    const rejected = metrics.counter(member.node, `${member.name}.rejected`);
    members.push(member);
    if (rejected !== undefined && !counted.has(limit))
      rejections.push({ node: member.node, limit, count: rejected.value, counters: [rejected.name] });
  }
  return [...groups.values()].map(({ name: { resource, callee }, members: all, rejections }) => {
    const members = all.toSorted((a, b) => b.usage.utilisation - a.usage.utilisation);
    const waits = new Histogram();
    for (const { node, name } of members) waits.merge(waitsOf([node], name, metrics));
    const wait = lagWait(resource, owner, run) ?? latencySummary(waits) ?? sharedWait(resource, members, owner, run);
    const { saturated: _, ...usage } = members[0]?.usage ?? {};
    const summary: ResourceSummary = {
      component: owner.name,
      node: (members[0] ?? rejections[0])?.node ?? owner.name,
      resource,
      ...(callee === undefined ? {} : { callee }),
      ...usage,
      ...(members.length > 1 &&
        sharesQueue(owner, metrics) && { node: owner.name, utilisation: meanUtilisation(members, run) }),
      ...(wait === undefined ? {} : { wait }),
      rejected: sum(rejections.map(({ count }) => count)),
    };
    const requests = waits.count || ((owner.throughputPerSecond ?? 0) * durationOf(run.load)) / 1e6;
    return { owner, summary, members, rejections, requests };
  });
}

function meanUtilisation(members: readonly MeasuredResource[], run: LoadedRun): number {
  const running = sum(members.map(({ node }) => runningShare(node, run)));
  return sum(members.map(({ node, usage }) => usage.utilisation * runningShare(node, run))) / (running || 1);
}

/** Messages wait in the log for the resources of its consumer. */
const lagWait = (resource: string, { nodes, queue }: ResourceOwner, { metrics }: LoadedRun): ResourceSummary['wait'] =>
  (resource === 'concurrency' || resource === 'cpu') && nodes.some((node) => hasLag(node, metrics))
    ? queue?.delay
    : undefined;

/** Returns the wait for a resource that has no histogram of its own. Jobs wait for a worker in their message queue. */
function sharedWait(
  resource: string,
  members: readonly MeasuredResource[],
  { role, nodes, consumes, queue }: ResourceOwner,
  { metrics }: LoadedRun,
): ResourceSummary['wait'] {
  if (resource === 'concurrency' && consumes !== undefined)
    return latencySummary(metrics.histogram([consumes], 'queue.delay'));
  if (resource === QUEUE_LIMIT && role !== 'broker')
    return latencySummary(waitsOf(nodes, 'threads', metrics)) ?? latencySummary(waitsOf(nodes, 'cpu', metrics));
  return resource === QUEUE_LIMIT || members.some(({ queue: own }) => (own?.max ?? 0) > 0) ? queue?.delay : undefined;
}
