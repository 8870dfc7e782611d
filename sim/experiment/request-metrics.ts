/** The metrics of a run's user requests: success rate, throughput and latency. */
import { NEVER, type Micros } from '../base/time.ts';
import type { UnsentRequests } from '../check/core/unsent-requests.ts';
import { clientGroups, clientNodeOf, userRequests } from '../history/client-groups.ts';
import type { Operation } from '../history/operation.ts';
import { latencyStart } from '../metrics/latency-start.ts';
import { Histogram, type Summary } from '../metrics/histogram.ts';
import { loadedInterval } from '../metrics/loaded-interval.ts';
import type { RunResult } from '../run/result.ts';
import { STATISTICS } from '../slo/metric-limit.ts';

export { STATISTICS };

/** The parts of a result from which its metrics are computed. */
export type MeasuredRun = Pick<RunResult, 'operations' | 'neverBegun' | 'metrics'> & {
  readonly engine: { readonly reached: Micros };
};

type Metrics = Map<string, number>;

export interface RequestMetricOptions {
  /** The end of the warm-up. Earlier requests are excluded. */
  readonly warmUp: Micros;
  /** Measures as an SLO does: see `RunMetricsOptions.forObjectives`. */
  readonly forObjectives: boolean;
}

/** With more client nodes than this they are one population, not separate groups. */
const MAX_GROUPS = 16;

/** The metrics that each client group has too, and their names there. `users/ok` is the name of a counter. */
const GROUP_NAMES: Readonly<Record<string, string>> = {
  ok: 'availability',
  goodput: 'goodput',
  throughput: 'throughput',
};

/** Returns the metrics of all user requests, followed by those of each client group. */
export function requestMetrics(result: MeasuredRun, options: RequestMetricOptions): ReadonlyMap<string, number> {
  const { engine, neverBegun = [] } = result;
  const requests = userRequests(result.operations).filter((one) => latencyStart(one) >= options.warmUp);
  const groups = clientGroups(requests);
  const unsentBy = (includes: (node: string) => boolean) => neverBegun.filter((one) => includes(clientNodeOf(one)));
  const metrics = measure(
    requests,
    unsentBy((node) => groups.has(node)),
    engine.reached,
    options,
  );
  const pooled = new Map(metrics);
  for (const [group, own] of groups.size > MAX_GROUPS ? [] : groups) {
    const ofGroup =
      groups.size === 1
        ? pooled
        : measure(
            own,
            unsentBy((node) => node === group),
            engine.reached,
            options,
          );
    for (const [name, value] of ofGroup) {
      const suffix = name.startsWith('latency.') ? name : GROUP_NAMES[name];
      if (suffix !== undefined) metrics.set(`${group}/${suffix}`, value);
      if (options.forObjectives && name !== 'goodput' && name !== 'throughput')
        metrics.set(name, (name === 'ok' ? Math.min : Math.max)(value, metrics.get(name) ?? value));
    }
  }
  return metrics;
}

function measure(
  requests: readonly Operation[],
  unsent: readonly UnsentRequests[],
  end: Micros,
  { warmUp, forObjectives }: RequestMetricOptions,
): Metrics {
  const metrics: Metrics = new Map();
  if (requests.length === 0) return metrics;
  const ok = requests.filter(({ outcome }) => outcome === 'ok');
  const latency = new Histogram();
  for (const one of ok) latency.record(one.completedAt - latencyStart(one));
  const fastest = ok.length === 0 ? 0 : latency.min;
  const due = requests.length + recordUnsent(unsent, warmUp, latency);
  const failed = requests.filter(({ outcome }) => outcome === 'fail').length;
  metrics.set('ok', ok.length / due);
  metrics.set('fail', failed / due);
  metrics.set('info', (due - ok.length - failed) / due);
  const { fromUs, toUs } = loadedInterval(requests, unsent, end);
  const seconds = (toUs - Math.max(warmUp, fromUs)) / 1e6;
  if (seconds > 0) {
    // Requests that complete while a backlog drains would make an overloaded system look as fast as its clients.
    const served = requests.filter(({ completedAt, outcome }) => completedAt <= toUs + fastest && outcome !== 'info');
    metrics.set('throughput', served.length / seconds);
    metrics.set('goodput', served.filter(({ outcome }) => outcome === 'ok').length / seconds);
  }
  if (latency.count > 0) setLatency(metrics, latency, STATISTICS);
  if (!forObjectives) return metrics;
  // A failed request is later than any limit. One that is still open has taken at least as long as it has waited.
  for (const one of requests)
    if (one.outcome !== 'ok') latency.record(one.completedAt < NEVER ? end : end - latencyStart(one));
  setLatency(metrics, latency, ['p50', 'p90', 'p95', 'p99']);
  return metrics;
}

function setLatency(metrics: Metrics, latency: Histogram, statistics: readonly (keyof Summary)[]): void {
  const summary = latency.summary();
  for (const statistic of statistics) metrics.set(`latency.${statistic}`, summary[statistic]);
}

/** Records how long each unsent request had waited until its client could have sent it. Returns their number. */
function recordUnsent(unsent: readonly UnsentRequests[], warmUp: Micros, latency: Histogram): number {
  let recorded = 0;
  for (const { first, every, count, until } of unsent) {
    for (let i = 0; i < count; i++) {
      const at = first + i * every;
      if (at < warmUp) continue;
      latency.record(until - at);
      recorded++;
    }
  }
  return recorded;
}
