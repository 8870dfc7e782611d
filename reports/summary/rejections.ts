/** Counts the requests that the limits of a component have rejected. */
import type { NodeMetrics } from './node-metrics.ts';
import type { ComponentSummary } from './summary-data.ts';

export const QUEUE_LIMIT = 'queue limit';
export const RATE_LIMIT = 'rate limit';

/** The requests that one limit of a node has rejected. */
export interface Rejections {
  readonly node: string;
  readonly limit: string;
  readonly count: number;
  /** The counters that show when it happened. */
  readonly counters: readonly string[];
}

export function rejectionsAt(node: string, role: string, metrics: NodeMetrics): readonly Rejections[] {
  const of = (limit: string, counters: readonly string[], others = 0): Rejections => ({
    node,
    limit,
    counters,
    count: metrics.total([node], ...counters) - others,
  });
  const adaptive = of('concurrency limit', ['concurrency limit refused']);
  // A server also counts the rejections of its fixed concurrency limit and of its own queue as `shed`.
  const fixed = of('concurrency limit', ['concurrency limit.rejected'], adaptive.count);
  const queued = of(QUEUE_LIMIT, ['queue limit.rejected']);
  return [
    of('connection limit', ['too-many-connections']),
    of(RATE_LIMIT, ['limited']),
    of('load shedding', ['shed', 'shedder refused'], Math.max(0, fixed.count) + queued.count),
    adaptive,
    fixed,
    queued,
    of(QUEUE_LIMIT, ['queue.rejected']),
    { ...of(QUEUE_LIMIT, ['failed']), count: role === 'server' ? rejectedByCpu(node, metrics) : 0 },
  ].filter(({ count }) => count > 0);
}

/** Returns the limit that has rejected the most requests. */
export function rejectionsOf(
  nodes: readonly string[],
  role: string,
  metrics: NodeMetrics,
): ComponentSummary['rejected'] {
  const counts = new Map<string, number>();
  for (const { limit, count } of nodes.flatMap((node) => rejectionsAt(node, role, metrics)))
    counts.set(limit, (counts.get(limit) ?? 0) + count);
  return [...counts].map(([limit, count]) => ({ limit, count })).toSorted((a, b) => b.count - a.count)[0];
}

/**
 * A CPU does not count the jobs that its full queue rejects. They are the requests of a server that ended without starting a job, and
 * for no other counted reason. The result is too low by the jobs of probes and of requests that never ended.
 */
function rejectedByCpu(node: string, metrics: NodeMetrics): number {
  // A server with the gauge `queue` has its own queue, and counts its rejections.
  if (metrics.gauge(node, 'cpu.queue') === undefined || metrics.gauge(node, 'queue') !== undefined) return 0;
  const refusals = metrics.counterNames(node).filter((name) => name.endsWith(' refused'));
  const explained = metrics.total([node], 'cpu.jobs', 'expired', 'limited', ...refusals);
  const unexplained = metrics.total([node], 'served', 'failed') - explained;
  return Math.max(0, Math.min(unexplained, metrics.total([node], 'failed')));
}
