/** Finds the limited resources of a node among its metrics, and names them. */
import type { NamedGauge, NodeMetrics } from './node-metrics.ts';
import { QUEUE_LIMIT, RATE_LIMIT } from './rejections.ts';
import type { ResourceUsage } from './summary-data.ts';

export interface LimitedResource {
  /** The prefix of its metrics, such as `cpu` or `db.1… pool`. */
  readonly name: string;
  /** The highest capacity that it had. */
  readonly capacity: number;
  /** The units that were taken. */
  readonly busy: NamedGauge;
  readonly size: NamedGauge | undefined;
}

export function limitedResources(node: string, metrics: NodeMetrics): readonly LimitedResource[] {
  const counted = metrics.gauges(node).map((gauge) => [/^(.+)\.(?:busy|taken)$/.exec(gauge.name)?.[1], gauge] as const);
  const derived = [
    [RATE_LIMIT, admissionRate(node, metrics)],
    [QUEUE_LIMIT, metrics.gauge(node, 'queue') ?? metrics.gauge(node, 'cpu.queue')],
  ] as const;
  return [...counted, ...derived].flatMap(([name, busy]) => {
    if (name === undefined || busy === undefined) return [];
    const size = metrics.gauge(node, `${name}.size`);
    const capacity = busy.capacity ?? size?.max ?? 0;
    return capacity > 0 && Number.isFinite(capacity) ? [{ name, capacity, busy, size }] : [];
  });
}

/** Returns the requests per second that a rate limiter admitted. */
function admissionRate(node: string, metrics: NodeMetrics): NamedGauge | undefined {
  const size = metrics.gauge(node, `${RATE_LIMIT}.size`);
  const counts = metrics.counter(node, 'admitted')?.series;
  if (size === undefined || counts === undefined) return undefined;
  const { bucketUs } = counts;
  const values = counts.values.map((count) => (count * 1e6) / bucketUs);
  return { ...size, series: { mode: 'level', bucketUs, values, max: values } };
}

/** Returns the fraction of the capacity that was taken over time. Only the mean and the series are converted. */
export function shareOf({ busy, size, capacity }: LimitedResource): NamedGauge {
  const used = busy.series;
  const sizes = size?.series;
  if (used === undefined) return { ...busy, mean: busy.mean / capacity };
  const values = used.values.map((units, i) => {
    const available = sizes?.max[Math.floor((i * used.bucketUs) / sizes.bucketUs)];
    return units / (available || capacity);
  });
  return { ...busy, mean: busy.mean / capacity, series: { ...used, values } };
}

export type ResourceName = Pick<ResourceUsage, 'resource' | 'callee'>;

/** The policies of a call are named after its first target and its group, as in `db.1… #2 bulkhead`. */
const OF_CALL = /^(.+?)…?(?: #\d+)? (pool|bulkhead)$/;

/** `componentOf` returns the component of a node. */
export function identify(name: string, componentOf: (node: string) => string | undefined): ResourceName {
  const [, target = '', resource = ''] = OF_CALL.exec(name) ?? [];
  const callee = componentOf(target);
  return callee === undefined ? { resource: name === 'shedder' ? 'load shedding' : name } : { resource, callee };
}

/** Returns `pool to db`, or the plain name of a resource that does not belong to a call. */
export const qualifiedName = ({ resource, callee }: ResourceName): string =>
  callee === undefined ? resource : `${resource} to ${callee}`;
