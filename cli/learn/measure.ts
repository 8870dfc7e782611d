/** Measures a run for a prediction: its client groups, entry endpoints, components and queues. */
import { sum } from '../../sim/base/collections.ts';
import { LIMITS } from '../../design/core/limits.ts';
import type { Design } from '../../design/core/design.ts';
import { withType } from '../../design/language/component-types.ts';
import type { MeasuredRow, Measurement, Usage } from '../../learn/predict/measurement.ts';
import type { Metrics } from '../../learn/predict/prediction.ts';
import { componentsOf, controlNodes, isControlRole } from '../../reports/base/components.ts';
import { isRequest } from '../../reports/dashboard/incoming-calls.ts';
import { qualifiedName } from '../../reports/summary/limited-resources.ts';
import { greatest, latencySummary, perSecond } from '../../reports/summary/node-metrics.ts';
import { RATE_LIMIT } from '../../reports/summary/rejections.ts';
import { workShare } from '../../reports/summary/resources.ts';
import { summariseLoad } from '../../reports/summary/run-summary.ts';
import type { ComponentSummary, LatencySummary, OutcomeCounts, TimeSpan } from '../../reports/summary/summary-data.ts';
import { talliesByNode, talliesOf } from '../../reports/summary/tallies.ts';
import { Histogram, type RunResult } from '../../sim/index.ts';
import type { OperationTally } from '../../sim/metrics/operation-tally.ts';
import { bucketWidth, type LinkLatency } from '../../sim/world/metrics/traffic-latency.ts';

/** `concurrency` has the design's value for the workers that ran with fewer slots. */
export function measure(design: Design, result: RunResult, concurrency: ReadonlyMap<string, number>): Measurement {
  const { clients, components: groups, load } = summariseLoad(result);
  const components = groups.filter(({ role }) => !isControlRole(role));
  const control = controlNodes(result);
  const endpoints = new Map(componentsOf(result).map((one) => [one.name, one.endpoints]));
  const links = (result.traffic?.latency?.links ?? []).filter(({ from }) => !control.has(from));
  const interval = { ...load, every: result.traffic?.latency?.every ?? 1 };
  const entries = entryPoints(design);
  const jobs = talliesByNode(talliesOf(result), 'jobs');
  const endpointRows = (name: string, calls: readonly LinkLatency[]): MeasuredRow[] =>
    (endpoints.get(name) ?? [])
      .filter((one) => entries.has(name) || Object.hasOwn(design.recorded ?? {}, `${name}.${one}`))
      .map((endpoint) => {
        const own = calls.filter(({ group }) => group === endpoint);
        return { name: `${name}.${endpoint}`, kind: 'endpoint', ...measureCalls(own, interval) };
      });
  const groupRows = clients.flatMap(({ name, nodes, requests, latency, errorRate, throughputPerSecond }) => {
    const metrics = { ...percentiles(latency), errorRate, throughputPerSecond };
    const calls = links.filter(({ from }) => nodes.includes(from));
    const row: MeasuredRow = { name, kind: 'clients', requests: requests.total, metrics };
    return [row, ...endpointRows(name, calls)];
  });
  const componentRows = components.flatMap((component): readonly MeasuredRow[] => {
    if (component.jobs !== undefined) return [jobsRow(component, component.jobs, jobs)];
    const { name, role } = component;
    const nodes = new Set(component.instances.map(({ node }) => node));
    const calls = links.filter(
      ({ from, to, message }) => nodes.has(to) && !nodes.has(from) && isRequest(message, role),
    );
    const row: MeasuredRow = { name, kind: 'component', ...measureCalls(calls, interval) };
    return [row, ...endpointRows(name, calls), ...queueRow(component, row.requests)];
  });
  return {
    events: result.engine.events,
    offered: perSecond(sum(clients.map(({ requests }) => requests.total)), load),
    rows: [...groupRows, ...componentRows].filter(({ requests }) => requests > 0),
    usage: new Map(
      components.flatMap((one) => usageOf(one, concurrency.get(one.name)).map((usage) => [one.name, usage] as const)),
    ),
  };
}

/** Returns the components that clients call, directly or through components that cannot have endpoints. */
function entryPoints({ components }: Design): ReadonlySet<string> {
  const reached = new Set(components.filter(({ is }) => is === 'clients'));
  for (const part of reached) {
    if (withType(part).type.endpoints !== undefined) continue;
    for (const callee of components) if (part.calls.some(({ to }) => to === callee.name)) reached.add(callee);
  }
  return new Set([...reached].filter(({ is }) => is !== 'clients').map(({ name }) => name));
}

const percentiles = (latency: Partial<LatencySummary> | undefined): Metrics => {
  const { p50Us, p95Us, p99Us } = latency ?? {};
  return p50Us === undefined || p95Us === undefined || p99Us === undefined ? {} : { p50Us, p95Us, p99Us };
};

function jobsRow(
  { name, instances, throughputPerSecond = 0 }: ComponentSummary,
  { total, errors }: OutcomeCounts,
  tallies: ReadonlyMap<string, OperationTally>,
): MeasuredRow {
  const latency = new Histogram();
  for (const tally of instances.flatMap(({ node }) => tallies.get(node) ?? []))
    latency.merge(Histogram.fromJSON(tally.latency));
  const metrics = { ...percentiles(latencySummary(latency)), errorRate: errors / total, throughputPerSecond };
  return { name, kind: 'component', requests: total, metrics };
}

function queueRow({ name, role, queue }: ComponentSummary, requests: number): readonly MeasuredRow[] {
  if (role !== 'broker' || queue === undefined) return [];
  return [{ name, kind: 'queue', requests, metrics: { ...percentiles(queue.delay), backlog: queue.meanLength } }];
}

/** Each retry counts as a call. Percentiles are interpolated within the buckets of the traffic statistics. */
function measureCalls(
  links: readonly LinkLatency[],
  load: TimeSpan & { readonly every: number },
): Pick<MeasuredRow, 'requests' | 'metrics' | 'finalErrorRate'> {
  const buckets = new Map<number, number>();
  let failed = 0;
  let inTime = 0;
  for (const link of links) {
    failed += sum(link.failed.flat().map(([, calls]) => calls));
    for (const [i, durations] of link.succeeded.entries()) {
      for (const [duration, calls] of durations) buckets.set(duration, (buckets.get(duration) ?? 0) + calls);
      // Calls that complete while a backlog drains would make an overloaded component look as fast as its callers.
      if (i * load.every <= load.toUs) inTime += sum(durations.map(([, calls]) => calls));
    }
  }
  const sorted = [...buckets].sort((a, b) => a[0] - b[0]);
  const ok = sum([...buckets.values()]);
  const quantile = (q: number): number => {
    let left = q * ok;
    const [middle = 0, calls = 1] = sorted.find(([, count]) => (left -= count) <= 0) ?? [];
    return middle + bucketWidth(middle) * (0.5 + left / calls);
  };
  const latency = ok === 0 ? {} : { p50Us: quantile(0.5), p95Us: quantile(0.95), p99Us: quantile(0.99) };
  const rates = { errorRate: failed / Math.max(1, ok + failed), throughputPerSecond: perSecond(inTime, load) };
  const requests = sum(links.flatMap(({ started }) => started));
  return { requests, metrics: { ...latency, ...rates }, finalErrorRate: finalErrorRate(links, load) };
}

/** The end of a load is its last intervals that have this many calls and this share of its time. */
const ENDING = { calls: 100, share: 0.02 };

function finalErrorRate(
  links: readonly LinkLatency[],
  load: TimeSpan & { readonly every: number },
): number | undefined {
  const last = Math.floor(load.toUs / load.every);
  const callsIn = (i: number, outcome: 'failed' | 'succeeded'): number =>
    sum(links.flatMap((link) => link[outcome][i] ?? []).map(([, calls]) => calls));
  let failed = 0;
  let all = 0;
  for (let i = last; i >= 0; i--) {
    failed += callsIn(i, 'failed');
    all += callsIn(i, 'failed') + callsIn(i, 'succeeded');
    if (all >= ENDING.calls && last - i >= ENDING.share * last) return failed / all;
  }
  return undefined;
}

/** An instance that is this much busier than the mean, such as a hot shard or a primary, saturates first. */
const IMBALANCE = 1.25;

function usageOf({ instances, jobs, consumes }: ComponentSummary, concurrency: number | undefined): readonly Usage[] {
  // Workers without a queue create their own jobs, and are busy at any load.
  if (jobs !== undefined && consumes === undefined) return [];
  const all = instances
    .flatMap(({ resources }) => resources)
    .map((one) => {
      const capacity = one.resource === 'concurrency' ? (concurrency ?? one.capacity) : one.capacity;
      return { resource: qualifiedName(one), capacity, utilisation: (workShare(one) * one.capacity) / capacity };
    })
    .filter(({ resource, capacity }) => capacity < (resource === RATE_LIMIT ? LIMITS.rateLimit : LIMITS.concurrency));
  const usages = [...new Set(all.map(({ resource }) => resource))].map((resource): Usage => {
    const each = all.filter((one) => one.resource === resource).map(({ utilisation }) => utilisation);
    const mean = sum(each) / each.length;
    const most = greatest(each);
    return { resource, utilisation: most > IMBALANCE * mean ? most : mean };
  });
  return usages.toSorted((a, b) => b.utilisation - a.utilisation).slice(0, 1);
}
