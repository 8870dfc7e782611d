/** The utilisation, queues, cache hit rate and instance count of a component over time. */
import {
  compact,
  meansPerBin,
  peakOf,
  ratios,
  totalsPerBin,
  type Bucketed,
  type Series,
  type TimeBins,
} from '../base/time-bins.ts';
import type { NamedGauge, NodeMetrics } from '../summary/node-metrics.ts';
import { BYPASSED } from '../summary/incoming-load.ts';
import { identify, limitedResources, qualifiedName } from '../summary/limited-resources.ts';
import { hasLag, queuesOf } from '../summary/resources.ts';

export interface NamedSeries {
  readonly name: string;
  readonly values: Series;
}

/** A field is absent if the component has no such metric. */
export interface ResourceSeries {
  /** The busy share of each limited resource, over the instances that were running. The busiest resource is first. */
  readonly utilisation?: readonly NamedSeries[];
  /** The mean length of each queue, summed over the instances. */
  readonly queues?: readonly NamedSeries[];
  /** The messages of a log, a stream or an outbox that this consumer has not yet taken. */
  readonly lag?: Series;
  readonly hitRate?: Series;
  readonly instances?: readonly NamedSeries[];
}

interface Source {
  readonly bins: TimeBins;
  readonly metrics: NodeMetrics;
  readonly nodes: readonly string[];
  readonly componentOf: (node: string) => string | undefined;
}

/** The maximum number of resources or queues in one chart. */
const MAX_LINES = 3;

export function resourceSeries(controllers: readonly string[], source: Source): ResourceSeries {
  const { bins, metrics, nodes } = source;
  const utilisation = utilisationOf(source);
  const queues = queueLengths(source);
  const instances = instanceCounts(controllers, source);
  const lookups = (...names: readonly string[]): readonly number[] =>
    totalsPerBin(bins, counterSeries(metrics, nodes, names));
  const lags = nodes.filter((node) => hasLag(node, metrics)).map((node) => metrics.gauge(node, 'waiting'));
  const isCache = metrics.total(nodes, 'hits', 'misses') > 0;
  return {
    ...(utilisation.length === 0 ? {} : { utilisation }),
    ...(queues.length === 0 ? {} : { queues }),
    ...(lags.length === 0 ? {} : { lag: levels(bins, lags).map(compact) }),
    ...(isCache ? { hitRate: ratios(lookups('hits'), lookups('hits', 'misses', BYPASSED)) } : {}),
    ...(instances.length === 0 ? {} : { instances }),
  };
}

export const counterSeries = (
  metrics: NodeMetrics,
  nodes: readonly string[],
  names: readonly string[],
): readonly Bucketed[] => nodes.flatMap((node) => names.flatMap((name) => metrics.counter(node, name)?.series ?? []));

const levels = (bins: TimeBins, gauges: readonly (NamedGauge | undefined)[]): readonly number[] =>
  meansPerBin(
    bins,
    gauges.flatMap((gauge) => gauge?.series ?? []),
  );

const highest = (lines: readonly NamedSeries[]): readonly NamedSeries[] =>
  lines.toSorted((a, b) => peakOf(b.values) - peakOf(a.values)).slice(0, MAX_LINES);

const labelOf = (name: string, componentOf: Source['componentOf']): string =>
  qualifiedName(identify(name, componentOf)).replace(/^cpu$/, 'CPU');

/** The units of one instance's resource that were in use and that were available, in each bin. */
interface Usage {
  readonly resource: string;
  readonly busy: readonly number[];
  readonly available: readonly number[];
}

function usagesOf({ bins, metrics, nodes }: Source): readonly Usage[] {
  const scales = nodes.some((node) => metrics.gauge(node, 'running') !== undefined);
  return nodes.flatMap((node) => {
    const running = scales ? levels(bins, [metrics.gauge(node, 'running')]) : [];
    return limitedResources(node, metrics).flatMap(({ name: resource, capacity, busy: gauge, size }) => {
      if (gauge.series === undefined) return [];
      const busy = levels(bins, [gauge]);
      // An operator can resize a pool during the run.
      const sizes = levels(bins, [size]);
      const available = busy.map((used, bin) => Math.max(used, (sizes[bin] || capacity) * (running[bin] ?? 1)));
      return [{ resource, busy, available }];
    });
  });
}

function utilisationOf(source: Source): readonly NamedSeries[] {
  const resources = [...Map.groupBy(usagesOf(source), ({ resource }) => labelOf(resource, source.componentOf))];
  const lines = highest(resources.map(([name, usages]) => ({ name, values: meanUtilisation(usages) })));
  const [name, usages = []] = resources.find(([label]) => label === lines[0]?.name) ?? [];
  if (usages.length < 2) return lines;
  // The mean hides a hot shard, or a primary next to an idle replica.
  const each = usages.map(({ busy, available }) => ratios(busy, available));
  const values = meanUtilisation(usages).map((mean, bin) =>
    mean === null ? null : peakOf(each.map((instance) => instance[bin] ?? null)),
  );
  return [...lines, { name: `${name}, busiest instance`, values }];
}

/** Returns the utilisation of one resource, named as in `utilisation`, or undefined if the nodes do not have it. */
export function utilisationNamed(name: string, source: Source): Series | undefined {
  const usages = usagesOf(source).filter(({ resource }) => labelOf(resource, source.componentOf) === name);
  return usages.length === 0 ? undefined : meanUtilisation(usages);
}

function meanUtilisation(usages: readonly Usage[]): Series {
  const total = (field: 'busy' | 'available'): readonly number[] =>
    (usages[0]?.busy ?? []).map((_, bin) => usages.reduce((all, usage) => all + (usage[field][bin] ?? 0), 0));
  return ratios(total('busy'), total('available'));
}

function queueLengths({ bins, metrics, nodes, componentOf }: Source): readonly NamedSeries[] {
  const gauges = nodes.flatMap((node) =>
    queuesOf(node, metrics).filter(({ name }) => name !== 'waiting' || !hasLag(node, metrics)),
  );
  const nameOf = ({ name }: NamedGauge): string =>
    name.endsWith('.queue') ? `waiting for ${labelOf(name.slice(0, -'.queue'.length), componentOf)}` : 'waiting';
  return highest(
    [...Map.groupBy(gauges, nameOf)].map(([name, same]) => ({ name, values: levels(bins, same).map(compact) })),
  );
}

/** Reads the gauges of the component's controller, or those of a pool that scales inside one node. */
function instanceCounts(controllers: readonly string[], { bins, metrics, nodes }: Source): readonly NamedSeries[] {
  const gauges = (scopes: readonly string[], gauge: string): readonly NamedGauge[] =>
    scopes.flatMap((scope) => metrics.gauge(scope, gauge) ?? []);
  const total = [gauges(controllers, 'instances'), gauges(nodes, 'replicas'), gauges(nodes, 'running')].find(
    (found) => found.length > 0,
  );
  if (total === undefined) return [];
  const lines = { instances: total, ready: gauges([...controllers, ...nodes], 'ready') };
  return Object.entries(lines)
    .filter(([, found]) => found.length > 0)
    .map(([label, found]) => ({ name: label, values: levels(bins, found).map(compact) }));
}
