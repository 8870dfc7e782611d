/** Measures, for each second of the load, whether a resource was full and how many requests it delayed or rejected. */
import { sum } from '../../sim/base/collections.ts';
import { amountDuring, meanDuring, type NamedGauge } from './node-metrics.ts';
import type { ResourceGroup } from './resource-groups.ts';
import { CONSUMERS } from './resource-nesting.ts';
import { durationOf, type LoadedRun } from './resources.ts';
import type { TimeSpan } from './summary-data.ts';

const SECOND = 1_000_000;
/** A long run has longer windows, like the buckets of its metrics. */
const MAX_WINDOWS = 256;

export interface ResourceTimeline {
  /** The utilisation of each member of the group, in each window. */
  readonly levels: readonly (readonly number[])[];
  readonly rejected: readonly number[];
  /** The requests that suffered in each window. A second of waiting counts as one rejection, but each request only once. */
  readonly harm: readonly number[];
}

export function windowsOf(load: TimeSpan): readonly TimeSpan[] {
  const width = SECOND * Math.max(1, Math.ceil(durationOf(load) / (MAX_WINDOWS * SECOND)));
  // The edges are rounded, because a very short first or last window could not be measured.
  const first = Math.round(load.fromUs / width);
  const length = Math.max(1, Math.round(load.toUs / width) - first);
  return Array.from({ length }, (_, i) => ({
    fromUs: i === 0 ? load.fromUs : (first + i) * width,
    toUs: i === length - 1 ? load.toUs : (first + i + 1) * width,
  }));
}

export function timelineOf(
  group: ResourceGroup,
  windows: readonly TimeSpan[],
  { metrics, load, end }: LoadedRun,
): ResourceTimeline {
  const { owner, summary, members, rejections, requests } = group;
  const means = (gauge: NamedGauge): readonly number[] => windows.map((window) => meanDuring(gauge, window, end));
  const levels = members.map(({ share }) => means(share));
  const counts = rejections.flatMap(({ node, counters }) =>
    counters.flatMap((name) => metrics.counter(node, name)?.series ?? []),
  );
  const rejected = windows.map((window) =>
    sum(counts.map(({ values, bucketUs }) => amountDuring(values, bucketUs, window, end))),
  );
  const gauges =
    summary.resource === CONSUMERS
      ? owner.nodes.map((node) => metrics.gauge(node, 'waiting'))
      : members.map(({ queue }) => queue);
  const queues = gauges.flatMap((gauge) => (gauge === undefined ? [] : [means(gauge)]));
  const perSecond = Math.max(1, (requests * SECOND) / durationOf(load));
  // Little's law gives the length of a queue that has no gauge.
  const meanWaiting = (perSecond * (summary.wait?.meanUs ?? 0)) / SECOND;
  const harm = windows.map((window, i) => {
    const waiting =
      queues.length > 0 ? sum(queues.map((lengths) => lengths[i] ?? 0)) : meanWaiting * (levels[0]?.[i] ?? 0);
    return (rejected[i] ?? 0) + (Math.min(waiting, perSecond) * durationOf(window)) / SECOND;
  });
  return { levels, rejected, harm };
}
