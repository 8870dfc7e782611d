/** Measures how the requests of a component are spread over its instances, and the lookups that a cache did not answer. */
import { sum } from '../../sim/base/collections.ts';
import { phaseRank } from '../../sim/base/phases.ts';
import type { RunComponent } from '../../sim/run/components.ts';
import type { RunResult } from '../../sim/run/result.ts';
import type { LinkTraffic } from '../../sim/world/metrics/traffic.ts';
import { memoize } from '../../explain/base/memoize.ts';
import { componentsByNode, controlNodes } from '../base/components.ts';
import type { NodeMetrics } from './node-metrics.ts';

/** Returns whether the calls between two components are those of a consumer to its log, or of a stream's own checkpoint coordinator. */
function isPolling(caller: RunComponent | undefined, callee: RunComponent | undefined): boolean {
  if (caller === undefined || callee === undefined) return false;
  return caller.consumes === (callee.owner ?? callee.name) || caller.type === 'checkpoints';
}

const loadByCallee = memoize((result: RunResult): ReadonlyMap<string, readonly LinkTraffic[]> => {
  const control = controlNodes(result);
  const components = componentsByNode(result);
  const isLoad = ({ from, to }: LinkTraffic): boolean =>
    !control.has(from) && !isPolling(components.get(from), components.get(to));
  return Map.groupBy((result.traffic?.links ?? []).filter(isLoad), ({ to }) => to);
});

/** Returns the links that bring load to each instance. Calls between the instances are replication, not load. */
export function incomingLinks(result: RunResult, nodes: readonly string[]): readonly (readonly LinkTraffic[])[] {
  const own = new Set(nodes);
  return nodes.map((node) => (loadByCallee(result).get(node) ?? []).filter(({ from }) => !own.has(from)));
}

export const totalOf = (
  links: readonly LinkTraffic[],
  ...fields: readonly Exclude<keyof LinkTraffic, 'from' | 'to'>[]
): number => sum(links.flatMap((link) => fields.map((field) => sum(link[field] ?? []))));

/** An instance is far from an even share if it has this many times as much, or less than half. */
const HIGH_SHARE = 1.5;
const LOW_SHARE = 0.5;
/** A smaller deviation, in standard deviations, can be chance. */
const SIGNIFICANT = 4;

/** `counts` has the requests of each instance. */
export function isUneven(counts: readonly number[]): boolean {
  const even = sum(counts) / counts.length;
  const isFar = (count: number): boolean => count >= HIGH_SHARE * even || count <= LOW_SHARE * even;
  return counts.some((count) => isFar(count) && Math.abs(count - even) > SIGNIFICANT * Math.sqrt(even));
}

/** A leader is meant to get more requests than its followers. */
export function hasLeader({ nodes: all, traffic }: RunResult, nodes: readonly string[]): boolean {
  const own = new Set(nodes);
  const phases = [
    ...all.flatMap(({ id, phase }) => (own.has(id) ? phase : [])),
    ...(traffic?.phases ?? []).flatMap(({ node, changes }) => (own.has(node) ? changes.map(([, phase]) => phase) : [])),
  ];
  return phases.some((phase) => phaseRank(phase) === 'leading');
}

/** The counter of the reads for which a caller got no answer from its cache, or did not try one that it knew to be down. */
export const BYPASSED = 'past-the-cache';

/** Returns the hits of a cache or of its caller as a fraction of all lookups, or undefined if it has none. */
export function hitRateOf(result: RunResult, nodes: readonly string[], metrics: NodeMetrics): number | undefined {
  const answered = metrics.total(nodes, 'hits', 'misses');
  const own = metrics.total(nodes, BYPASSED);
  const isCaller = own > 0 || metrics.total(nodes, 'loads') > 0;
  const lookups = answered + (isCaller ? own : answered && unansweredBy(result, nodes, answered, metrics));
  return lookups === 0 ? undefined : metrics.total(nodes, 'hits') / lookups;
}

function unansweredBy(result: RunResult, nodes: readonly string[], answered: number, metrics: NodeMetrics): number {
  const failures = (links: readonly LinkTraffic[]): number => totalOf(links, 'failed', 'timedOut', 'refused');
  const incoming = incomingLinks(result, nodes).flat();
  const callers = Map.groupBy(incoming, ({ from }) => from);
  if (metrics.total([...callers.keys()], 'loads') === 0) {
    // The requests to a proxy are not all lookups, so lost ones count in the same proportion as the others.
    const lost = totalOf(incoming, 'lost');
    return lost * Math.min(1, answered / Math.max(1, totalOf(incoming, 'calls') - lost));
  }
  // A caller with several caches has one counter, which is divided by the calls that each cache failed.
  const isCache = ({ to }: LinkTraffic): boolean =>
    metrics.total([to], 'hits', 'misses') > 0 && metrics.total([to], 'loads') === 0;
  const toCaches = Map.groupBy(
    (result.traffic?.links ?? []).filter((link) => isCache(link) || nodes.includes(link.to)),
    ({ from }) => from,
  );
  return sum(
    [...callers].map(
      ([caller, links]) =>
        (metrics.total([caller], BYPASSED) * failures(links)) / (failures(toCaches.get(caller) ?? []) || 1),
    ),
  );
}
