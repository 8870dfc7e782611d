/** Summarises the user requests of each client group. */
import { sum } from '../../sim/base/collections.ts';
import type { ClientRecovery } from '../../sim/check/client-recovery.ts';
import type { UnsentRequests } from '../../sim/check/core/unsent-requests.ts';
import { clientNodeOf } from '../../sim/history/client-groups.ts';
import { classKey } from '../../sim/history/request-classes.ts';
import { hangLimit } from '../../sim/metrics/hang-limit.ts';
import { Histogram } from '../../sim/metrics/histogram.ts';
import { loadedIntervalOf } from '../../sim/metrics/loaded-interval.ts';
import type { OperationTally } from '../../sim/metrics/operation-tally.ts';
import { worstRecovery } from '../../sim/metrics/recovery-outcome.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { componentsWith, splitInferred } from '../base/components.ts';
import { greatest, latencySummary, perSecond, type NodeMetrics } from './node-metrics.ts';
import type { ClientSummary, EndpointSummary, OutcomeCounts, RecoverySummary, TimeSpan } from './summary-data.ts';
import { successesIn, successesOf, talliesByNode } from './tallies.ts';

/** With more client nodes than this, numbered nodes such as `c1` and `c2` form one group. */
const MAX_GROUPS = 8;

interface Measured {
  readonly requests: OutcomeCounts;
  readonly load: TimeSpan;
  readonly latency: Histogram;
  /** The successful requests that count towards throughput. */
  readonly served: number;
}

export function summariseClients(
  result: RunResult,
  metrics: NodeMetrics,
  tallies: readonly OperationTally[],
): readonly ClientSummary[] {
  // Background jobs are shown with their component, even in a run that has no other operations.
  const byNode = talliesByNode(tallies, 'requests');
  const clients = componentsWith(result, ({ id }) => byNode.has(id) || metrics.total([id], 'offered') > 0);
  return splitInferred(clients, MAX_GROUPS).map(({ name, instances: nodes }) => {
    const members = new Set(nodes);
    const own = nodes.flatMap((node) => byNode.get(node) ?? []);
    const unsent = (result.neverBegun ?? []).filter((entry) => members.has(clientNodeOf(entry)));
    const { requests, load, latency, served } =
      own.length > 0 ? fromHistory(own, unsent, result.engine.reached) : fromCounters(nodes, metrics);
    const percentiles = latencySummary(latency);
    const attemptsPerCall = metrics.attemptsPerCall(nodes);
    const recoveries = (result.recovery ?? []).filter(({ client }) => members.has(client));
    const recovery = groupRecovery(recoveries);
    const hungBefore = result.engine.reached - hangLimit(percentiles?.maxUs ?? 0);
    const queuedSince = unsent.flatMap(({ every, first }) => (every === 0 ? first : []));
    const endpoints = summariseEndpoints(own, recoveries, { load, latency, hungBefore });
    return {
      name,
      nodes,
      requests,
      neverBegun: sum(unsent.map(({ every, count }) => (every > 0 ? count : 0))),
      load,
      offeredPerSecond: perSecond(requests.total - sum(own.map(({ afterLoad = 0 }) => afterLoad)), load),
      throughputPerSecond: perSecond(served, load),
      errorRate: requests.errors / requests.total,
      ...countHung(own, hungBefore, queuedSince),
      ...(percentiles === undefined ? {} : { latency: percentiles }),
      ...(attemptsPerCall === undefined ? {} : { attemptsPerCall }),
      ...(recovery === undefined ? {} : { recovery }),
      ...(endpoints.length === 0 ? {} : { endpoints }),
    };
  });
}

/** `queued` is the number of requests that are still waiting in the client and are not in the history. */
export function countOutcomes(tallies: readonly OperationTally[], queued = 0): OutcomeCounts {
  const causes = new Map<string, number>();
  for (const [cause, count] of tallies.flatMap((one) => one.errors))
    causes.set(cause, (causes.get(cause) ?? 0) + count);
  const ok = sum(tallies.map(successesOf));
  const errors = sum([...causes.values()]);
  const total = sum(tallies.map(({ count }) => count)) + queued;
  return { total, ok, errors, open: total - ok - errors, errorsByCause: byFrequency([...causes]) };
}

/** Counts the open requests that were due before a time. */
function countHung(
  tallies: readonly OperationTally[],
  before: number,
  queuedSince: readonly number[] = [],
): Pick<ClientSummary, 'hung'> {
  const hung = [...tallies.flatMap(({ openSince = [] }) => openSince), ...queuedSince].filter(
    (at) => at < before,
  ).length;
  return hung === 0 ? {} : { hung };
}

const byFrequency = (causes: readonly (readonly [string, number])[]): OutcomeCounts['errorsByCause'] =>
  causes
    .map(([cause, count]) => ({ cause, count }))
    .filter(({ count }) => count > 0)
    .toSorted((a, b) => b.count - a.count);

function fromHistory(tallies: readonly OperationTally[], unsent: readonly UnsentRequests[], end: number): Measured {
  const latency = latencyOf(tallies);
  const spans = tallies.map((tally) => ({ ...tally, count: tally.count - (tally.afterLoad ?? 0) }));
  const load = loadedIntervalOf(spans, unsent, end);
  // Requests that complete while a backlog drains would make an overloaded system look as fast as its clients.
  const until = load.toUs + latency.min;
  const served = sum(tallies.map((tally) => successesIn(tally, 0, until)));
  const queued = unsent.filter(({ every }) => every === 0).length;
  return { requests: countOutcomes(tallies, queued), load, latency, served };
}

/** Measures clients that keep no history (`record: false`). Their error codes are not known. */
function fromCounters(nodes: readonly string[], metrics: NodeMetrics): Measured {
  const total = metrics.total(nodes, 'offered');
  const ok = metrics.total(nodes, 'ok');
  const errors = metrics.total(nodes, 'fail', 'info');
  const errorsByCause = byFrequency([
    ['failed', metrics.total(nodes, 'fail')],
    ['unknown outcome', metrics.total(nodes, 'info')],
  ]);
  const series = nodes.flatMap((node) => metrics.counter(node, 'offered')?.series ?? []);
  const toUs = greatest(series.map(({ bucketUs, values }) => values.length * bucketUs));
  const fromUs = series.reduce(
    (first, { bucketUs, values }) => Math.min(first, values.findIndex((count) => count > 0) * bucketUs),
    toUs,
  );
  return {
    requests: { total, ok, errors, open: total - ok - errors, errorsByCause },
    load: { fromUs, toUs },
    latency: metrics.histogram(nodes, 'latency'),
    served: ok,
  };
}

function latencyOf(tallies: readonly OperationTally[]): Histogram {
  const latency = new Histogram();
  for (const tally of tallies) latency.merge(Histogram.fromJSON(tally.latency));
  return latency;
}

function byKey<T>(entries: readonly (readonly [string, T])[]): ReadonlyMap<string, readonly T[]> {
  const groups = new Map<string, T[]>();
  for (const [key, value] of entries) if (groups.get(key)?.push(value) === undefined) groups.set(key, [value]);
  return groups;
}

/** A group has recovered when its slowest measured node has. */
function groupRecovery(nodes: readonly ClientRecovery[]): RecoverySummary | undefined {
  if (nodes.length === 0) return undefined;
  const alike = byKey(nodes.flatMap(({ classes = [] }) => classes.map((one) => [classKey(one), one] as const)));
  const classes = [...alike.values()].map((same) => {
    const { endpoint, kind, shard } = same[0] ?? {};
    const of = { ...(endpoint === undefined ? {} : { endpoint }), ...(kind && { kind }), ...(shard && { shard }) };
    return { ...of, ...worstRecovery(same) };
  });
  return { ...worstRecovery(nodes), ...(classes.length === 0 ? {} : { classes }) };
}

function summariseEndpoints(
  tallies: readonly OperationTally[],
  recoveries: readonly ClientRecovery[],
  group: Pick<Measured, 'load' | 'latency'> & { readonly hungBefore: number },
): readonly EndpointSummary[] {
  const recoveryOf = new Map(recoveries.map((one) => [one.client, one]));
  const summaries = [...byKey(tallies.flatMap(({ endpoints = [] }) => endpoints))].map(([name, own]) => {
    const requests = countOutcomes(own);
    const latency = latencySummary(latencyOf(own));
    const served = sum(own.map((tally) => successesIn(tally, 0, group.load.toUs + group.latency.min)));
    const ofNodes = own
      .flatMap(({ node }) => recoveryOf.get(node) ?? [])
      .map((node) => {
        const [whole, ...kinds] = node.classes?.filter(({ endpoint }) => endpoint === name) ?? [];
        // The only endpoint of a node has no class of its own.
        return worstRecovery([whole ?? node], kinds);
      });
    return {
      name,
      requests,
      throughputPerSecond: perSecond(served, group.load),
      errorRate: requests.errors / requests.total,
      ...countHung(own, group.hungBefore),
      ...(latency === undefined ? {} : { latency }),
      ...(ofNodes.length === 0 ? {} : { recovery: worstRecovery(ofNodes) }),
    };
  });
  return summaries.sort((a, b) => b.requests.total - a.requests.total);
}
