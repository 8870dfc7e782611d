/** Adds the charts of services, such as `postgres()`, to a dashboard. They are measured at the server. */
import {
  binAt,
  binEnd,
  binLength,
  chooseBins,
  compact,
  ratesPerBin,
  totalsPerBin,
  zeros,
  type Series,
  type TimeBins,
} from '../base/time-bins.ts';
import type { Micros } from '../../sim/base/time.ts';
import type { RunResult } from '../../sim/run/result.ts';
import type { RecordedRequest } from '../../sim/trace/service-requests.ts';
import { counted } from '../../explain/base/quantity.ts';
import type { DashboardData, Subject } from '../dashboard/dashboard-data.ts';
import { markersOf } from '../dashboard/markers.ts';
import { Collector, countedRequests, type LatencySeries } from '../dashboard/request-series.ts';
import { counterSeries } from '../dashboard/resource-series.ts';
import { componentsWith } from '../base/components.ts';
import { boxesOf, type ComponentNodes } from '../map/boxes.ts';
import { NodeMetrics } from '../summary/node-metrics.ts';

const MAX_MARKERS = 24;

/** Returns the dashboard with the charts of the services. A run without clients gets one that has only these. */
export function withServiceCharts(dashboard: DashboardData | undefined, result: RunResult): DashboardData | undefined {
  const services = boxesOf(componentsWith(result, ({ service }) => service !== undefined));
  if (services.length === 0) return dashboard;
  const metrics = new NodeMetrics(result.metrics);
  const machines = services.flatMap(({ ids }) => ids);
  const base = dashboard ?? withoutClients(result, metrics.total(machines, 'service.requests'));
  const others = base.components.filter(({ nodes }) => !nodes.some((node) => machines.includes(node)));
  return { ...base, components: [...others, ...services.map((one) => subjectOf(one, result, metrics, base.bins))] };
}

function withoutClients(result: RunResult, requests: number): DashboardData {
  const markers = markersOf(result);
  return {
    bins: chooseBins(Math.max(1, result.engine.reached), requests),
    clients: [],
    components: [],
    markers: markers.slice(0, MAX_MARKERS),
    omitted: { clients: 0, components: 0, markers: Math.max(0, markers.length - MAX_MARKERS) },
  };
}

function subjectOf(
  { name, role, ids }: ComponentNodes,
  result: RunResult,
  metrics: NodeMetrics,
  bins: TimeBins,
): Subject {
  const series = (counter: string) => counterSeries(metrics, ids, [counter]);
  const logged = (result.serviceRequests?.requests ?? []).filter(({ node }) => ids.includes(node));
  const counts = countedRequests(bins, {
    offered: series('service.requests'),
    successful: series('served'),
    failed: [],
  });
  const latency = latencyOf(logged, bins);
  const errors = ratesPerBin(bins, totalsPerBin(bins, series('service.errors'))).map(compact);
  const errorCount = metrics.total(ids, 'service.errors');
  const lockWaits = metrics.total(ids, 'lock.waits');
  const status = [role, ...(errorCount > 0 ? [counted(errorCount, 'error response')] : [])].join(', ');
  const waiting = { name: 'requests, mean', values: lockQueue(logged, result, bins) };
  return {
    name,
    nodes: ids,
    requests: latency === undefined ? counts : { ...counts, latency },
    slos: [],
    service: {
      status,
      charts: [
        { title: 'Error responses', unit: 'rate', series: [{ name: 'errors', values: errors }] },
        ...(lockWaits > 0 ? [{ title: 'Waiting for locks', unit: 'count', series: [waiting] } as const] : []),
      ],
    },
  };
}

/** As in the summary, waits that are not for a lock are left out. */
function latencyOf(requests: readonly RecordedRequest[], bins: TimeBins): LatencySeries | undefined {
  if (requests.length === 0) return undefined;
  const collector = new Collector(bins);
  for (const { at, endedAt, waits = [] } of requests) {
    const idle = waits.reduce((sum, wait) => sum + (wait.isLock ? 0 : (wait.until ?? wait.at) - wait.at), 0);
    if (endedAt !== undefined) collector.end(endedAt, true, endedAt - at - idle);
  }
  return collector.series().latency;
}

/** Returns the mean number of requests that waited for a lock in each bin. */
function lockQueue(requests: readonly RecordedRequest[], { traffic }: RunResult, bins: TimeBins): Series {
  // A wait that never ended lasted until its server stopped.
  const stopAfter = (node: string, at: Micros): Micros =>
    traffic?.phases.find((one) => one.node === node)?.changes.find(([when]) => when > at)?.[0] ?? bins.end;
  const waited = zeros(bins);
  for (const { node, waits = [] } of requests) {
    for (const { at, until = stopAfter(node, at) } of waits.filter(({ isLock }) => isLock)) {
      for (let bin = binAt(bins, at); bin <= binAt(bins, until); bin++)
        waited[bin] = (waited[bin] as number) + Math.min(until, binEnd(bins, bin)) - Math.max(at, bin * bins.width);
    }
  }
  return waited.map((time, bin) => compact(time / binLength(bins, bin)));
}
