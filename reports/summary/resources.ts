/** Measures the limited resources of nodes (CPU, thread pool, worker concurrency, pools, limits) and the queues in front of them. */
import { sum } from '../../sim/base/collections.ts';
import type { Histogram } from '../../sim/metrics/histogram.ts';
import { identify, limitedResources, shareOf } from './limited-resources.ts';
import { greatest, latencySummary, meanDuring, type NamedGauge, type NodeMetrics } from './node-metrics.ts';
import { QUEUE_LIMIT } from './rejections.ts';
import type { QueueSummary, ResourceSummary, ResourceUsage, TimeSpan } from './summary-data.ts';

/** The metrics of a run, its loaded interval and its end. */
export interface LoadedRun {
  readonly metrics: NodeMetrics;
  readonly load: TimeSpan;
  readonly end: number;
  /** Returns the name of the row to which a node belongs. */
  readonly componentOf: (node: string) => string | undefined;
}

/** A resource counts as saturated for a period if it is this busy for at least `MIN_SATURATION_US` and `MIN_BACKLOG` requests queue. */
const FULLY_BUSY = 0.98;
const MIN_SATURATION_US = 1_000_000;
export const MIN_BACKLOG = 10;

/** Returns the share of the loaded interval in which an instance ran. Only the instances of a component that scales report it. */
export function runningShare(node: string, { metrics, load, end }: LoadedRun): number {
  const running = metrics.gauge(node, 'running');
  return running === undefined ? 1 : meanDuring(running, load, end);
}

/** Returns the instances without the spare ones, which an autoscaler or a rollout could have started but did not. */
export function withoutSpares(nodes: readonly string[], metrics: NodeMetrics): readonly string[] {
  const started = nodes.filter((node) => (metrics.gauge(node, 'running')?.max ?? 0) > 0);
  return started.length === 0 ? nodes : started;
}

/** One resource of one instance. */
export interface MeasuredResource {
  readonly node: string;
  /** The prefix of its metrics. */
  readonly name: string;
  readonly usage: ResourceUsage;
  /** The utilisation over time. */
  readonly share: NamedGauge;
  readonly queue: NamedGauge | undefined;
}

/** Measures each resource of an instance while it ran. */
export function resourcesOf(node: string, run: LoadedRun): readonly MeasuredResource[] {
  const { metrics, load, end, componentOf } = run;
  const running = runningShare(node, run);
  const fraction = (gauge: NamedGauge, full = 1): number =>
    running === 0 ? 0 : Math.min(1, meanDuring(gauge, load, end) / (full * running));
  return limitedResources(node, metrics).map((limited) => {
    const { name, capacity } = limited;
    const share = shareOf(limited);
    const queue = metrics.gauge(node, `${queueOwner(node, name, metrics)}.queue`);
    const saturated = queue && longestSaturation(share, [queue, metrics.gauge(node, 'threads.queue') ?? queue], end);
    const idle = metrics.gauge(node, `${name}.idle`);
    const usage: ResourceUsage = {
      ...identify(name, componentOf),
      capacity,
      utilisation: fraction(share),
      ...(idle === undefined ? {} : { idle: fraction(idle, capacity) }),
      ...(saturated === undefined ? {} : { saturated }),
    };
    return { node, name, usage, share, queue };
  });
}

/** In a server that has its own queue but no thread pool, the `threads` metrics describe the wait for a core. */
const queueOwner = (node: string, name: string, metrics: NodeMetrics): string =>
  name === 'cpu' &&
  metrics.gauge(node, 'threads.queue') !== undefined &&
  metrics.gauge(node, 'threads.busy') === undefined
    ? 'threads'
    : name;

/** Returns the waits for a resource, including those of zero. */
export function waitsOf(nodes: readonly string[], resource: string, metrics: NodeMetrics): Histogram {
  const name = queueOwner(nodes[0] ?? '', resource, metrics);
  const waits = metrics.histogram(nodes, `${name}.wait`);
  if (name !== 'cpu') return waits;
  const queued = sum(nodes.map((node) => metrics.gauge(node, 'cpu.queue')?.value ?? 0));
  waits.record(0, metrics.total(nodes, 'cpu.jobs') + queued - waits.count);
  return waits;
}

/** Returns the utilisation by work in progress, which grows with the load. Idle connections and queued requests do no work. */
export const workShare = ({
  resource,
  utilisation = 0,
  idle = 0,
}: Pick<ResourceSummary, 'resource' | 'utilisation' | 'idle'>): number =>
  resource === QUEUE_LIMIT ? 0 : Math.max(0, utilisation - idle);

/** A resource with this mean utilisation is saturated. */
export const SATURATED = 0.9;

/** A thread or a worker that only computes is as busy as its core. The CPU is then the resource to name. */
const CPU_PREFERENCE = 0.02;

/** Orders resources by how close they are to saturation. A saturated CPU is first, because it fills the others. */
export function rankOf(usage: Pick<ResourceSummary, 'resource' | 'utilisation' | 'idle'>): number {
  const share = workShare(usage);
  return usage.resource === 'cpu' ? share + (share >= SATURATED ? 1 : CPU_PREFERENCE) : share;
}

/** An instance has joined or left if it was idle for this share of the load at its start or end, and active for as much. */
const MIN_SHARE = 0.15;

/** Narrows the loaded interval to the time in which an instance was in service, such as a primary before a failover. */
export function whileActive(node: string, run: LoadedRun): LoadedRun {
  const { metrics, load } = run;
  const series = metrics.gauge(node, 'cpu.busy')?.series;
  if (series === undefined || metrics.gauge(node, 'running') !== undefined) return run;
  const { bucketUs, values } = series;
  const least = MIN_SHARE * durationOf(load);
  const first = values.findIndex((busy) => busy > 0);
  const last = values.findLastIndex((busy) => busy > 0);
  const fromUs = first * bucketUs - load.fromUs >= least ? first * bucketUs : load.fromUs;
  const toUs = load.toUs - (last + 1) * bucketUs >= least ? (last + 1) * bucketUs : load.toUs;
  return toUs - fromUs >= least ? { ...run, load: { fromUs, toUs } } : run;
}

function longestSaturation({ series }: NamedGauge, queues: readonly NamedGauge[], end: number): TimeSpan | undefined {
  if (series === undefined) return undefined;
  const { bucketUs, values } = series;
  const spans: TimeSpan[] = [];
  for (let first = 0, i = 0; i <= values.length; i++) {
    if ((values[i] ?? 0) >= FULLY_BUSY) continue;
    spans.push({ fromUs: first * bucketUs, toUs: Math.min(end, i * bucketUs) });
    first = i + 1;
  }
  return spans
    .filter((span) => durationOf(span) >= MIN_SATURATION_US && queues.some((queue) => peak(queue, span) >= MIN_BACKLOG))
    .toSorted((a, b) => durationOf(b) - durationOf(a))[0];
}

export const durationOf = ({ fromUs, toUs }: TimeSpan): number => toUs - fromUs;

const peak = ({ series }: NamedGauge, { fromUs, toUs }: TimeSpan): number =>
  series === undefined
    ? 0
    : greatest(series.max.slice(Math.floor(fromUs / series.bucketUs), Math.ceil(toUs / series.bucketUs)));

/** Returns whether a node has the lag of a consumer of a log, a stream or an outbox. The first instance has that of all. */
export const hasLag = (node: string, metrics: NodeMetrics): boolean =>
  metrics.counter(node, 'consumed') !== undefined && metrics.gauge(node, 'waiting') !== undefined;

/** Returns the gauges that count waiting work: `cpu.queue`, `threads.queue`, `<pool>.queue`, and `waiting` of a message queue or a log's consumer. */
export function queuesOf(node: string, metrics: NodeMetrics): readonly NamedGauge[] {
  const isMessageQueue = metrics.counter(node, 'queue.enqueued') !== undefined || hasLag(node, metrics);
  // A server that shares its processor has only the gauge `queue`.
  const isShared = metrics.gauge(node, 'threads.queue') === undefined;
  return metrics
    .gauges(node)
    .filter(
      ({ name }) => name.endsWith('.queue') || (isMessageQueue && name === 'waiting') || (isShared && name === 'queue'),
    );
}

export const meanQueueLength = (node: string, { metrics, load, end }: LoadedRun): number =>
  sum(queuesOf(node, metrics).map((gauge) => meanDuring(gauge, load, end)));

/**
 * Lengths add up over the queues of an instance. The delay is that of the queue in which work waits longest in total. The queue of a
 * log's consumer is its lag.
 */
export function summariseQueues(nodes: readonly string[], run: LoadedRun): QueueSummary | undefined {
  const { metrics, end } = run;
  const lagging = nodes.filter((node) => hasLag(node, metrics));
  const gauges =
    lagging.length > 0
      ? lagging.flatMap((node) => metrics.gauge(node, 'waiting') ?? [])
      : nodes.flatMap((node) => queuesOf(node, metrics));
  if (gauges.length === 0) return undefined;
  const wholeRun = { fromUs: 0, toUs: end };
  const waitedUs = new Map<string, number>();
  for (const gauge of gauges)
    waitedUs.set(gauge.name, (waitedUs.get(gauge.name) ?? 0) + meanDuring(gauge, wholeRun, end) * end);
  const [name = '', totalUs = 0] = [...waitedUs].toSorted((a, b) => b[1] - a[1])[0] ?? [];
  const delay = delayOf(nodes, waitedUs.has('waiting') ? 'waiting' : name, totalUs, metrics);
  const ages = nodes
    .filter((node) => (metrics.gauge(node, 'queue.undelivered')?.value ?? 0) > 0)
    .map((node) => end - (metrics.gauge(node, 'queue.oldestAt')?.value ?? end));
  const instances = sum([...new Set(gauges.map(({ scope }) => scope))].map((node) => runningShare(node, run)));
  return {
    meanLength: instances === 0 ? 0 : sum(gauges.map((gauge) => meanDuring(gauge, run.load, end))) / instances,
    maxLength: greatest(gauges.map(({ max }) => max)),
    ...(delay === undefined ? {} : { delay }),
    waitingAtEnd: sum(gauges.map(({ value }) => value)),
    ...(ages.length === 0 ? {} : { oldestAgeUs: greatest(ages) }),
  };
}

function delayOf(
  nodes: readonly string[],
  queue: string,
  totalUs: number,
  metrics: NodeMetrics,
): QueueSummary['delay'] {
  if (queue === 'waiting') return latencySummary(metrics.histogram(nodes, 'queue.delay'));
  const measured = latencySummary(waitsOf(nodes, queue.replace(/\.queue$/, ''), metrics));
  if (measured !== undefined) return measured;
  // Other queues have no histogram. Little's law gives their mean delay per request.
  const requests = metrics.total(nodes, 'served', 'failed') || metrics.total(nodes, 'cpu.jobs');
  return requests === 0 ? undefined : { meanUs: totalUs / requests };
}

/** Workers that share a queue are one pool: a message waits only if all are busy, however unevenly they get their jobs. */
export const sharesQueue = ({ consumes }: { readonly consumes?: string | undefined }, metrics: NodeMetrics): boolean =>
  consumes !== undefined && metrics.counter(consumes, 'queue.enqueued') !== undefined;
