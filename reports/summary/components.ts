/** Summarises each component: throughput, utilisation, queues, cache hit rate, retry amplification and background jobs. */
import { sum } from '../../sim/base/collections.ts';
import type { OperationTally } from '../../sim/metrics/operation-tally.ts';
import type { RunComponent } from '../../sim/run/components.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { componentsWith, controllersOf, isController, splitInferred } from '../base/components.ts';
import { countOutcomes } from './clients.ts';
import { hasLeader, hitRateOf, incomingLinks, isUneven, totalOf } from './incoming-load.ts';
import { lifecycleOf, rolloutOf } from './lifecycle.ts';
import { qualifiedName } from './limited-resources.ts';
import { amountDuring, greatest, latencySummary, perSecond, type NodeMetrics } from './node-metrics.ts';
import { QUEUE_LIMIT, rejectionsOf } from './rejections.ts';
import { meanQueueLength, rankOf, runningShare, summariseQueues, withoutSpares, workShare } from './resources.ts';
import type { LoadedRun, MeasuredResource } from './resources.ts';
import type { ComponentSummary, InstanceSummary } from './summary-data.ts';
import { successesIn, talliesByNode } from './tallies.ts';

/** With more components than this, numbered nodes such as `n1` and `n2` form one component. */
export const MAX_COMPONENTS = 16;

/** The counters with which the models count the requests or jobs that they handle. The first entry that a component has is used. */
const REQUEST_COUNTERS: readonly (readonly string[])[] = [
  ['served'],
  ['done', 'skipped'],
  ['queue.enqueued'],
  ['admitted'],
  ['committed'],
];

/** These approximate the requests of other components in a run that did not count traffic. */
const FALLBACK_COUNTERS: readonly (readonly string[])[] = [
  ['forwarded', 'cached'],
  ['consumed'],
  ['published'],
  ['appended'],
  ['events'],
  ['hits', 'misses'],
  ['get', 'put', 'cas', 'add', 'remove'],
  ['cpu.jobs'],
];

/** Returns the components that have a row. A client that also has a CPU, such as a peer, is one too. */
export function componentRows(
  result: RunResult,
  clients: ReadonlySet<string>,
  metrics: NodeMetrics,
): readonly RunComponent[] {
  const servers = componentsWith(
    result,
    ({ id, service }) => service === undefined && (!clients.has(id) || metrics.gauge(id, 'cpu.busy') !== undefined),
  ).filter((one) => !isController(one));
  return splitInferred(servers, MAX_COMPONENTS);
}

export function summariseComponents(
  result: RunResult,
  rows: readonly RunComponent[],
  measured: ReadonlyMap<string, readonly MeasuredResource[]>,
  run: LoadedRun,
  tallies: readonly OperationTally[],
): readonly ComponentSummary[] {
  const { metrics } = run;
  const jobsByNode = talliesByNode(tallies, 'jobs');
  const throughputOf = throughputMeter(result, run, jobsByNode);
  return rows.map(({ name, role, instances: all, consumes: source }) => {
    const nodes = withoutSpares(all, metrics);
    const throughputs = throughputOf(nodes);
    const jobs = nodes.flatMap((node) => jobsByNode.get(node) ?? []);
    const received =
      jobs.length > 0
        ? nodes.map((node) => countOutcomes([jobsByNode.get(node) ?? []].flat()).total)
        : incomingLinks(result, nodes).map((links) => totalOf(links, 'calls'));
    const total = nodes.length > 1 ? sum(received) : 0;
    // An instance that ran for a part of the run has met another load.
    const comparable = received.filter((_, i) => runningShare(nodes[i] as string, run) > 0.99);
    const instances = nodes.map((node, i): InstanceSummary => {
      const throughput = throughputs === undefined ? {} : { throughputPerSecond: throughputs[i] ?? 0 };
      return {
        node,
        ...throughput,
        ...(total > 0 && { share: (received[i] ?? 0) / total }),
        resources: (measured.get(node) ?? []).map(({ usage }) => usage),
        meanQueueLength: meanQueueLength(node, run),
      };
    });
    const queue = summariseQueues(nodes, run);
    const cacheHitRate = hitRateOf(result, nodes, metrics);
    const attemptsPerCall = metrics.attemptsPerCall(nodes);
    const exceededPollIntervals = metrics.total(nodes, 'poll-intervals.exceeded');
    const rejected = rejectionsOf(nodes, role, metrics);
    const rollout = role === 'rollout' ? rolloutOf(all[0] as string, result) : undefined;
    const consumes =
      source ?? jobs.flatMap(({ keys }) => keys).find((key) => metrics.counter(key, 'queue.enqueued') !== undefined);
    return {
      name,
      role,
      instances,
      ...(throughputs === undefined ? {} : { throughputPerSecond: sum(throughputs) }),
      ...busiestResource(role === 'replica' ? withoutStandbys(instances) : instances, run),
      ...(queue === undefined ? {} : { queue }),
      ...completionOf(all, metrics),
      ...(cacheHitRate === undefined ? {} : { cacheHitRate }),
      ...(total > 0 && isUneven(comparable) && !hasLeader(result, nodes) && { isUneven: true }),
      ...(attemptsPerCall === undefined ? {} : { attemptsPerCall }),
      ...(rejected === undefined ? {} : { rejected }),
      ...(jobs.length === 0 ? {} : { jobs: countOutcomes(jobs) }),
      ...(exceededPollIntervals > 0 && { exceededPollIntervals }),
      ...(consumes === undefined ? {} : { consumes }),
      ...lifecycleOf(nodes, controllersOf(result, name), run),
      ...(rollout === undefined ? {} : { rollout }),
    };
  });
}

function completionOf(nodes: readonly string[], metrics: NodeMetrics): Pick<ComponentSummary, 'completion'> {
  const times = metrics.histogram(nodes, 'completion.time');
  const time = latencySummary(times);
  const unfinished = times.count - metrics.total(nodes, 'completion.finished');
  const dropped = metrics.total(nodes, 'completion.dropped') - metrics.total(nodes, 'completion.finished-after-drop');
  return time === undefined && dropped === 0 ? {} : { completion: { ...(time && { time }), unfinished, dropped } };
}

/** Returns a function that gives the throughput of each instance of a component, or undefined if it is not known. */
function throughputMeter(
  result: RunResult,
  { metrics, load, end }: LoadedRun,
  jobsByNode: ReadonlyMap<string, OperationTally>,
): (nodes: readonly string[]) => readonly number[] | undefined {
  const { traffic } = result;
  const rate = (values: readonly number[] = [], bucketUs = end): number =>
    perSecond(amountDuring(values, bucketUs, load, end), load);
  const counted = (nodes: readonly string[], choices: typeof REQUEST_COUNTERS): readonly number[] | undefined => {
    const found = choices.find((choice) => metrics.total(nodes, ...choice) > 0);
    // A read at a replica is not a transaction. Its counter cannot select the entry, because stores without commits have it too.
    const names = found?.includes('committed') === true ? [...found, 'replica-reads'] : found;
    const seriesOf = (node: string) => (names ?? []).flatMap((name) => metrics.counter(node, name)?.series ?? []);
    return names && nodes.map((node) => sum(seriesOf(node).map(({ values, bucketUs }) => rate(values, bucketUs))));
  };
  const jobs = new Map([...jobsByNode].map(([node, tally]) => [node, successesIn(tally, load.fromUs, load.toUs)]));
  const answered = (nodes: readonly string[]): readonly number[] | undefined => {
    if (nodes.some((node) => (jobs.get(node) ?? 0) > 0))
      return nodes.map((node) => perSecond(jobs.get(node) ?? 0, load));
    if (traffic === undefined) return counted(nodes, FALLBACK_COUNTERS);
    const links = incomingLinks(result, nodes);
    const isCalled = links.some((some) => some.some(({ calls }) => calls !== undefined));
    if (!isCalled) return counted(nodes, FALLBACK_COUNTERS);
    const started = counted(nodes, [['cpu.jobs']]);
    return links.map((some, i) => {
      const [inTime = 0, timedOut = 0] = (['answered', 'timedOut'] as const).map((field) =>
        sum(some.map((link) => rate(link[field], traffic.every))),
      );
      // An overloaded node also processes requests whose callers have timed out. Its CPU shows how many.
      return Math.max(inTime, Math.min(started?.[i] ?? 0, inTime + timedOut));
    });
  };
  return (nodes) => counted(nodes, REQUEST_COUNTERS) ?? answered(nodes);
}

/** The mean utilisation weights each instance by the time for which it ran. */
function busiestResource(
  instances: readonly InstanceSummary[],
  run: LoadedRun,
): Pick<ComponentSummary, 'utilisation' | 'resource' | 'busiest'> {
  const all = instances.flatMap(({ resources }) => resources).filter(({ resource }) => resource !== QUEUE_LIMIT);
  const weights = instances.map(({ node }) => runningShare(node, run));
  const mean = (values: readonly number[]): number =>
    sum(values.map((value, i) => value * (weights[i] ?? 1))) / (sum(weights) || 1);
  const usages = [...new Set(all.map(qualifiedName))].map((resource) => {
    // A caller has a pool for each shard.
    const own = instances.map(({ resources }) => resources.filter((usage) => qualifiedName(usage) === resource));
    const each = instances.map(({ node }, i) => ({
      node,
      utilisation: greatest((own[i] ?? []).map((one) => one.utilisation)),
    }));
    const busiest = each.reduce((a, b) => (b.utilisation > a.utilisation ? b : a));
    const utilisation = mean(each.map((one) => one.utilisation));
    const rank = rankOf({ resource, utilisation: mean(own.map((some) => greatest(some.map(workShare)))) });
    return { rank, usage: { resource, utilisation, ...(each.length > 1 ? { busiest } : {}) } };
  });
  return usages.toSorted((a, b) => b.rank - a.rank)[0]?.usage ?? {};
}

/** An idle standby would halve the utilisation of its primary. */
function withoutStandbys(instances: readonly InstanceSummary[]): readonly InstanceSummary[] {
  const working = instances.filter(({ resources }) => resources.some((usage) => workShare(usage) > 0));
  return working.length === 0 ? instances : working;
}
