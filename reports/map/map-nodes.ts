/** Builds the time series that the map shows for each node of a component. */
import { type Bins, levelsIn } from '../base/time-bins.ts';
import { isActivity, phaseRank } from '../../sim/base/phases.ts';
import type { Micros } from '../../sim/base/time.ts';
import type { MetricsJson } from '../../sim/metrics/metrics.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { isQueue } from '../../explain/facts/queue-gauge.ts';
import { memoize } from '../../explain/base/memoize.ts';
import { componentsByNode } from '../base/components.ts';
import { identify, limitedResources, qualifiedName, shareOf } from '../summary/limited-resources.ts';
import { NodeMetrics } from '../summary/node-metrics.ts';
import { QUEUE_LIMIT, RATE_LIMIT } from '../summary/rejections.ts';
import { ejectionsOf, type Stretch } from './ejections.ts';

export interface MapNode {
  readonly id: string;
  /** The node's zone or region, if the system has more than one. */
  readonly place?: string;
  /** The notable phase changes, such as becoming leader or going down. An empty string is an ordinary phase. */
  readonly phases?: readonly (readonly [at: Micros, phase: string])[];
  /** The CPU utilisation in each bin, from 0 to 1. */
  readonly busy?: readonly number[];
  /** The utilisation of the limited resources that are ever notable, such as threads or a connection pool. The CPU is first. */
  readonly resources?: readonly { readonly name: string; readonly used: readonly number[] }[];
  /** The queue length in each bin. */
  readonly queue?: readonly number[];
  /** The periods during which a load balancer had ejected the node. */
  readonly ejected?: readonly Stretch[];
  /** For an instance that is started or stopped during the run, the fraction of each bin for which it ran. */
  readonly running?: readonly number[];
}

/** Returns the spare nodes of autoscaled or surging components that never ran an instance. */
export const unusedNodes = ({ metrics }: RunResult): ReadonlySet<string> =>
  new Set(metrics.gauges.filter(({ name, max }) => name === 'running' && max === 0).map(({ scope }) => scope));

/** Nodes beyond this number are counted but not shown. */
const MAX_SHOWN = 48;

/** Returns the nodes in their original order. If there are too many, those affected by faults are kept first. */
export function nodesOf(ids: readonly string[], result: RunResult, bins: Bins): readonly MapNode[] {
  const affected = new Set(result.faults.flatMap((fault) => (fault.effects > 0 ? fault.nodes : [])));
  const ranked =
    ids.length <= MAX_SHOWN ? ids : ids.toSorted((a, b) => Number(affected.has(b)) - Number(affected.has(a)));
  const shown = new Set(ranked.slice(0, MAX_SHOWN));
  return result.nodes.filter(({ id }) => shown.has(id)).map((node) => nodeOf(node, result, bins));
}

type ResultNode = RunResult['nodes'][number];

function nodeOf(node: ResultNode, result: RunResult, bins: Bins): MapNode {
  const { id } = node;
  const gauges = result.metrics.gauges.filter(({ scope, series }) => scope === id && series !== undefined);
  // A log's consumer is limited by its concurrency, and its gauge `waiting` is the lag of all instances.
  const isConsumer = result.metrics.counters.some(({ scope, name }) => scope === id && name === 'consumed');
  const [busy] = gauges
    .filter(({ name }) => name === 'cpu.busy' || (isConsumer && name === 'concurrency.busy'))
    .map((gauge) => {
      const size = gauge.name === 'cpu.busy' ? undefined : gauges.find(({ name }) => name === 'concurrency.size');
      return { ...gauge, capacity: gauge.capacity ?? size?.max ?? Infinity };
    })
    .filter(({ capacity }) => capacity < Infinity)
    .toSorted((a, b) => b.mean / b.capacity - a.mean / a.capacity);
  const [queue] = gauges
    .filter(({ name, max }) => isQueue(name) && max > 0 && !(isConsumer && name === 'waiting'))
    .toSorted((a, b) => b.max - a.max);
  const running = gauges.find(({ name }) => name === 'running');
  const place = placeOf(node, result.nodes);
  const phases = phasesOf(node, result);
  const ejected = ejectionsOf(result).get(id);
  const resources = resourcesOf(id, result, bins);
  return {
    id,
    ...(resources.length === 0 ? {} : { resources }),
    ...(place === undefined ? {} : { place }),
    ...(phases.length === 0 ? {} : { phases }),
    ...(busy === undefined ? {} : { busy: levelOf(busy, bins, busy.capacity) }),
    ...(queue === undefined ? {} : { queue: levelOf(queue, bins) }),
    ...(ejected === undefined ? {} : { ejected }),
    ...(running === undefined ? {} : { running: levelOf(running, bins) }),
  };
}

/** The map omits a resource whose utilisation stays below this. */
const NOTABLE = 0.5;

export const metricsOf = memoize(({ metrics }: RunResult): NodeMetrics => new NodeMetrics(metrics));

/** Rate limits and queue limits show as rejected calls. */
function resourcesOf(id: string, result: RunResult, bins: Bins): NonNullable<MapNode['resources']> {
  const metrics = metricsOf(result);
  const componentOf = (node: string): string | undefined => componentsByNode(result).get(node)?.name;
  return limitedResources(id, metrics)
    .filter(({ name }) => name !== RATE_LIMIT && name !== QUEUE_LIMIT)
    .sort((a, b) => Number(b.name === 'cpu') - Number(a.name === 'cpu'))
    .map((resource) => ({
      name: resource.name === 'cpu' ? 'CPU' : qualifiedName(identify(resource.name, componentOf)),
      used: levelOf(shareOf(resource), bins),
    }))
    .filter(({ used }) => used.some((share) => share >= NOTABLE));
}

const levelOf = ({ series }: MetricsJson['gauges'][number], bins: Bins, full = 1): readonly number[] =>
  levelsIn(
    bins,
    series?.bucketUs ?? 1,
    (series?.values ?? []).map((level) => level / full),
  );

function placeOf({ zone, region }: ResultNode, nodes: RunResult['nodes']): string | undefined {
  const named = [
    nodes.some((other) => other.region !== region) ? region : '',
    nodes.some((other) => other.region === region && other.zone !== zone) ? zone : '',
  ].filter((part) => part !== '');
  return named.length === 0 ? undefined : named.join(' ');
}

/** Returns the changes to and from leader, candidate and down phases. Short-lived activities are omitted. */
function phasesOf({ id, phase, role }: ResultNode, { traffic }: RunResult): readonly (readonly [Micros, string])[] {
  const changes = traffic?.phases.find(({ node }) => node === id)?.changes ?? [[0, phase] as const];
  const reported = changes.map(
    ([at, word]) => [at, word === role || isActivity(word) || phaseRank(word) === 'ordinary' ? '' : word] as const,
  );
  return reported.filter(([, word], i) => word !== (reported[i - 1]?.[1] ?? ''));
}
